package io.herald.lab.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.Lab;
import io.herald.lab.network.Daemon;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Gives every node a DHCP lease of its own, with BusyBox's client. */
final class NodeLeases {
  private static final String HOOK =
      """
      #!/bin/sh
      case $1 in
        bound | renew) ip addr replace "$ip/24" dev eth0; echo "-r $ip" >"$LAST"; echo "lease: $ip" ;;
        nak) echo "lease: refused" ;;
      esac
      """;

  /** Like other clients, it asks for its last address after a reboot. The hook saves the option. */
  private static final String CLIENT = "exec busybox udhcpc \"$@\" $(cat \"$LAST\" 2>/dev/null)";

  private final Map<Node, Daemon> clients = new LinkedHashMap<>();

  NodeLeases(Lab lab) throws IOException {
    var hook = Files.writeString(lab.folder().resolve("udhcpc-hook"), HOOK);
    Files.setPosixFilePermissions(hook, PosixFilePermissions.fromString("rwx------"));
    for (var node : lab.nodes()) {
      var command =
          new ArrayList<>(
              List.of(
                  "sh",
                  "-c",
                  CLIENT,
                  "udhcpc",
                  "-f",
                  "-A",
                  "3",
                  "-i",
                  "eth0",
                  "-s",
                  hook.toString(),
                  "-x",
                  "hostname:" + node));
      if (node.number() == 2) {
        // Servers match a lease without a client identifier by its MAC address alone.
        command.add("-C");
      }
      var last = lab.folder().resolve("udhcpc-" + node).toString();
      clients.put(node, node.daemon("udhcpc", command, Map.of("LAST", last)));
      clients.get(node).start();
      await().atMost(Cluster.WAIT_TIMEOUT).until(() -> !results(node).isEmpty());
    }
  }

  String address(Node node) {
    return results(node).get(0);
  }

  /** Has every node renew, and asserts that none was ever refused or given another address. */
  void assertUndisturbed() {
    clients.forEach(
        (node, client) -> {
          int before = results(node).size();
          if (client.alive()) {
            node.namespace().run("kill", "-USR1", Long.toString(client.pid())).orThrow("kill");
          } else {
            client.start();
          }
          await().atMost(Cluster.WAIT_TIMEOUT).until(() -> results(node).size() > before);
          assertThat(results(node)).as("the leases of %s", node).containsOnly(address(node));
        });
  }

  private List<String> results(Node node) {
    return Cluster.read(clients.get(node).log())
        .lines()
        .filter(line -> line.startsWith("lease: "))
        .map(line -> line.substring("lease: ".length()))
        .toList();
  }
}
