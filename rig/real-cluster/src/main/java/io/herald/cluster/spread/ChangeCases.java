package io.herald.cluster.spread;

import io.herald.cluster.spread.Results.Value;
import io.herald.cluster.spread.Target.Policy;
import io.herald.lab.Checkout;
import io.herald.lab.Lab;
import io.herald.lab.fault.NodeSoftware;
import io.herald.lab.network.ConntrackTable;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The cases in which the cluster changes while connections are open.
 *
 * @param announcer the node that announces all addresses at first
 * @param other another node
 */
record ChangeCases(Workload workload, Results results, Node announcer, Node other) {
  private static final int PER_TARGET = 200;
  private static final List<Target> SPREAD = Target.ON_LAN.stream().filter(Target::spread).toList();

  /** Every connection sends at least twice in this time. */
  private static final Duration AFTERMATH = Duration.ofSeconds(2);

  /** How long new connections are watched after a node has failed. */
  static final Duration OUTAGE_WATCH = Duration.ofSeconds(6);

  /** Waits until all nodes serve, the announcer has all addresses, and any node may fail. */
  void awaitBaseline() {
    workload.awaitHealthy(Target.ON_LAN);
    workload.announceFrom(announcer, Target.ON_LAN);
    workload.awaitStandbys(Target.ON_LAN);
  }

  /** Measures how many of the open connections a change breaks. */
  void countBroken(String what, List<Target> targets, Runnable change) {
    var outcomes = during(targets, change);
    results.add(what + ": broken", "0", target -> broken(outcomes, target, greeting -> true));
  }

  /**
   * Connections that earlier cases broke leave conntrack entries, which would send a reused port to
   * a former pod.
   */
  private OpenConnections open(List<Target> targets) {
    for (Node node : workload.cluster().nodes()) {
      for (String family : List.of("ipv4", "ipv6")) {
        new ConntrackTable(node.namespace())
            .delete("-f", family, "-p", "tcp", "--dport", String.valueOf(Target.ECHO_PORT));
      }
    }
    return OpenConnections.open(workload.cluster().clientHost(), targets, PER_TARGET);
  }

  private List<OpenConnections.Outcome> during(List<Target> targets, Runnable change) {
    try (var connections = open(targets)) {
      change.run();
      Threads.sleep(AFTERMATH);
      return connections.end();
    }
  }

  private static Value broken(
      List<OpenConnections.Outcome> outcomes, Target column, Predicate<Greeting> counts) {
    var counted =
        outcomes.stream()
            .filter(
                outcome ->
                    outcome.target().policy() == column.policy()
                        && outcome.target().spread() == column.spread()
                        && outcome.target().ipv6() == column.ipv6())
            .filter(outcome -> counts.test(outcome.greeting()))
            .toList();
    return Value.none(
        counted.stream().filter(OpenConnections.Outcome::broken).count(), counted.size());
  }

  void annotate() {
    workload.patch(SPREAD, annotation("null"));
    workload.awaitNoSpreading();
    countBroken(
        "the annotation is added",
        Target.ON_LAN,
        () -> {
          workload.patch(SPREAD, annotation("'true'"));
          workload.awaitServing(SPREAD, workload.nodeNames());
        });
  }

  private static String annotation(String value) {
    return "metadata: {annotations: {" + Workload.ANNOTATION + ": " + value + "}}";
  }

  void move() {
    countBroken(
        "the address moves", Target.ON_LAN, () -> workload.announceFrom(other, Target.ON_LAN));
  }

  void rollOutSpeakers(String what) {
    countBroken(
        what,
        Target.ON_LAN,
        () -> {
          workload.kubectl("-n herald-system rollout restart daemonset/speaker");
          workload.kubectl("-n herald-system rollout status daemonset/speaker --timeout=240s");
        });
  }

  void killSpeakers() {
    countBroken(
        "two speakers are killed in turn",
        Target.ON_LAN,
        () -> {
          for (var node : List.of(announcer, other)) {
            workload.cluster().machine(node).killSpeaker();
            Threads.sleep(AFTERMATH);
            workload.awaitSpeakers();
          }
        });
  }

  void drain() {
    try {
      countBroken(
          "the announcing node is drained",
          Target.ON_LAN,
          () -> {
            herald("drain", announcer.name());
            var remaining = new HashSet<>(workload.nodeNames());
            remaining.remove(announcer.name());
            workload.awaitServing(SPREAD, remaining);
          });
    } finally {
      herald("drain", announcer.name(), "--undo");
    }
  }

