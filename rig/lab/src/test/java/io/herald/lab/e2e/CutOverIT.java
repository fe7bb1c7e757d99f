package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.testing.TimeBounds;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Service takes over the address of an old server. */
@InLab
class CutOverIT {
  private static final String ADDRESS = "192.168.1.219";

  /** The time for several rounds of probes. */
  private static final Duration OVERLAP = Duration.ofSeconds(12);

  private final Cluster cluster;

  CutOverIT(Cluster cluster) {
    this.cluster = cluster;
  }

  @Test
  @Tag("timed")
  void oldServerStops_theWaitingServiceAnswersWithinSeconds() {
    var lab = cluster.lab();
    var oldServer = lab.lan().plug("old", lab.addresses().otherHost());
    oldServer.namespace().ip("addr add " + ADDRESS + "/32 dev eth0");
    try {
      cluster.configure(Cluster.service("new", "loadBalancerIP: " + ADDRESS));
      assertThat(cluster.eventMessage("new", "AllocationFailed"))
          .contains(oldServer.addresses().mac(), "keeps probing");
      await().until(() -> cluster.ingress("new").isEmpty());
      await()
          .during(OVERLAP)
          .atMost(Cluster.WAIT_TIMEOUT)
          .failFast(() -> !cluster.ingress("new").isEmpty())
          .until(() -> true);
    } finally {
      oldServer.namespace().ip("link set eth0 down");
    }
    long stopped = System.nanoTime();

    assertThat(cluster.serve("new")).isEqualTo(ADDRESS);

    var delay = Duration.ofNanos(System.nanoTime() - stopped);
    System.out.println(
        "figure: the address answers " + delay.toMillis() + " ms after the old server stopped");
    TimeBounds.check(() -> assertThat(delay).isLessThan(Duration.ofSeconds(15)));
  }
}
