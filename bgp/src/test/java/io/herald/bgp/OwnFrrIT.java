package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a node with its own FRR, started, supervised and reloaded as Debian's package does it. That
 * FRR has a neighbor, a prefix and a route, which must remain whatever Herald does.
 */
@NeedsRoot
class OwnFrrIT {

  private static final String DAEMONS =
      """
      bgpd=yes
      bfdd=yes
      zebra_options="-A 127.0.0.1"
      bgpd_options="-A 127.0.0.1"
      staticd_options="-A 127.0.0.1"
      bfdd_options="-A 127.0.0.1"
      """;

  private static final String CONFIGURATION =
      """
      frr defaults traditional
      service integrated-vtysh-config
      ip route 0.0.0.0/0 10.7.0.2
      router bgp 64512
       no bgp network import-check
       neighbor 10.7.0.2 remote-as 65001
       neighbor 10.7.0.2 timers connect 1
       address-family ipv4 unicast
        network 198.51.100.0/24
        neighbor 10.7.0.2 route-map theirs out
        neighbor 10.7.0.2 route-map theirs in
       exit-address-family
      ip prefix-list theirs seq 5 permit 198.51.100.0/24
      route-map theirs permit 10
       match ip address prefix-list theirs
      """;

  private static final String THEIRS = "198.51.100.0/24";
  private static final String HERALDS = "192.0.2.1/32";

  private static final NodeRouting ROUTING =
      new NodeRouting(
          List.of(
              Peers.at("tor", "10.7.0.3")
                  .with(peer -> peer.gracefulRestart = true)
                  // The router has a session with the node's first address already.
                  .with(peer -> peer.sourceAddress = Optional.of(IpAddress.parse("10.7.0.11")))
                  .peer(),
              Peers.at("other", "10.7.0.9").peer()),
          List.of(),
          List.of(new Route(Cidr.parse(HERALDS), 0, Set.of(), Set.of("tor", "other"), 0)),
          "");

  @TempDir Path folder;
  private Namespace node;
  private Namespace lan;
  private Path files;
  private Path sockets;
  private String inItsPlace;
  private RealFrr router;
  private Process kernel;

  @BeforeEach
  void start() throws IOException {
    Prerequisites.require(RealFrr.has("frr-reload.py"), "install Debian's frr-pythontools");
    node = new Namespace("own");
    lan = new Namespace("beside");
    node.ip("link add e0 type veth peer name e0 netns " + lan.name);
    // Every Kubernetes node forwards packets. FRR shows an extra line on a host that does not.
    Namespace.run(
        List.of(
            "ip",
            "netns",
            "exec",
            node.name,
            "sysctl",
            "-qw",
            "net.ipv4.ip_forward=1",
            "net.ipv6.conf.all.forwarding=1"));
    node.ip("link set e0 up");
    lan.ip("link set e0 up");
    node.ip("addr add 10.7.0.1/24 dev e0");
    node.ip("addr add 10.7.0.11/24 dev e0");
    lan.ip("addr add 10.7.0.2/24 dev e0");
    lan.ip("addr add 10.7.0.3/24 dev e0");
    router = new RealFrr(lan, folder.resolve("router"));
    router.ask(
        "bgpd",
        "configure terminal",
        "router bgp 65001",
        "no bgp ebgp-requires-policy",
        "bgp graceful-restart",
        // This router represents two routers, each of which knows one of the node's addresses.
        "neighbor 10.7.0.1 remote-as 64512",
        "neighbor 10.7.0.1 update-source 10.7.0.2",
        "neighbor 10.7.0.1 timers connect 1",
        "neighbor 10.7.0.11 remote-as 64512",
        "neighbor 10.7.0.11 update-source 10.7.0.3",
        "neighbor 10.7.0.11 timers connect 1");
    files = Files.createDirectories(folder.resolve("etc"));
    sockets = Files.createDirectories(folder.resolve("run"));
    Files.writeString(files.resolve("daemons"), DAEMONS);
    Files.writeString(files.resolve("frr.conf"), CONFIGURATION);
    Files.createFile(files.resolve("vtysh.conf"));
    // This FRR sees its own files, as if it ran on a separate machine.
    inItsPlace =
        RealFrr.inItsPlace(
            folder.resolve("in-its-place"), Map.of("/etc/frr", files, "/run/frr", sockets));
    Namespace.run(List.of("chown", "-R", "frr:frr", files.toString(), sockets.toString()));
  }

  @AfterEach
  void stop() throws Exception {
    if (node != null) {
      init("stop");
      node.close();
      lan.close();
    }
  }

  /** Does what systemd's {@code start}, {@code reload} and {@code stop} do. */
  private void init(String command) throws Exception {
    run(command + ".log", RealFrr.PROGRAMS + "/frrinit.sh " + command);
  }

  private void run(String log, String command) throws Exception {
    int status = node.start(folder.resolve(log), inItsPlace + command).waitFor();
    assertThat(status).as(() -> log(log)).isZero();
  }

