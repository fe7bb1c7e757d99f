package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Lab;
import io.herald.lab.network.Host;
import io.herald.lab.node.Node;
import io.herald.lab.probe.ProbeSpec;
import io.herald.model.testing.TimeBounds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests a node that answers for an address but cannot carry its traffic: its link is up, but its
 * address or its routes are missing. Another node must answer instead; the target is half a second.
 */
@InLab
@Tag("timed")
class UnfitNodeIT {
  /** The scripts that save and restore a node's own addresses and routes. */
  private static final String SAVE =
      "ip addr save dev eth0 > a; ip -4 route save dev eth0 > r4; ip -6 route save dev eth0 > r6; ";

  private static final String RESTORE =
      "ip rule del priority 1; ip -4 route del blackhole default; ip link set eth0 mtu 1500 up;"
          + " sysctl -qw net.ipv6.conf.eth0.disable_ipv6=0; ip addr restore < a;"
          + " ip -4 route restore < r4; ip -6 route restore < r6; true";

  /** Long enough to reveal an incorrect move, which would take less than a second. */
  private static final Duration QUIET = Duration.ofMillis(1500);

  private final Cluster cluster;
  private final Lab lab;
  @TempDir Path saved;

  UnfitNodeIT(Cluster cluster) {
    this.cluster = cluster;
    this.lab = cluster.lab();
  }

  @ParameterizedTest
  @CsvSource({
    "flushed, ip addr flush dev eth0",
    "lease, ip -4 addr flush dev eth0",
    "routes, ip route flush dev eth0",
    "rule, ip rule add blackhole priority 1",
    "beyond, ip route replace blackhole default",
    "down, ip link set eth0 down",
  })
  void announcingNodeLosesItsNetwork_anotherAnswers_andKeepsTheAddress(String name, String command)
      throws IOException {
    var address = cluster.serveNew(name);
    var owner = lab.awaitAnnouncer(address, Cluster.WAIT_TIMEOUT);
    lose(address, owner, command);
  }

  @ParameterizedTest
  @CsvSource({
    "v6-disabled, sysctl -qw net.ipv6.conf.eth0.disable_ipv6=1",
    "v6-mtu, ip link set eth0 mtu 1000",
    "v6-address, ip -6 addr flush dev eth0 scope global",
  })
  void announcingNodeLosesIpv6_anotherAnswers_andKeepsTheAddress(String name, String command)
      throws IOException {
    cluster.configure(Cluster.service(name, "ipFamilyPolicy: SingleStack", "ipFamilies: [IPv6]"));
    var address = cluster.serve(name);
    lose(address, lab.awaitAnnouncer(address, Cluster.WAIT_TIMEOUT), command);
  }

  private void lose(String address, Node owner, String command) throws IOException {
    run(owner.host(), SAVE);
    long since = System.nanoTime();
    try (var questions = cluster.client().start(ProbeSpec.neighbor(address))) {
      run(owner.host(), command);
      long lost = System.nanoTime();
      var newOwner =
          Lab.poll(
              "another node than " + owner + " that answers for " + address,
              Cluster.WAIT_TIMEOUT,
              () -> lab.announcer(address).filter(node -> node != owner));
      questions.stop();
      var answers = cluster.client().answers(address, since);
      var mac = newOwner.host().addresses().mac();
      long first =
          answers.stretches().stream()
              .filter(stretch -> stretch.mac().equals(mac))
              .mapToLong(stretch -> stretch.from())
              .min()
              .orElseThrow();
      long millis = Duration.ofNanos(first - lost).toMillis();
      System.out.printf("%s: another node after %d ms%n", command, millis);
      TimeBounds.assertOutageBelow(millis, FailoverIT.POWER_OFF_BOUND.toMillis(), command);

      run(owner.host(), RESTORE);
      cluster.expect().awaitMembers(lab.nodes().size());
      cluster.expect().awaitReady();
      assertThat(cluster.assertOneAnswerer(address)).isEqualTo(newOwner);
    } finally {
      run(owner.host(), RESTORE);
    }
  }

  /** Each node fails in turn, in a different way. One of them runs the allocator. */
  @Test
  void everyNodeLosesItsNetworkForAMoment_nothingMoves() throws IOException {
    var addresses = List.of("one", "two", "three").stream().map(cluster::serveNew).toList();
    var before = lab.awaitAnnouncers(addresses, Cluster.WAIT_TIMEOUT);
    var commands =
        List.of("ip addr flush dev eth0", "ip route flush dev eth0", "ip link set eth0 down");
    assertThat(lab.nodes()).hasSameSizeAs(commands);
    for (int i = 0; i < commands.size(); i++) {
      run(lab.nodes().get(i).host(), SAVE + commands.get(i) + "; sleep 0.1; " + RESTORE);
      cluster.client().whoHas(addresses.get(0), QUIET);
    }
    assertThat(lab.awaitAnnouncers(addresses, Cluster.WAIT_TIMEOUT)).isEqualTo(before);
  }

  /** No node is healthier than the others, so the announcing node keeps answering. */
  @Test
  void everyNodeLosesItsAddress_eachAddressIsStillAnswered() throws IOException {
    var addresses = List.of("one", "two", "three").stream().map(cluster::serveNew).toList();
    lab.awaitAnnouncers(addresses, Cluster.WAIT_TIMEOUT);
    var hosts = lab.nodes().stream().map(Node::host).toList();
    var folders =
        hosts.stream().collect(Collectors.toMap(Function.identity(), host -> folder(host)));
    try {
      hosts.forEach(host -> run(folders, host, SAVE));
      // A node that kept its address for a heartbeat timeout longer would take over.
      hosts.parallelStream().forEach(host -> run(folders, host, "ip -4 addr flush dev eth0"));
      cluster.client().whoHas(addresses.get(0), QUIET);
      for (var address : addresses) {
        var report = cluster.client().whoHas(address, QUIET);
        assertThat(report.answerers()).as("%s: %s", address, report).isEqualTo(1);
      }
    } finally {
      for (var host : hosts) {
        run(folders, host, RESTORE);
      }
    }
  }

  private void run(Host host, String script) {
    run(Map.of(host, saved), host, script);
  }

  private Path folder(Host host) {
    try {
      return Files.createDirectories(saved.resolve(host.name()));
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private static void run(Map<Host, Path> folders, Host host, String script) {
    host.namespace().run("sh", "-c", "cd " + folders.get(host) + "; " + script);
  }
}
