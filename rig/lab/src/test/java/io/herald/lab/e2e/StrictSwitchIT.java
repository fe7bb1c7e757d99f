package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.DaemonSetPods;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Host;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import io.herald.lab.probe.HeldConnections;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TimeBounds;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The switch limits the rate of ARP, or drops the replies that one node sends for another. */
@NeedsRoot
@Tag("timed")
class StrictSwitchIT {
  /** Dynamic ARP Inspection shuts down a port that sends more ARP frames in a second. */
  private static final int SWITCH_LIMIT = 15;

  /** Longer than the first series of announcements of seven addresses. */
  private static final Duration SERIES = Duration.ofSeconds(11);

  /** How long a speaker stays away. It exceeds the time that the stand-ins' test needs to fail. */
  private static final Duration ABSENCE = Duration.ofSeconds(4);

  /** With these settings, a speaker asks the API server why it is being stopped. */
  private static final Map<String, String> AS_POD = Map.of("HERALD_DISCOVERY_METHOD", "kubernetes");

  @Test
  void sevenAddressesAndTenClients_restartAndTakeover_stayWithinTheLimit() throws Exception {
    try (var cluster = Cluster.start(LabOptions.defaults().withSpeakerEnvironment(AS_POD))) {
      var lab = cluster.lab();
      var owner = lab.nodes().get(0);
      var standby = lab.nodes().get(1);
      var addresses = IntStream.range(0, 7).mapToObj(i -> cluster.serveNew("s" + i)).toList();
      lab.powerOff(standby);
      addresses.forEach(address -> awaitOwner(lab, address, owner));
      lab.powerOn(standby);
      cluster.expect().awaitMembers(2);
      cluster.expect().awaitStandbys(addresses);
      var clients =
          IntStream.range(0, 10)
              .mapToObj(i -> lab.lan().plug("client-" + i, lab.addresses().node(50 + i)))
              .toList();
      clients.forEach(client -> addresses.forEach(address -> connect(client, address)));
      Sleep.during(SERIES);

      try (var ofOwner = new ArpTap(lab, owner);
          var ofStandby = new ArpTap(lab, standby)) {
        deletePod(lab, owner);
        for (var client : clients) {
          client.namespace().ip("neigh del " + addresses.get(0) + " dev eth0");
          connect(client, addresses.get(0));
        }
        Sleep.during(ABSENCE);
        startPod(lab, owner);
        var last = awaitAnnouncements(ofOwner, addresses);
        Sleep.during(SERIES);
        var first = addresses.stream().flatMap(it -> ofOwner.announced(it).stream()).sorted();
        System.out.printf(
            "restart: %d frames a second from the owner, %d from its stand-in, all announced in %d ms%n",
            ofOwner.peak(),
            ofStandby.peak(),
            Duration.between(first.findFirst().orElseThrow(), last).toMillis());
        assertThat(ofOwner.peak()).as("%s", ofOwner).isLessThanOrEqualTo(SWITCH_LIMIT);
        assertThat(ofStandby.peak()).as("%s", ofStandby).isLessThanOrEqualTo(SWITCH_LIMIT);
      }

      cluster.expect().awaitStandbys(addresses);
      try (var tap = new ArpTap(lab, standby)) {
        var off = Instant.now();
        lab.powerOff(owner);
        long millis = Duration.between(off, awaitAnnouncements(tap, addresses)).toMillis();
        Sleep.during(SERIES);
        System.out.printf(
            "takeover: %d frames a second, the last address after %d ms%n", tap.peak(), millis);
        assertThat(tap.peak()).as("%s", tap).isLessThanOrEqualTo(SWITCH_LIMIT);
        TimeBounds.assertOutageBelow(millis, 1000, tap);
      }
      for (var client : clients) {
        assertThat(client.namespace().run("ip", "neigh").output().lines())
            .filteredOn(entry -> addresses.contains(entry.split(" ", 2)[0]))
            .hasSize(addresses.size())
            .allMatch(entry -> entry.contains(standby.host().addresses().mac()));
      }
    }
  }

