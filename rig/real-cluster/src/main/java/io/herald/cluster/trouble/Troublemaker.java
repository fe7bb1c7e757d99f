package io.herald.cluster.trouble;

import io.herald.lab.bench.BusyLoops;
import io.herald.lab.cli.Orders;
import io.herald.lab.fault.Fault;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Lan;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Executes steps. */
final class Troublemaker {
  private static final int LOST_PERCENT = 33;
  private static final String SPEAKER = "daemonset/speaker";
  private static final String EXCLUDE = "node.kubernetes.io/exclude-from-external-load-balancers";

  /**
   * The offsets simulate clock drift, a wrong time zone, an empty clock battery, and a typing
   * error.
   */
  private static final List<Duration> WRONG =
      List.of(
          Duration.ofMinutes(-4),
          Duration.ofMinutes(7),
          Duration.ofHours(-10),
          Duration.ofHours(10),
          Duration.ofDays(-9000),
          Duration.ofDays(400));

  /**
   * The Kubernetes controllers keep their Leases with the first three delays, but not with the
   * last.
   */
  private static final List<Duration> DELAYS =
      List.of(
          Duration.ofMillis(1200),
          Duration.ofSeconds(3),
          Duration.ofSeconds(4),
          Duration.ofSeconds(12));

  /** The first length ends just as the node is suspected. */
  private static final List<Integer> SHORT_MILLIS = List.of(250, 400, 1100, 1500, 2500, 3000, 3600);

  private final TroubledCluster cluster;
  private final Owners owners;
  private final String earlierImage;

  /**
   * @param earlierImage the name of an earlier release's image
   */
  Troublemaker(TroubledCluster cluster, Owners owners, String earlierImage) {
    this.cluster = cluster;
    this.owners = owners;
    this.earlierImage = earlierImage;
  }

  /**
   * Injects all faults of the step, and then ends the lasting ones.
   *
   * @param meanwhile runs once all faults have begun; none ends before it returns
   * @return the actions that could not be performed, for example on a powered-off node
   */
  List<String> carryOut(Step step, Runnable meanwhile) {
    var impossible = new ArrayList<String>();
    Deque<Runnable> ends = new ArrayDeque<>();
    for (var hit : step.hits()) {
      Node node = cluster.nodes().get(hit.node());
      attempt(
          impossible,
          () -> {
            var end = begin(hit.trouble(), node, step);
            ends.push(hit.reset() ? () -> reset(hit.trouble(), node, end) : end);
          });
    }
    long end = System.nanoTime() + step.length().toNanos();
    if (impossible.isEmpty()) {
      attempt(impossible, meanwhile);
    }
    if (step.hits().stream().anyMatch(hit -> hit.trouble().lasts())) {
      LockSupport.parkNanos(end - System.nanoTime());
    }
    while (!ends.isEmpty()) {
      attempt(impossible, ends.pop());
    }
    return impossible;
  }

  /** The fault is undone last, so that the node has no chance to close its connections. */
  private void reset(Trouble trouble, Node node, Runnable undo) {
    try {
      // The step's other fault may have cut the power, and will restore it.
      if (node.host().powered()) {
        cluster.rig().reset(List.of(node));
      }
    } finally {
      // A speaker's disk is in memory, so it is empty now.
      if (trouble != Trouble.DISK) {
        undo.run();
      }
    }
  }

  private static void attempt(List<String> impossible, Runnable action) {
    try {
      action.run();
    } catch (LabException e) {
      impossible.add(e.getMessage());
    }
  }

