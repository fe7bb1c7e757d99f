package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.spread.Workload;
import io.herald.lab.node.Node;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Spreading with the real image and kube-proxy. {@code bin/bench spread} has many more cases. */
@OnCluster(installed = false)
class SpreadIT {
  private static final List<Target> TARGETS =
      Target.ON_LAN.stream().filter(Target::spread).toList();

  @Test
  void spreadService_usesAllNodes_keepsItsConnections_andItsRulesAreRemovedWithHerald(
      TestCluster herald) {
    var cluster = herald.cluster();
    var nodes = cluster.nodes();
    herald.useSpreadOverlay();
    var workload = new Workload(cluster, herald.api());
    workload.create(TARGETS);
    herald.awaitSpeakers();
    workload.awaitHealthy(TARGETS);
    workload.announceFrom(nodes.get(0), TARGETS);

    try (var connections = OpenConnections.open(cluster.clientHost(), TARGETS, 30)) {
      workload.announceFrom(nodes.get(1), TARGETS);
      herald.kubectl("-n herald-system delete pods --field-selector=spec.nodeName=" + nodes.get(1));
      workload.awaitHealthy(TARGETS);

      assertThat(connections.end())
          .hasSize(120)
          .noneMatch(OpenConnections.Outcome::broken)
          .filteredOn(outcome -> outcome.target().policy() == Policy.Local)
          .allMatch(outcome -> outcome.greeting().isFrom(cluster.clientHost()))
          .extracting(outcome -> outcome.greeting().node())
          .hasSameElementsAs(nodes.stream().map(Node::name).toList());
    }

    losePower(workload, nodes.get(2));
    assertThat(nodes).allMatch(Workload::hasRules);
    herald.kubectl("delete --ignore-not-found -k manifests/uninstall");
    TestCluster.poll(
        "the rules to be removed",
        () -> Optional.of(nodes).filter(all -> all.stream().noneMatch(Workload::hasRules)));
  }

  /** The announcing node fails, which breaks only the connections that it translates or serves. */
  private static void losePower(Workload workload, Node announcer) {
    workload.announceFrom(announcer, TARGETS);
    workload.awaitStandbys(TARGETS);
    var survivors = new HashSet<>(workload.nodeNames());
    survivors.remove(announcer.name());
    try (var connections = OpenConnections.open(workload.cluster().clientHost(), TARGETS, 30)) {
      announcer.powerOff();
      workload.awaitServing(TARGETS, survivors);
      assertThat(connections.end())
          .filteredOn(outcome -> !outcome.greeting().dependsOn(announcer))
          .isNotEmpty()
          .noneMatch(OpenConnections.Outcome::broken);
    } finally {
      announcer.powerOn();
    }
    workload.awaitHealthy(TARGETS);
  }
}
