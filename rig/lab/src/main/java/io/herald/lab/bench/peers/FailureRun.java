package io.herald.lab.bench.peers;

import io.herald.lab.bench.Workload;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Claim;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * One failure of one node, which affects all contenders at the same time, as seen by the client.
 * For each address, the client sends a datagram, a new connection and an address resolution request
 * every 5 ms. Not thread-safe.
 */
final class FailureRun {
  /** How long the probes run before the failure, so that a gap has a defined start. */
  private static final Duration LEAD = Duration.ofMillis(500);

  /** How long the client continues after the last takeover. */
  private static final Duration AFTERMATH = Duration.ofMillis(1500);

  /** The timeout after which a program counts as never taking over. */
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ComparisonLab comparison;
  private final Node owner;
  private final Map<Contender, Probes> probes = new HashMap<>();
  private final Map<Contender, Long> failedAt = new HashMap<>();

  private record Probes(RunningProbe udp, RunningProbe tcp, RunningProbe question) {}

  enum Failure {
    /** F1: the node loses power. */
    F1("owner's node powers off"),
    /** F3: the programs get SIGKILL, and the node stays up. */
    F3("programs get SIGKILL, their node lives");

    private final String title;

    Failure(String title) {
      this.title = title;
    }

    String title() {
      return title;
    }
  }

  private FailureRun(ComparisonLab comparison, Node owner) {
    this.comparison = comparison;
    this.owner = owner;
  }

  /** Moves all addresses to one node, makes it fail, measures, and repairs it. */
  static List<Measurement> run(ComparisonLab comparison, Failure failure) {
    var run = new FailureRun(comparison, comparison.begin());
    long since = System.nanoTime();
    run.watch();
    run.inject(failure);
    run.awaitTakeovers(failure);
    var sights = comparison.contenders().stream().map(c -> run.measurement(c, since)).toList();
    run.repair(failure);
    return sights;
  }

  private void watch() {
    var client = comparison.lab().client();
    for (var contender : comparison.contenders()) {
      var address = contender.address();
      probes.put(
          contender,
          new Probes(
              client.start(ProbeSpec.udp(address, Workload.UDP_PORT)),
              client.start(ProbeSpec.tcp(address, Workload.TCP_PORT)),
              client.start(ProbeSpec.neighbor(address))));
    }
    Sleep.during(LEAD);
  }

  private void inject(Failure failure) {
    if (failure == Failure.F1) {
      long at = comparison.lab().powerOff(owner);
      comparison.contenders().forEach(contender -> failedAt.put(contender, at));
    } else {
      comparison.contenders().forEach(contender -> failedAt.put(contender, contender.kill(owner)));
    }
  }

  private void awaitTakeovers(Failure failure) {
    // Herald leaves the address on a node that is still up, and answers on that node's behalf.
    var moving =
        comparison.contenders().stream()
            .filter(c -> failure == Failure.F1 || !(c instanceof Herald))
            .toList();
    long deadline = System.nanoTime() + LIMIT.toNanos();
    while (System.nanoTime() < deadline
        && !moving.stream().allMatch(c -> takeover(c) < Double.POSITIVE_INFINITY)) {
      Sleep.during(Duration.ofMillis(100));
    }
    Sleep.during(AFTERMATH);
  }

  /** Milliseconds to the first claim by another node; infinite when there is none. */
  private double takeover(Contender contender) {
    long at = Objects.requireNonNull(failedAt.get(contender));
    var dead = owner.host().addresses().mac();
    return comparison.lab().client().firstClaims(at).stream()
        .filter(claim -> claim.address().equals(contender.address()))
        .filter(claim -> !claim.mac().equals(dead))
        .mapToLong(Claim::at)
        .min()
        .stream()
        .mapToDouble(first -> (first - at) / 1e6)
        .findFirst()
        .orElse(Double.POSITIVE_INFINITY);
  }

  private Measurement measurement(Contender contender, long since) {
    var running = Objects.requireNonNull(probes.get(contender));
    double takeover = takeover(contender);
    var udp = running.udp().stop();
    var tcp = running.tcp().stop();
    var question = running.question().stop();
    var answers = comparison.lab().client().answers(contender.address(), since);
    return new Measurement(
        contender.name(),
        takeover,
        Math.max(udp.longestGapMillis(), tcp.longestGapMillis()),
        question.longestGapMillis(),
        udp.lost() + tcp.lost(),
        answers.doubleAnsweredMillis());
  }

  private void repair(Failure failure) {
    if (failure == Failure.F1) {
      comparison.lab().powerOn(owner);
    } else {
      comparison.contenders().forEach(contender -> contender.restart(owner));
    }
    comparison.awaitCluster();
  }
}