  /** Returns an action that ends the fault. */
  private Runnable begin(Trouble trouble, Node node, Step step) {
    Lan lan = cluster.lan();
    var host = node.host();
    var others = cluster.nodes().stream().filter(other -> other != node).map(Node::host).toList();
    Runnable nothing = () -> {};
    switch (trouble) {
      case POWER -> {
        cluster.powerOff(node);
        return () -> cluster.powerOn(node);
      }
      case CABLE -> {
        host.unplug();
        return host::plugIn;
      }
      case SILENCE -> {
        host.isolate();
        return host::join;
      }
      case SHORT_SILENCE -> interrupt(host::isolate, host::join, step);
      case SHORT_CABLE -> interrupt(host::unplug, host::plugIn, step);
      case DEAF -> {
        lan.lose(host, Lan.Way.TO, 100);
        return lan::loseNothing;
      }
      case MUTE -> {
        lan.lose(host, Lan.Way.FROM, 100);
        return lan::loseNothing;
      }
      case LOSS -> {
        lan.lose(host, Lan.Way.FROM, LOST_PERCENT);
        return lan::loseNothing;
      }
      case CONGESTION -> {
        lan.congest(host);
        return () -> lan.decongest(host);
      }
      case SPLIT -> {
        lan.partition(List.of(host), others);
        return lan::heal;
      }
      case TUNNEL -> {
        return Fault.BROKEN_TUNNEL.inject(cluster.rig(), node);
      }
      case SPEAKERS_SPLIT -> {
        Orders.cutSpeakers(lan, cluster.nodes(), node);
        return lan::heal;
      }
      case STANDSTILL -> {
        node.pause();
        return node::resume;
      }
      case SPEAKER_STANDSTILL -> {
        cluster.pauseSpeaker(node);
        return node::resume;
      }
      case SPEAKER_PAUSES -> {
        return Fault.SPEAKER_PAUSES.inject(cluster.rig(), node);
      }
      case STARVATION -> {
        return BusyLoops.start(List.of(node))::close;
      }
      case STOPPED -> {
        return Fault.STOPPED.inject(cluster.rig(), node);
      }
      case HUNG -> {
        return Fault.HUNG.inject(cluster.rig(), node);
      }
      case NO_RULES -> {
        return Fault.NO_RULES.inject(cluster.rig(), node);
      }
      case DEAD_PORT -> {
        return Fault.DEAD_PORT.inject(cluster.rig(), node);
      }
      case CLUSTER_UNPLUGGED -> {
        return Fault.CLUSTER_UNPLUGGED.inject(cluster.rig(), node);
      }
      case KILL -> cluster.killSpeaker(node);
      case CLOCK -> {
        cluster.setClock(node, WRONG.get(step.number() % WRONG.size()));
        return () -> cluster.setClock(node, Duration.ZERO);
      }
      case API -> {
        cluster.stopApi();
        return cluster::startApi;
      }
      case SERVICES -> owners.replaceServices(new Random(step.number()));
      case POOL -> {
        owners.addPool();
        return owners::removePool;
      }
      case PROBLEM -> {
        owners.wish(step.number());
        return () -> owners.fulfil(step.number());
      }
      case POLICY -> {
        return owners.changePolicy(new Random(step.number()));
      }
      case EXCLUDED -> {
        return exclude(node);
      }
      case CORDON -> {
        owners.kubectl("cordon", node.name());
        return () -> owners.kubectl("uncordon", node.name());
      }
      case OUTPUT_FILTER -> {
        return excludeWithOutputFilter(node);
      }
      case PODS -> owners.deletePods();
      case KUBELET -> cluster.rig().software(node).restart("kubelet");
      case PROXY -> cluster.rig().software(node).restart(cluster.rig().software(node).proxy());
      case CONTAINERD -> cluster.rig().software(node).restart("containerd");
      case DRAIN -> {
        // Pods that cannot be evicted in time remain. What matters is that the node is marked as no
        // longer wanted.
        cluster.kubectl(
            "",
            "drain",
            node.name(),
            "--ignore-daemonsets",
            "--delete-emptydir-data",
            "--force",
            "--timeout=30s");
        return () -> owners.kubectl("uncordon", node.name());
      }
      case NODE_DELETED -> {
        owners.kubectl("delete", "node", node.name(), "--ignore-not-found");
        cluster.rig().software(node).restart("kubelet");
      }
      case SPEAKERS ->
          herald("delete", "pods", "-l", "app.kubernetes.io/name=herald", "--wait=false");
      case ROLLOUT -> herald("rollout", "restart", SPEAKER);
      case EARLIER -> {
        herald("set", "image", SPEAKER, "speaker=" + earlierImage);
        return () -> herald("set", "image", SPEAKER, "speaker=" + cluster.image());
      }
      case KEYS -> herald("delete", "secret", "herald-speakers", "--ignore-not-found");
      case DISK -> {
        cluster.shell(node, SpeakerDisks.OF_A_NODE.fill());
        return () -> cluster.shell(node, SpeakerDisks.OF_A_NODE.free());
      }
      case SLOW_WRITES -> {
        cluster.writes().delay(DELAYS.get(step.number() % DELAYS.size()));
        return cluster.writes()::endDelay;
      }
      case REFUSED_WRITES -> {
        cluster.writes().refuse();
        return cluster.writes()::endRefusal;
      }
    }
    return nothing;
  }

  private Runnable exclude(Node node) {
    owners.kubectl("label", "--overwrite", "node", node.name(), EXCLUDE + "=");
    return () -> owners.kubectl("label", "node", node.name(), EXCLUDE + "-");
  }

  /** The filter alone would do nothing, because nodes pass packets on only after a move. */
  private Runnable excludeWithOutputFilter(Node node) {
    var removeFilter = Fault.OUTPUT_FILTER.inject(cluster.rig(), cluster.nodes());
    try {
      var include = exclude(node);
      return () -> {
        removeFilter.run();
        include.run();
      };
    } catch (LabException e) {
      removeFilter.run();
      throw e;
    }
  }

  private static void interrupt(Runnable begin, Runnable end, Step step) {
    long until =
        System.nanoTime()
            + Duration.ofMillis(SHORT_MILLIS.get(step.number() % SHORT_MILLIS.size())).toNanos();
    begin.run();
    Sleep.until(until);
    end.run();
  }

  private void herald(String... arguments) {
    owners.kubectl(
        Stream.concat(Stream.of("-n", "herald-system"), Stream.of(arguments))
            .toArray(String[]::new));
  }
}
