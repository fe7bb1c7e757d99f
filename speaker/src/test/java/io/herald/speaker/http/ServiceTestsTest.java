package io.herald.speaker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.TestedService;
import io.herald.model.state.ServiceTestAnswer;
import io.herald.model.state.ServiceTestAnswer.Obstacle;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which requests to {@code /herald/test} lead to probes. */
@Tag("io")
class ServiceTestsTest {

  private static final Plan PLAN =
      Plan.of(
          new PlanVersion(1, 1),
          List.of(
              new Assignment(
                  IpAddress.parse("192.0.2.200"),
                  new TreeSet<>(
                      Set.of(new ServiceKey("shop", "web"), new ServiceKey("shop", "gone"))),
                  List.of(),
                  1)),
          List.of());

  private final ServiceTests tests =
      new ServiceTests(
          () -> PLAN,
          key ->
              Optional.of(new TestedService(key, Exposure.NONE, Map.of()))
                  .filter(unused -> !key.name().equals("gone")),
          (service, address) ->
              CompletableFuture.completedFuture(
                  new ServiceTestAnswer(Obstacle.NONE, "n1", List.of(), false)));

  @ParameterizedTest
  @CsvSource({
    "shop, web, 192.0.2.200, NONE",
    "shop, gone, 192.0.2.200, UNREADABLE",
    "shop, web, 192.0.2.1, UNAVAILABLE",
    "shop, web, example.org, UNAVAILABLE",
    "shop/.., web, 192.0.2.200, UNAVAILABLE",
    "'', '', '', UNAVAILABLE"
  })
  void onlyAServicesOwnAddress_isTested_anyNumberOfTimes(
      String namespace, String name, String address, Obstacle expected) throws Exception {
    var query = Map.of("namespace", namespace, "service", name, "address", address);

    for (int i = 0; i < 20; i++) {
      assertThat(tests.run(query).toCompletableFuture().get(10, TimeUnit.SECONDS).obstacle())
          .isEqualTo(expected);
    }
  }
}