  private String log(String name) {
    try {
      return Files.readString(folder.resolve(name));
    } catch (IOException e) {
      return e.toString();
    }
  }

  private String vtysh(String command) {
    return node.ask(inItsPlace + "vtysh -c", command);
  }

  private List<String> configuration() {
    return vtysh("show running-config").lines().filter(line -> line.length() > 1).toList();
  }

  private void awaitRoutes(String... prefixes) {
    await()
        .untilAsserted(
            () -> {
              String routes = router.ask("bgpd", "show bgp ipv4 unicast");
              for (String prefix : List.of(THEIRS, HERALDS)) {
                assertThat(routes.contains(prefix))
                    .as(() -> prefix + "\n" + routes + "\n" + vtysh("show running-config"))
                    .isEqualTo(List.of(prefixes).contains(prefix));
              }
            });
  }

  @Test
  @Tag("gate")
  void frrOfTheNode_keepsItsOwnConfiguration_throughUseReloadAndRemoval() throws Exception {
    init("start");
    awaitRoutes(THEIRS);
    List<String> before = configuration();
    Path changes = folder.resolve("routes.log");
    kernel = node.start(changes, "ip monitor route");
    String begun = begun();

    Recorder recorder = new Recorder();
    try (Router herald = FrrRouter.start(FrrSettings.of(sockets, "node", false), recorder)) {
      herald.apply(ROUTING);
      awaitRoutes(THEIRS, HERALDS);
      assertThat(configuration()).containsAll(before);

      init("reload");
      awaitRoutes(THEIRS, HERALDS);
      await()
          .untilAsserted(
              () -> {
                assertThat(configuration()).containsAll(before);
                assertThat(recorder.isEstablished("tor"))
                    .as(() -> vtysh("show bgp neighbors 10.7.0.3"))
                    .isTrue();
              });

      run("vtysh.log", "vtysh -b");
      assertThat(configuration()).containsAll(before);

      // This simulates uninstalling Herald. The neighbor with graceful restart keeps nothing
      // either.
      herald.leave();
      awaitRoutes(THEIRS);
      herald.apply(ROUTING);
    }
    assertThat(configuration()).containsExactlyInAnyOrderElementsOf(before);
    assertThat(begun()).as("its own session has not noticed").isEqualTo(begun);
    assertThat(Files.readString(changes))
        .as("no route of the node's has gone")
        .doesNotContain("Deleted");
    kernel.destroy();
  }

  /** A user saves FRR's configuration to its file, including Herald's lines. */
  @Test
  void savedConfiguration_restoresNoneOfHeraldsLines_whileASpeakerRuns() throws Exception {
    init("start");
    awaitRoutes(THEIRS);
    String before = ofBgpd();
    Recorder recorder = new Recorder();
    try (Router herald = FrrRouter.start(FrrSettings.of(sockets, "node", false), recorder)) {
      herald.apply(ROUTING);
      awaitRoutes(THEIRS, HERALDS);
      run("write.log", "vtysh -c write");
      assertThat(saved()).contains(HERALDS);
      herald.apply(NodeRouting.NONE);
      awaitRoutes(THEIRS);

      init("restart");
      awaitRoutes(THEIRS);
      await().untilAsserted(() -> assertThat(ofBgpd()).isEqualTo(before));
      run("write.log", "vtysh -c write");
      // The other daemons received the route maps as well, where they have no effect.
      assertThat(saved()).doesNotContain(HERALDS).doesNotContain("neighbor 10.7.0.3");
    }
  }

  private String ofBgpd() {
    return node.ask(inItsPlace + "vtysh -d bgpd -c", "show running-config");
  }

  private String saved() throws IOException {
    return Files.readString(files.resolve("frr.conf"));
  }

  /**
   * This happens on a slow node, or with a very long file. The first configuration to be applied
   * determines the AS.
   */
  @Test
  void frrThatLoadsItsFilesLate_getsTheirConfiguration() throws Exception {
    Files.writeString(files.resolve("daemons"), DAEMONS + "VTYSH=\"sleep 9 && /usr/bin/vtysh\"\n");
    Files.writeString(files.resolve("frr.conf"), CONFIGURATION.replace("64512", "64999"));
    Recorder recorder = new Recorder();
    try (Router herald = FrrRouter.start(FrrSettings.of(sockets, "node", false), recorder)) {
      herald.apply(ROUTING);
      init("start");
      await()
          .untilAsserted(
              () ->
                  assertThat(configuration())
                      .contains("router bgp 64999", " neighbor 10.7.0.2 remote-as 65001"));
      await()
          .until(() -> recorder.problem().contains("the FRR that runs on this node has AS 64999"));
    }
  }

  /** Returns how often the session with FRR's own neighbor has been established. */
  private String begun() {
    return vtysh("show bgp neighbors 10.7.0.2")
        .lines()
        .filter(line -> line.contains("Connections established"))
        .findFirst()
        .orElseThrow();
  }
}
