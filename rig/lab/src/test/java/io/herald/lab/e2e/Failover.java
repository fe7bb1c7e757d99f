package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.node.Node;
import io.herald.lab.probe.AnswerReport;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.PowerOffReport;
import io.herald.lab.probe.ProbeResult;
import io.herald.lab.probe.ProbeSpec;
import io.herald.lab.scenario.OwnerFailure;
import io.herald.model.testing.TimeBounds;
import java.time.Duration;
import java.util.List;

/**
 * Monitors one address while the node that answers for it is disrupted. Throughout, the client
 * queries the address every 5 ms and requests a page every 20 ms.
 */
final class Failover {
  /**
   * How long the probes run before the failure, so that a gap has an earlier answer to start from.
   */
  private static final Duration RUN_UP = Duration.ofMillis(300);

  static final int REQUESTS_PER_SECOND = 50;

  private final Cluster cluster;
  private final String address;
  private final Node owner;
  private final long since = System.nanoTime();
  private final RunningProbe questions;
  private final RunningProbe requests;

  Failover(Cluster cluster, String address) {
    this.cluster = cluster;
    this.address = address;
    owner = cluster.lab().awaitAnnouncer(address, Cluster.WAIT_TIMEOUT);
    // An address can be announced before kube-proxy has its rules.
    cluster.expect().awaitPage(address, Cluster.PORT);
    questions = cluster.client().start(ProbeSpec.neighbor(address));
    requests =
        cluster
            .client()
            .start(ProbeSpec.tcp(address, Cluster.PORT).every(1000.0 / REQUESTS_PER_SECOND));
    cluster.client().whoHas(address, RUN_UP);
  }

  String address() {
    return address;
  }

  /** The node that answered when the monitoring began. */
  Node owner() {
    return owner;
  }

  /** Waits until exactly one node answers, and it is not the original owner. */
  Node awaitNewOwner() {
    return awaitNewOwner(owner);
  }

  /** Waits until exactly one node answers, and it is not the given former owner. */
  Node awaitNewOwner(Node former) {
    return OwnerFailure.awaitTakeover(cluster.lab(), address, former);
  }

  /** Makes the owner fail, and waits for the takeover. */
  OwnerFailure.Ongoing fail(OwnerFailure failure) {
    return fail(failure, Duration.ZERO);
  }

  /** Makes the owner fail, see {@link OwnerFailure#begin}. */
  OwnerFailure.Ongoing fail(OwnerFailure failure, Duration length) {
    return failure.begin(cluster.lab(), owner, List.of(address), length);
  }

  /** Stops the requests, and checks the rules for this failure. */
  void assertNoViolation(OwnerFailure failure) {
    var answers = answers();
    assertThat(failure.violations(answers.moves(), requests().lost(), requests().toString()))
        .as("%s", answers)
        .isEmpty();
  }

  /**
   * Stops the monitoring, and asserts that the address was never unanswered for longer than the
   * bound.
   */
  ProbeResult assertOutageBelow(Duration bound) {
    var result = stop();
    TimeBounds.assertOutageBelow(
        result.longestGapMillis(), bound.toMillis(), result + ", " + answers());
    return result;
  }

  /**
   * Asserts the bound after the owner left the LAN at {@code off}. Later answers on its behalf do
   * not count.
   */
  void assertOutageBelow(Duration bound, long off) {
    double gap = assertOutageBelow(bound).longestGapMillis();
    var report = PowerOffReport.of(answers(), gap, owner.host().addresses().mac(), off);
    System.out.println(address + ": " + report);
    TimeBounds.assertOutageBelow(report.outageMillis(), bound.toMillis(), answers());
  }

  /** The result of the requests, which a client with a warm neighbor cache sent. */
  ProbeResult requests() {
    return requests.stop();
  }

  /** The hosts that answered since the monitoring began, according to the captured frames. */
  AnswerReport answers() {
    return cluster.client().answers(address, since);
  }

  /**
   * Stops the monitoring, prints what the client has noticed, and returns the result of its ARP or
   * NDP requests.
   */
  ProbeResult stop() {
    var result = questions.stop();
    System.out.printf(
        "%s: dark for %.0f ms, %d of %d requests lost%n",
        address, result.longestGapMillis(), requests.stop().lost(), requests.stop().sent());
    return result;
  }
}
