package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import io.herald.runtime.threads.CpuThrottle;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with two routers and thousands of routes, of which one is new. */
@Tag("scale")
class RenderingScaleTest {

  private static final int ROUTES = 10_000;

  private static NodeRouting routing(int count, boolean alike) {
    List<Route> routes =
        IntStream.range(0, count)
            .mapToObj(
                i ->
                    RoutingCases.route(
                        "10.80.%d.%d/32".formatted(i / 250, i % 250),
                        0,
                        alike ? "" : "65000:" + i,
                        "one two"))
            .toList();
    return new NodeRouting(
        List.of(Peers.at("one", "10.0.0.1").peer(), Peers.at("two", "10.0.0.2").peer()),
        List.of(),
        routes,
        "");
  }

  /**
   * Returns the CPU time in milliseconds to turn the desired routing into the lines to send to FRR.
   */
  private static long render(int count, boolean alike) {
    NodeRouting more = routing(count, alike);
    List<Part> present =
        Rendering.of(routing(count - 1, alike), Map.of(), Optional.empty()).parts();
    long best = Long.MAX_VALUE;
    for (int run = 0; run < 5; run++) {
      long begun = CpuThrottle.cpuTime();
      List<Part> wanted = Rendering.of(more, Map.of(), Optional.empty()).parts();
      assertThat(ConfigDiff.between(present, wanted).all()).hasSize(alike ? 1 : 4);
      best = Math.min(best, (CpuThrottle.cpuTime() - begun) / 1_000_000);
    }
    return best;
  }

  @ParameterizedTest(name = "with the same attributes: {0}")
  @ValueSource(booleans = {true, false})
  void timeGrowsNoFasterThanTheRoutes(boolean alike) {
    long some = render(ROUTES / 4, alike);
    long all = render(ROUTES, alike);
    System.out.printf(
        "same attributes %s: %d routes %d ms, %d routes %d ms%n",
        alike, ROUTES / 4, some, ROUTES, all);
    // With quadratic growth it would take 16 times as long.
    assertThat(all).isLessThan(8 * some + 100);
    assertThat(all).isLessThan(2000);
  }
}
