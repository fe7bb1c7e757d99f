package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.network.Pages;
import io.herald.lab.node.Node;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Checks that the allocator's speaker notices whether it may mark the pods of dead nodes. */
@OnCluster(nodes = 2)
class MarkingPermissionIT {
  private static final String METRIC = "herald_marking_permission_missing";

  private final TestCluster herald;

  MarkingPermissionIT(TestCluster herald) {
    this.herald = herald;
  }

  @Test
  void metric_bindingIsDeleted_reportsTheMissingPermission() {
    awaitMetric("0.0");
    try {
      herald.kubectl("delete clusterrolebinding herald-dead-endpoints");
      awaitMetric("1.0");
    } finally {
      herald.kubectl("apply -k manifests/dead-endpoints/right");
    }
  }

  private void awaitMetric(String value) {
    await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(
            () ->
                assertThat(herald.cluster().nodes().stream().flatMap(node -> metrics(node).lines()))
                    .filteredOn(line -> line.startsWith(METRIC))
                    .containsExactly(METRIC + " " + value));
  }

  private String metrics(Node node) {
    var url = "http://" + node.host().addresses().ipv4() + ":8558/metrics";
    return Pages.get(herald.cluster().clientHost().namespace(), url, Duration.ofSeconds(2));
  }
}