  private void herald(String... arguments) {
    var controlPlane = workload.cluster().controlPlane();
    var command =
        Stream.concat(
            Stream.of(
                "env",
                "KUBECONFIG=" + controlPlane.kubeconfigOn(workload.cluster().clientHost()),
                Checkout.file("bin/herald").toString()),
            Stream.of(arguments));
    workload
        .cluster()
        .clientHost()
        .namespace()
        .run(command.toArray(String[]::new))
        .orThrow("herald " + arguments[0]);
  }

  void scale() {
    workload.scale(2);
    var nodes = workload.podNodes();
    workload.announceFrom(workload.cluster().node(nodes.get(0)), Target.ON_LAN);
    workload.awaitServing(
        Target.ON_LAN.stream().filter(target -> target.policy() == Policy.Local).toList(),
        Set.copyOf(nodes));
    countBroken(
        "pods scale from 2 to 6",
        Target.ON_LAN,
        () -> {
          workload.scale(6);
          workload.awaitServing(SPREAD, workload.nodeNames());
        });
    workload.scale(workload.nodeNames().size());
  }

  void updateApplication() {
    try (var requests = new NewConnections(workload.cluster(), Target.ON_LAN)) {
      countBroken(
          "a rolling update, before their pods end",
          Target.ON_LAN,
          () -> {
            workload.kubectl("rollout restart deployment/server");
            // This waits until the old pods have been removed.
            workload.scale(workload.nodeNames().size());
          });
      var seen = requests.stop();
      results.add(
          "a rolling update: new connections that failed",
          "0",
          target -> Value.none(seen.get(target).lost(), seen.get(target).sent()));
    }
  }

  /**
   * The flush removes kube-proxy's rules too, and with them the connections that depend on the
   * node.
   */
  void flush() {
    var seconds = new double[1];
    var outcomes =
        during(
            Target.ON_LAN,
            () -> {
              announcer.namespace().run("nft", "flush", "ruleset").orThrow("nft flush ruleset");
              long flushed = System.nanoTime();
              Lab.poll(
                  "the rules to return",
                  Workload.TIMEOUT,
                  () -> Optional.of(announcer).filter(Workload::hasRules));
              seconds[0] = (System.nanoTime() - flushed) / 1e9;
            });
    // kube-proxy would take minutes to notice.
    workload.cluster().machine(announcer).restart(NodeSoftware.KUBE_PROXY);
    var what = "nft flush ruleset on the announcing node";
    results.add(
        what + ": Herald's rules return, s",
        "at most 5",
        target ->
            target.spread() ? Value.of(seconds[0] <= 5, "%.1f", seconds[0]) : Value.NOT_APPLICABLE);
    // Packets that arrive before the rules are restored can break a connection, so this row has no
    // goal.
    results.add(
        what + ": broken, of those to other nodes' pods",
        Results.NO_GOAL,
        target -> broken(outcomes, target, greeting -> !greeting.node().equals(announcer.name())));
  }

  void powerOff(String what, Node node) {
    try (var connections = open(Target.ON_LAN)) {
      timeOutage(what, node);
      addLosses(what, connections.end(), node);
    }
    node.powerOn();
  }

  /** Powers a node off, and measures how long new connections fail. */
  void timeOutage(String what, Node node) {
    timeOutage(what, node, "at most 1");
  }

  void timeOutage(String what, Node node, String goal) {
    try (var requests = new NewConnections(workload.cluster(), Target.ON_LAN)) {
      Threads.sleep(Duration.ofSeconds(1));
      long fault = node.powerOff();
      Threads.sleep(OUTAGE_WATCH);
      var seen = requests.stop();

      // With policy Cluster, the dead node's pods get connections until the speakers have voted.
      results.addWithLocalGoal(
          what + ": new connections fail for, s",
          goal,
          target -> NewConnections.outage(seen.get(target), fault, 1));
    }
  }

  private void addLosses(String what, List<OpenConnections.Outcome> outcomes, Node failed) {
    results.addWithLocalGoal(
        what + ": broken, of those to other nodes' pods",
        "0",
        target -> broken(outcomes, target, greeting -> !greeting.node().equals(failed.name())));
    results.add(
        what + ": broken, of those that other nodes also translate",
        Policy.Cluster,
        "0",
        target -> broken(outcomes, target, greeting -> !greeting.dependsOn(failed)));
  }
}
