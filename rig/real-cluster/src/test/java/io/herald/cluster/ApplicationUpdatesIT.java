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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Updates applications with one replica from node c onto node a, while clients keep arriving. The
 * simulation varies the strategy and the timing, and also runs without the node rules.
 */
@OnCluster(installed = false)
class ApplicationUpdatesIT extends TrafficFixture {
  private static final int PRE_STOP_SECONDS = 5;

  /** The time within which Herald makes a delayed move of an address to its pods' node. */
  private static final Duration FOLLOWING = Duration.ofSeconds(20);

  private final Applications applications;
  private final Map<Application, Revision> created = new LinkedHashMap<>();

  ApplicationUpdatesIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
    applications = new Applications(herald.api());
  }

  @Test
  void withRules_rollingUpdate_disturbsNoFlow_andOnlyPlainTcpFollows() {
    installWithTheNodeRules();
    create();
    workload.awaitRings();

    assertUndisturbed(update());
    assertStayed(Traffic.UDP);
    assertStayed(Traffic.AFFINITY);
    awaitOwner(Traffic.TCP, a);
  }

  private void create() {
    workload.awaitSpeakers();
    herald.pool("192.168.1.208/28", "'fd00:192:168:1::210/124'");
    for (var traffic : Traffic.values()) {
      created.put(
          new Application(
              traffic.name().toLowerCase(Locale.ROOT),
              Policy.Cluster,
              traffic,
              1,
              traffic == Traffic.UDP),
          new Revision(PRE_STOP_SECONDS, 0, Optional.of(c.name())));
    }
    applications.create(created);
    List.of(Traffic.values()).forEach(traffic -> awaitOwner(traffic, c));
  }

  private Observation update() {
    var next = new Revision(0, 0, Optional.of(a.name()));
    return new Observer(applications, cluster.clientHost(), cluster.nodes(), true)
        .during(
            () -> {
              created
                  .keySet()
                  .forEach(each -> applications.update(each, next, Strategy.RollingUpdate));
              return Set.of();
            },
            FOLLOWING,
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
