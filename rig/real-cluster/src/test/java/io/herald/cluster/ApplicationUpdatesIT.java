package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.week.Application;
import io.herald.cluster.week.Application.Traffic;
import io.herald.cluster.week.Applications;
import io.herald.cluster.week.Applications.Strategy;
import io.herald.cluster.week.Observation;
import io.herald.cluster.week.Observer;
import io.herald.cluster.week.Revision;
import io.herald.cluster.week.Verdict;
import io.herald.cluster.week.Visit;
import io.herald.cluster.week.Visit.Ending;
import io.herald.lab.node.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Updates applications with one replica from node c onto node a, while clients keep arriving. The
 * order groups the tests by the installation that they need.
 */
@OnCluster(installed = false)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ApplicationUpdatesIT extends TrafficFixture {
  private static final int[] PRE_STOP_SECONDS = {0, 2, 5, 8, 15};

  /** The delay before a new pod becomes ready. */
  private static final int SLOW_START_SECONDS = 5;

  /** The time within which Herald makes a delayed move of an address to its pods' node. */
  private static final Duration FOLLOWING = Duration.ofSeconds(20);

  private final Applications applications;
  private final Map<Application, Revision> created = new LinkedHashMap<>();

  ApplicationUpdatesIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
    applications = new Applications(herald.api());
  }

  /**
   * The application with the longest {@code preStop} delay prolongs the observation, so that Herald
   * has time to move the addresses of the other applications.
   */
  @Test
  @Order(1)
  void withoutRules_rollingUpdate_resetsNoConnectionToTheNewPod() {
    herald.installAnew();
    create(List.of(Traffic.TCP), PRE_STOP_SECONDS);

    assertUndisturbed(update(Strategy.RollingUpdate, 0, false, Duration.ofSeconds(3)));
    assertStayed(Traffic.TCP);
  }

  @Test
  @Order(1)
  void withoutRules_recreate_addressStays() {
    herald.installAnew();
    recreate(false);

    List.of(Traffic.values()).forEach(this::assertStayed);
  }

  @Test
  @Order(2)
  void withRules_recreate_onlyPlainTcpFollows() {
    installWithTheNodeRules();
    recreate(true);

    assertStayed(Traffic.UDP);
    assertStayed(Traffic.AFFINITY);
    awaitOwner(Traffic.TCP, a);
  }

  @Test
  @Order(2)
  void withRules_rollingUpdate_disturbsNoFlow_andOnlyPlainTcpFollows() {
    installWithTheNodeRules();
    create(List.of(Traffic.values()), PRE_STOP_SECONDS);
    workload.awaitRings();

    assertUndisturbed(update(Strategy.RollingUpdate, 0, true, FOLLOWING));
    assertStayed(Traffic.UDP);
    assertStayed(Traffic.AFFINITY);
    awaitOwner(Traffic.TCP, a);
  }

  private void recreate(boolean nodeRules) {
    create(List.of(Traffic.values()), 0, 5);
    if (nodeRules) {
      workload.awaitRings();
    }

    assertUndisturbed(
        update(Strategy.Recreate, SLOW_START_SECONDS, nodeRules, Duration.ofSeconds(5)));
  }

  private void create(List<Traffic> kinds, int... preStopSeconds) {
    workload.awaitSpeakers();
    herald.pool("192.168.1.208/28", "'fd00:192:168:1::210/124'");
    for (var traffic : kinds) {
      for (int seconds : preStopSeconds) {
        var name = traffic.name().toLowerCase(Locale.ROOT) + "-" + seconds;
        created.put(
            new Application(name, Policy.Cluster, traffic, 1, seconds == 5),
            new Revision(seconds, 0, Optional.of(c.name())));
      }
    }
    applications.create(created);
    kinds.forEach(traffic -> awaitOwner(traffic, c));
  }

  private Observation update(
      Strategy strategy, int startupSeconds, boolean nodeRules, Duration calm) {
    var next = new Revision(0, startupSeconds, Optional.of(a.name()));
    return new Observer(applications, cluster.clientHost(), cluster.nodes(), nodeRules)
        .during(
            () -> {
              created.keySet().forEach(each -> applications.update(each, next, strategy));
              return Set.of();
            },
            calm,
            Observer.ANSWER_TIMEOUT);
  }

  private void assertUndisturbed(Observation seen) {
    var newPods =
        seen.endpoints().stream()
            .filter(endpoint -> endpoint.node().equals(a.name()))
            .map(Observation.Endpoint::pod)
            .toList();
    var visits = seen.visits().stream().filter(visit -> newPods.contains(visit.pod())).toList();
    var disturbed = visits.stream().filter(visit -> visit.ending() != Ending.FINISHED).toList();
    Figures.print(
        "one replica is updated onto another node",
        "%d of %d clients of the new pods were disturbed"
            .formatted(disturbed.size(), visits.size()));

    assertThat(Verdict.violations(seen)).isEmpty();
    assertThat(disturbed).isEmpty();
    assertThat(visits.stream().map(Visit::pod).distinct()).hasSameSizeAs(created.keySet());
  }

  private void assertStayed(Traffic traffic) {
    awaitOwner(traffic, c);
    var service = of(traffic).get(0).name();
    await()
        .untilAsserted(
            () ->
                assertThat(command("explain " + service))
                    .containsIgnoringWhitespaces(
                        "stays on %s although all pods are on %s, because clients would notice a move"
                            .formatted(c, a)));
  }

  private void awaitOwner(Traffic traffic, Node node) {
    var addresses =
        of(traffic).stream().map(each -> applications.awaitAddress(each.name())).toList();
    await()
        .untilAsserted(
            () ->
                assertThat(cluster.answerers().of(addresses))
                    .hasSameSizeAs(addresses)
                    .allSatisfy((address, owner) -> assertThat(owner).isSameAs(node)));
  }

  private List<Application> of(Traffic traffic) {
    return created.keySet().stream().filter(each -> each.traffic() == traffic).toList();
  }
}
