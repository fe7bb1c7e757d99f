package io.herald.cluster.comparison;

import io.herald.cluster.RealCluster;
import io.herald.cluster.comparison.Measurements.Result;
import io.herald.cluster.onepod.Clients;
import io.herald.cluster.onepod.Clients.Kind;
import io.herald.cluster.onepod.OnePod;
import io.herald.cluster.spread.Workload;
import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.fault.Fault;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Pages;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Measures one of the rows about an application with one pod. */
final class OnePodRows {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final Duration BEFORE_FAULT = Duration.ofSeconds(5);
  private static final Duration POWER_OFF = Duration.ofSeconds(30);
  private static final Duration PAUSE = Duration.ofSeconds(40);
  private static final Duration DRAIN_TO_POWER_OFF = Duration.ofSeconds(8);
  private static final Duration REBOOT = Duration.ofSeconds(20);

  /** The kubelet notices after three probes, so the pod is not ready for 70 s. */
  private static final Duration BUSY = Duration.ofSeconds(72);

  /** Herald gets this long to move an address to its pod. */
  private static final Duration FOLLOWING = Duration.ofSeconds(30);

  private static final List<Kind> TALKING_AND_LISTENING = List.of(Kind.TALKING, Kind.LISTENING);

  private final Workload workload;
  private final RealCluster cluster;
  private final OnePod application;
  private final Node podsNode;
  private final Node other;

  /** Creates the application unless it exists. */
  OnePodRows(Workload workload) {
    this.workload = workload;
    cluster = workload.cluster();
    cluster
        .kubectlWithInput(OnePod.manifest(cluster.nodes()), "apply", "-f", "-")
        .orThrow("creating the application with one pod");
    application = new OnePod(workload.api(), cluster.nodes());
    podsNode = application.awaitNode();
    other = application.otherThan(podsNode);
  }

  /** Returns the addresses of a Service that the pod's node announces. */
  List<String> onPodsNode() {
    return placeOnce(podsNode);
  }

  /** Returns the addresses of a Service that is pinned to another node. */
  List<String> elsewhere() {
    return pin(OnePod.PINNED, other);
  }

  Result powerOff(List<String> addresses) {
    return measure(addresses, TALKING_AND_LISTENING, () -> reboot(podsNode, POWER_OFF));
  }

  Result pause(List<String> addresses) {
    return measure(
        addresses,
        TALKING_AND_LISTENING,
        () -> {
          long at = System.nanoTime();
          var join = Fault.DEAD_PORT.inject(cluster, podsNode);
          var thaw = Fault.HUNG.inject(cluster, podsNode);
          Sleep.until(at + PAUSE.toNanos());
          join.run();
          thaw.run();
          return at;
        });
  }

  /** The addresses begin on the node that is drained, and Herald may move them beforehand. */
  Result drain() {
    var addresses = placeOnce(other);
    Sleep.during(FOLLOWING);
    return measure(
        addresses,
        List.of(Kind.values()),
        () -> {
          workload.kubectl("drain " + other + " --ignore-daemonsets --timeout=60s");
          Sleep.during(DRAIN_TO_POWER_OFF);
          return reboot(other, REBOOT);
        });
  }

  /** There are only streams, because a client that sends data keeps its neighbor entry valid. */
  Result unready() {
    var addresses = onPodsNode();
    var client = cluster.clientHost();
    try (var clients = Clients.open(client, addresses, List.of(Kind.STREAMING))) {
      long at = System.nanoTime();
      var url = "http://" + Addresses.inUrl(addresses.get(0)) + "/busy/" + BUSY.toSeconds();
      Pages.get(client.namespace(), url, BEFORE_FAULT);
      Sleep.until(at + BUSY.toNanos() / 2);
      if (application.node().isPresent()) {
        throw new LabException("the pod has stayed ready");
      }
      Sleep.until(at + BUSY.toNanos());
      var summary = Summaries.byKind(clients.finish(), at);
      double pause = clients.longestPause().toMillis() / 1000.0;
      return new Result(
          "", String.format(Locale.ROOT, "%s; the longest pause was %.1f s", summary, pause));
    }
  }

  private Result measure(List<String> addresses, List<Kind> kinds, LongSupplier fault) {
    try (var clients = Clients.open(cluster.clientHost(), addresses, kinds);
        var requests = cluster.client().start(Measurements.requests(addresses.get(0)))) {
      Sleep.during(BEFORE_FAULT);
      long at = fault.getAsLong();
      clients.awaitService();
      var seen = requests.stop();
      return new Result(seen.lost() + " of " + seen.sent(), Summaries.byKind(clients.finish(), at));
    }
  }

  private static long reboot(Node node, Duration off) {
    long at = node.powerOff();
    Sleep.until(at + off.toNanos());
    node.powerOn();
    return at;
  }

  /** Moves the addresses to a node, and then leaves their placement to Herald. */
  private List<String> placeOnce(Node node) {
    var addresses = pin(OnePod.PLACED, node);
    application.pin(OnePod.PLACED, null);
    return addresses;
  }

  private List<String> pin(String service, Node node) {
    var addresses = application.awaitAddresses(service);
    application.pin(service, node);
    Lab.poll(
        service + " to be announced by " + node,
        TIMEOUT,
        () ->
            Optional.of(cluster.answerers().of(addresses).values())
                .filter(owners -> Collections.frequency(owners, node) == addresses.size()));
    new SpeakerExpectations(cluster.nodes(), cluster.clientHost(), TIMEOUT)
        .awaitStandbys(addresses);
    // After a planned move, the client's cache may still hold the former node's MAC address.
    addresses.forEach(each -> cluster.clientHost().namespace().ip("neigh flush to " + each));
    return addresses;
  }
}
