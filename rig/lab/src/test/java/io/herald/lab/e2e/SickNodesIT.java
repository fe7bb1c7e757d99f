package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Lab;
import io.herald.lab.fault.Fault;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Sleep;
import io.herald.model.testing.TimeBounds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that hang, and speakers that are short of CPU time. */
@InLab
@Tag("timed")
class SickNodesIT {
  /**
   * By then the other speakers have replaced their connections, and are waiting in the new TLS
   * handshakes.
   */
  private static final Duration HANG = Duration.ofSeconds(40);

  private static final Duration REJOIN_BOUND = Duration.ofSeconds(45);

  private static final Duration PAUSED = Duration.ofMillis(200);
  private static final Duration RUNNING = Duration.ofMillis(150);
  private static final Duration STARVED_TAKEOVER_BOUND = Duration.ofSeconds(3);

  private final Cluster cluster;
  private final Lab lab;

  SickNodesIT(Cluster cluster) {
    this.cluster = cluster;
    this.lab = cluster.lab();
  }

  @Test
  void nodeHangsAndIsReset_itsSpeakerRejoins() {
    var node = lab.nodes().get(lab.nodes().size() - 1);
    Fault.HUNG.inject(lab, node);
    Sleep.during(HANG);
    lab.powerOff(node);
    lab.powerOn(node);
    long boot = System.nanoTime();

    cluster.expect().awaitReady();
    cluster.expect().awaitMembers(lab.nodes().size());

    var rejoin = Duration.ofNanos(System.nanoTime() - boot);
    System.out.println(node.name() + " is ready " + rejoin.toMillis() + " ms after its boot");
    TimeBounds.check(() -> assertThat(rejoin).isLessThan(REJOIN_BOUND));
  }

  @Test
  void ownerPowersOff_survivorsAreStarved_oneTakesOver() throws InterruptedException {
    var failover = new Failover(cluster, cluster.serveNew("starved"));
    cluster.expect().awaitStandbys(failover.address());
    var survivors =
        lab.nodes().stream().filter(node -> node != failover.owner()).map(lab::speaker).toList();
    var starving = new AtomicBoolean(true);
    var starver = new Thread(() -> starve(survivors, starving));
    starver.start();
    try {
      Sleep.during(Duration.ofSeconds(2));
      assertThat(failover.answers().answerers()).as("while the owner lives").isEqualTo(1);
      long off = lab.powerOff(failover.owner());

      failover.awaitNewOwner();
      failover.assertOutageBelow(STARVED_TAKEOVER_BOUND, off);
    } finally {
      starving.set(false);
      starver.join();
    }
  }

  private static void starve(List<Daemon> speakers, AtomicBoolean starving) {
    while (starving.get()) {
      speakers.forEach(Daemon::pause);
      Sleep.during(PAUSED);
      speakers.forEach(Daemon::resume);
      Sleep.during(RUNNING);
    }
  }
}
