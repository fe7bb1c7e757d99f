package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the zebra that runs next to a speaker, started as in its manifest, on a node whose routes
 * come from FRR.
 */
@NeedsRoot
class SecondZebraIT {

  private static final Path MANIFEST = Path.of("../manifests/components/frr/daemonset.yaml");

  @TempDir Path folder;

  @Test
  void routesOfTheNodesOwnFrr_stayWhenItStartsAndEnds() throws Exception {
    Prerequisites.require(RealFrr.isInstalled(), "install Debian's frr");
    try (Namespace node = new Namespace("second")) {
      Process zebra = startZebra(node);
      Path changes = folder.resolve("routes.log");
      zebra.destroy();
      assertThat(zebra.waitFor(20, TimeUnit.SECONDS)).isTrue();

      assertThat(node.ip("route show")).contains("default via", "198.51.100.0/24");
      node.ip("route add 203.0.113.0/24 via 10.3.0.2");
      await().until(() -> Files.readString(changes).contains("203.0.113.0/24"));
      assertThat(Files.readString(changes)).doesNotContain("Deleted");
    }
  }

  /**
   * Zebra assumes that all BGP routes of the node come from its bgpd, and deletes them when that
   * bgpd exits.
   */
  @Test
  void routesOfTheNodesOwnFrr_stayWhenThePodStops() throws Exception {
    Prerequisites.require(RealFrr.isInstalled(), "install Debian's frr");
    try (Namespace node = new Namespace("second")) {
      Process zebra = startZebra(node);
      Process bgpd = start(node, "bgpd");
      await().ignoreExceptions().until(() -> ask("show zebra client summary").contains("bgp"));

      // Containers with the same delay stop in any order, so the test uses the worse order.
      for (Process process :
          stopDelay("zebra") < stopDelay("bgpd") ? List.of(zebra, bgpd) : List.of(bgpd, zebra)) {
        process.destroy();
        assertThat(process.waitFor(20, TimeUnit.SECONDS)).isTrue();
      }

      assertThat(node.ip("route show")).contains("198.51.100.0/24");
    }
  }

  private Process startZebra(Namespace node) throws IOException {
    node.ip("link add e0 type veth peer name e1");
    node.ip("addr add 10.3.0.1/24 dev e0");
    node.ip("link set e0 up");
    node.ip("link set e1 up");
    node.ip("route add default via 10.3.0.2 proto static metric 20");
    node.ip("route add 198.51.100.0/24 via 10.3.0.2 proto bgp metric 20");
    node.start(folder.resolve("routes.log"), "ip monitor route");
    Namespace.run(List.of("chown", "frr:frr", folder.toString()));
    Process zebra = start(node, "zebra");
    await().ignoreExceptions().until(() -> ask("show ip route").contains("198.51.100.0/24"));
    return zebra;
  }

  private Process start(Namespace node, String daemon) throws IOException {
    return node.start(
        folder.resolve(daemon + ".log"),
        RealFrr.inItsPlace(folder.resolve(daemon + ".sh"), Map.of()) + command(daemon));
  }

  private static int stopDelay(String daemon) throws IOException {
    return Integer.parseInt(find("(?s)/usr/lib/frr/" + daemon + ".*?sleep, \"(\\d+)"));
  }

  private static String find(String pattern) throws IOException {
    Matcher found = Pattern.compile(pattern).matcher(Files.readString(MANIFEST));
    assertThat(found.find()).isTrue();
    return found.group(1);
  }

  private String ask(String question) throws IOException {
    try (VtyClient zebra = VtyClient.connect(folder.resolve("zebra.vty"), Duration.ofSeconds(10))) {
      return zebra.ask(question).text();
    }
  }

  private String command(String daemon) throws IOException {
    // In the image, root may open the daemons' sockets; here FRR's own user takes that role.
    return find("command: \\[(/usr/lib/frr/" + daemon + ".*)]")
            .replace("\"", "")
            .replace(", ", " ")
            .replace("root", "frr")
        + " -z %1$s/zserv.api --vty_socket %1$s -i %1$s/%2$s.pid".formatted(folder, daemon);
  }
}
