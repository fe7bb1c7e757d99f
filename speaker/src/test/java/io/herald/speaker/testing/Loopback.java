package io.herald.speaker.testing;

import io.herald.model.testing.FreePorts;
import io.herald.speaker.settings.Settings;
import io.herald.speaker.settings.SettingsLoader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A few nodes on this machine's loopback network: node 1 is 127.0.0.1 and so on, all with the same
 * two ports, as in a real cluster. Timeouts are shorter than in production.
 */
public final class Loopback {
  private static final String QUICK =
      """
      herald.cluster {
        stable-margin = 300ms
        missing-node-grace = 3s
        # With these heartbeats it comes to 1.2 s; 1s would be 200 ms, less than a busy machine pauses.
        unreachable-after = 2s
        remove-after = 1s
        remove-silent-after = 1s
        merge-after = 500ms
        outsider-check-interval = 1h
      }
      akka.remote.artery.advanced.test-mode = on
      akka.cluster.gossip-interval = 200ms
      akka.cluster.leader-actions-interval = 200ms
      akka.cluster.unreachable-nodes-reaper-interval = 200ms
      akka.cluster.failure-detector.heartbeat-interval = 200ms
      akka.cluster.seed-node-timeout = 1s
      akka.management.cluster.bootstrap.contact-point.probe-interval = 500ms
      akka.coordinated-shutdown.run-by-actor-system-terminate = off
      """;

  private final int meshPort = FreePorts.next();
  private final int managementPort = FreePorts.next();

  /** Address of node {@code number}, from 1. */
  public static String host(int number) {
    return "127.0.0." + number;
  }

  /** The port that speakers use to reach each other, on every node. */
  public int meshPort() {
    return meshPort;
  }

  public int managementPort() {
    return managementPort;
  }

  /** Settings of node {@code number} when the nodes {@code listed} are known. */
  public Settings settings(int number, int... listed) {
    return settings(Map.of(), number, listed);
  }

  /** Returns the node's settings with additional variables. */
  public Settings settings(Map<String, String> more, int number, int... listed) {
    return settings(more, "", number, listed);
  }

  /** Returns the node's settings with additional lines in the configuration file. */
  public Settings settings(String hocon, int number, int... listed) {
    return settings(Map.of(), hocon, number, listed);
  }

  private Settings settings(Map<String, String> more, String hocon, int number, int... listed) {
    var environment = new HashMap<String, String>();
    environment.put("HERALD_NODE_NAME", "node-" + number);
    environment.put("HERALD_NETWORK_HOST", host(number));
    environment.put("HERALD_NETWORK_MESH_PORT", "" + meshPort);
    environment.put("HERALD_NETWORK_MANAGEMENT_PORT", "" + managementPort);
    environment.put("HERALD_DISCOVERY_METHOD", "list");
    environment.put(
        "HERALD_DISCOVERY_CONTACT_POINTS",
        Arrays.stream(listed).mapToObj(Loopback::host).collect(Collectors.joining(",")));
    environment.put("HERALD_KUBERNETES_ENABLED", "false");
    environment.put("HERALD_LAB_WIRE_ENABLED", "false");
    environment.putAll(more);
    return new SettingsLoader(environment, Map.of(), Optional.of(quick(hocon))).load();
  }

  private static Path quick(String more) {
    try {
      var file = Files.createTempFile("herald", ".conf");
      file.toFile().deleteOnExit();
      return Files.writeString(file, QUICK + more);
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
