package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.lab.invariants.ExpectedFaults;
import io.herald.lab.network.Host;
import io.herald.lab.network.HostAddresses;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.router.BgpRouter;
import io.herald.model.testing.LongRunning;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows docs/examples on an empty cluster, with a real Traefik and two real routers. */
@Tag("cluster")
@LongRunning
class WalkThroughsIT {
  private static final Path FRR = Checkout.file("image/target/herald-frr-image.tar");

  /** The first two pages install what the others need. */
  private static final List<String> PAGES =
      List.of(
          "helm-values.md",
          "README.md",
          "fixed-address.md",
          "shared-address.md",
          "traffic-policy.md",
          "dual-stack.md",
          "ingress.md",
          "bgp-router.md",
          "bgp-communities.md",
          "bgp-racks.md",
          "bgp-password.md");

  @TempDir private Path folder;

  @Test
  void everyPage_isFollowedByATest() {
    assertThat(WalkThrough.PAGES.toFile().list())
        .filteredOn(page -> !page.equals(FluxIT.PAGE))
        // Argo CD is not among the tests' tools. ManualYamlIT checks the values on its page.
        .filteredOn(page -> !page.equals("argo-cd.md"))
        .hasSameElementsAs(PAGES);
  }

  // A speaker can log this error for a moment, because kubectl deletes the Community of
  // bgp-communities.md before the BGPAdvertisement that uses it.
  @ExpectedFaults("no Community defines")
  @Test
  void commands_printWhatThePagesShow() throws IOException {
    SharedCluster.requirePrerequisites();
    Prerequisites.require(Files.exists(FRR), "run bin/image frr first");
    Prerequisites.require(
        Chart.run("sh", "-c", "command -v micromamba").succeeded(), "needs micromamba");
    var traefik = folder.resolve("traefik.tar");
    Chart.run(
            Checkout.file("rig/real-cluster/examples/traefik-image").toString(), traefik.toString())
        .orThrow("making Traefik's image");

    var images = List.of(TestCluster.IMAGE, FRR, traefik);
    try (var cluster = RealCluster.start(new ClusterOptions(2, ProxyMode.iptables, images, ""))) {
      var reader = reader(cluster);
      try {
        for (var page : PAGES) {
          reader.follow(page);
        }
      } catch (AssertionError | RuntimeException e) {
        cluster.keepLogs(Checkout.file("rig/real-cluster/target/logs/WalkThroughsIT"));
        throw e;
      }
    }
  }

  private WalkThrough reader(RealCluster cluster) throws IOException {
    var terminal = Terminal.inCopy(cluster, folder).withHelm().onClient();
    var client = cluster.clientHost();
    client.namespace().ip("route add 10.99.0.0/24 via 192.168.1.254");
    return new WalkThrough(
        folder,
        Map.of(
            "$", terminal::run,
            "client$", shell(client, "curl", "-sS --noproxy '*' --max-time 2"),
            "router$", router(cluster, "router-a", 254),
            "router-b$", router(cluster, "router-b", 253)));
  }

  /** Starts a router without any configuration, and returns its shell. */
  private Function<String, ProgramResult> router(RealCluster cluster, String name, int number)
      throws IOException {
    var mac = "02:00:00:00:ff:%02x".formatted(number);
    var addresses =
        new HostAddresses("192.168.1." + number, 16, "fd00:192:168:1::" + number, 64, mac);
    var host = cluster.lan().plug(name, addresses);
    var files = cluster.folder().resolve(name);
    BgpRouter.unconfiguredFrr(host, files);
    Files.createFile(files.resolve("vtysh.conf"));
    return shell(host, "vtysh", "--vty_socket %1$s --config_dir %1$s".formatted(files));
  }

  /** Returns a shell in a host's network namespace, in which one program has default options. */
  private Function<String, ProgramResult> shell(Host host, String program, String options) {
    var setup =
        "cd '%s'; %2$s() { command %2$s %3$s \"$@\"; }; ".formatted(folder, program, options);
    return command -> host.namespace().run("bash", "-c", setup + command);
  }
}