  /**
   * Passing packets between nodes is turned off, as a network with such a filter does not allow it.
   * Any other takeover would therefore wait for 5 s.
   */
  @Test
  void repliesOfStandInsAreDropped_addressMovesPromptly_andOnlyThen() throws Exception {
    var settings =
        Map.of(
            "HERALD_DISCOVERY_METHOD", "kubernetes",
            "HERALD_NODE_RULES_ENABLED", "true",
            "HERALD_NODE_RULES_SILENT_NODE_TIMEOUT", "0s");
    try (var cluster =
        Cluster.start(LabOptions.defaults().withNodes(3).withSpeakerEnvironment(settings))) {
      var lab = cluster.lab();
      var address = cluster.serveNew("web");
      cluster.expect().awaitStandbys(address);
      cluster.expect().awaitPage(address, Cluster.PORT);
      var owner = lab.awaitAnnouncer(address, Cluster.WAIT_TIMEOUT);

      dropRepliesOnBehalf(lab, "numgen inc mod 2 == 0");
      try (var held = HeldConnections.open(lab.clientHost(), address, Cluster.PORT)) {
        deletePod(lab, owner);
        Sleep.during(ABSENCE.multipliedBy(2));
        restore(cluster, owner, address);
        assertThat(held.cut()).as("connections cut although only some frames are lost").isZero();
      }
      assertThat(cluster.assertOneAnswerer(address)).isEqualTo(owner);

      dropRepliesOnBehalf(lab, "");
      var update = new Failover(cluster, address);
      deletePod(lab, owner);
      var successor = update.awaitNewOwner();
      update.assertOutageBelow(Duration.ofMillis(1500));
      restore(cluster, owner, address);
      assertThat(cluster.assertOneAnswerer(address)).isEqualTo(successor);

      var crash = new Failover(cluster, address);
      lab.speaker(successor).kill();
      crash.awaitNewOwner();
      crash.assertOutageBelow(Duration.ofSeconds(3));
    }
  }

  /**
   * Has the switch drop the ARP frames in which a node names another MAC address than its own, if
   * they also match {@code condition}.
   */
  private static void dropRepliesOnBehalf(Lab lab, String condition) {
    var rules =
        new StringBuilder(
            """
            add table bridge spoofing
            add chain bridge spoofing forward { type filter hook forward priority 0; }
            flush chain bridge spoofing forward
            """);
    for (var node : lab.nodes()) {
      rules.append(
          "add rule bridge spoofing forward iifname \"%s\" arp saddr ether != %s %s drop\n"
              .formatted(node.name(), node.host().addresses().mac(), condition));
    }
    lab.lan().namespace().runWithInput(rules.toString(), "nft", "-f", "-").orThrow("nft");
  }

  private static void connect(Host client, String address) {
    client
        .namespace()
        .call(
            () -> {
              try (var socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, Cluster.PORT), 10_000);
                return true;
              }
            });
  }

  private static void awaitOwner(Lab lab, String address, Node node) {
    Lab.poll(
        node + " to answer for " + address,
        Cluster.WAIT_TIMEOUT,
        () -> lab.announcer(address).filter(node::equals));
  }

  /** Returns when the last address was announced. Asking for the addresses would add replies. */
  private static Instant awaitAnnouncements(ArpTap tap, List<String> addresses) {
    return addresses.stream()
        .map(it -> Lab.poll("an announcement", Cluster.WAIT_TIMEOUT, () -> tap.announced(it)))
        .max(Instant::compareTo)
        .orElseThrow();
  }

  /** Stops a speaker as an update does. The finalizer keeps its pod during the grace period. */
  private static void deletePod(Lab lab, Node node) {
    setFinalizer(lab, node, Optional.of("herald.io/test"));
    lab.api().delete("v1", "Pod", Cluster.HERALD, "speaker-" + node.name());
    assertThat(lab.speaker(node).terminate(Cluster.WAIT_TIMEOUT)).isTrue();
    setFinalizer(lab, node, Optional.empty());
    lab.api().delete("v1", "Pod", Cluster.HERALD, "speaker-" + node.name());
  }

  private static void setFinalizer(Lab lab, Node node, Optional<String> finalizer) {
    var pod = lab.api().get("v1", "Pod", Cluster.HERALD, "speaker-" + node.name()).orElseThrow();
    var metadata = Json.child(pod, "metadata");
    metadata.remove("resourceVersion");
    finalizer.ifPresent(metadata.putArray("finalizers")::add);
    lab.api().apply(pod);
  }

  private static void startPod(Lab lab, Node node) {
    new DaemonSetPods().create(lab.api(), List.of(node));
    lab.speaker(node).start();
  }

  private static void restore(Cluster cluster, Node node, String address) {
    startPod(cluster.lab(), node);
    cluster.expect().awaitMembers(cluster.lab().nodes().size());
    cluster.expect().awaitReady();
    cluster.expect().awaitStandbys(address);
    // The other speakers stand in for 10 s more, and a late move would happen in that time.
    Sleep.during(SERIES);
  }
}
