package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.spread.Workload;
import io.herald.lab.node.Node;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Spreading with the real image and kube-proxy. {@code bin/bench spread} has many more cases. */
@OnCluster(installed = false)
class SpreadIT {
  private static final List<Target> TARGETS =
      Target.ON_LAN.stream()
          .filter(target -> target.spread() && target.policy() == Policy.Local)
          .toList();

  @Test
  void spreadService_usesAllNodes_keepsItsConnections_andItsRulesAreRemovedWithHerald(
      TestCluster herald) {
    var cluster = herald.cluster();
    var nodes = cluster.nodes();
    herald.kubectl("apply -k target/manifests/overlays/spread");
    var workload = new Workload(cluster, herald.api());
    workload.create(TARGETS);
    herald.replaceSpeakers();
    workload.awaitHealthy(TARGETS);
    workload.announceFrom(nodes.get(0), TARGETS);

    try (var connections = OpenConnections.open(cluster.clientHost(), TARGETS, 30)) {
      workload.announceFrom(nodes.get(1), TARGETS);
      herald.kubectl("-n herald-system delete pods --field-selector=spec.nodeName=" + nodes.get(1));
      workload.awaitHealthy(TARGETS);

      assertThat(connections.end())
          .hasSize(60)
          .noneMatch(OpenConnections.Outcome::broken)
          .allMatch(outcome -> outcome.greeting().isFrom(cluster.clientHost()))
          .extracting(outcome -> outcome.greeting().node())
          .hasSameElementsAs(nodes.stream().map(Node::name).toList());
    }

    assertThat(nodes).allMatch(Workload::hasRules);
    herald.kubectl("delete --ignore-not-found -k manifests/uninstall");
    TestCluster.poll(
        "the rules to be removed",
        () -> Optional.of(nodes).filter(all -> all.stream().noneMatch(Workload::hasRules)));
  }
}
