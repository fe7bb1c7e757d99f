package io.herald.lab;

import io.herald.bootstrap.keys.KeyGenerator;
import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import io.herald.lab.node.Node;
import io.herald.lab.router.Frr;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Starts the built speaker on a node in the same way as the DaemonSet's container. */
final class Speakers {
  /** The namespace of Herald's objects in {@code manifests/base}. */
  static final String NAMESPACE = "herald-system";

  private static final int MANAGEMENT_PORT = 8558;
  private static final String POD_SELECTOR = "HERALD_DISCOVERY_POD_LABEL_SELECTOR";

  /**
   * This runs in the mount namespace that {@code ip netns exec} creates, so /run is replaced only
   * there.
   */
  private static final String WITH_SERVICE_ACCOUNT =
      """
      account=$1; shift
      cd "$account"/..; lab=$PWD
      mount -t tmpfs tmpfs /run
      mkdir -p "$lab" /run/secrets/kubernetes.io
      mount --no-canonicalize --bind . "$lab"
      ln -s "$account" /run/secrets/kubernetes.io/serviceaccount
      cd "$OLDPWD"
      exec "$@"
      """;

  private Speakers() {}

  /**
   * Defines the speaker of each node, not yet started.
   *
   * @param keys the folder with the speakers' key
   * @param routers a folder for the FRR of each node, which is started; empty when there is none
   * @param extra added to each speaker's environment
   */
  static Map<String, Daemon> define(
      List<Node> nodes,
      ControlPlane controlPlane,
      Path keys,
      Optional<Path> routers,
      Map<String, String> extra) {
    var contacts =
        nodes.stream()
            .map(node -> node.host().clusterAddresses().ipv4() + ":" + MANAGEMENT_PORT)
            .collect(Collectors.joining(","));
    var speakers = new LinkedHashMap<String, Daemon>();
    for (var node : nodes) {
      var environment = environment(node.host(), contacts);
      environment.put("HERALD_KUBERNETES_KUBECONFIG", controlPlane.speakersKubeconfig().toString());
      environment.put("HERALD_CLUSTER_STATE_FOLDER", node.memory().toString());
      environment.put("HERALD_ENCRYPTION_FOLDER", keys.toString());
      node.setSpeakerToken(() -> SpeakerToken.of(keys));
      routers
          .map(folder -> folder.resolve(node.name()))
          .ifPresent(
              folder -> {
                Frr.ofNode(folder)
                    .forEach((name, command) -> node.daemon(name, command, Map.of()).start());
                environment.put("HERALD_BGP_FRR_SOCKETS", folder.toString());
                environment.put("HERALD_BGP_EXCLUSIVE", "true");
              });
      if (!Boolean.parseBoolean(extra.get("HERALD_NODE_RULES_ENABLED"))) {
        // The lab tests and measures the takeover itself. Without the node rules, each one would
        // first wait for 5 s.
        environment.put("HERALD_LIVENESS_TAKEOVER_DELAY", "0s");
      }
      environment.putAll(extra);
      var command = command();
      if ("kubernetes".equals(environment.get("HERALD_DISCOVERY_METHOD"))) {
        environment.putAll(controlPlane.podEnvironment());
        environment.put(
            POD_SELECTOR, new DaemonSetPods().environment(node.host()).get(POD_SELECTOR));
        command = asPod(command, controlPlane.serviceAccount());
      }
      speakers.put(node.name(), node.daemon("speaker", command, environment));
    }
    return speakers;
  }

  /**
   * The command line of an additional speaker that has no peers and no API server.
   *
   * @param extra additional environment variables
   */
  static List<String> alone(Host host, Map<String, String> extra) {
    var environment = environment(host, host.clusterAddresses().ipv4() + ":" + MANAGEMENT_PORT);
    environment.put("HERALD_KUBERNETES_ENABLED", "false");
    environment.putAll(extra);
    var line = new ArrayList<String>();
    line.add("env");
    environment.forEach((name, value) -> line.add(name + "=" + value));
    line.addAll(command());
    return line;
  }

  /** Creates a key for the speakers in a folder, as a user who runs them without a Secret would. */
  static Path makeKeys(Path folder) {
    try {
      Files.createDirectories(folder);
      for (var file : KeyGenerator.generate(Instant.now()).entrySet()) {
        Files.write(folder.resolve(file.getKey()), file.getValue());
      }
      return folder;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make a key for the speakers", e);
    }
  }

  /** Stores the key in the Secret that the DaemonSet names, where the commands look for it. */
  static void publishKeys(ApiServer api, Path folder) {
    var secret = Json.object().put("apiVersion", "v1").put("kind", "Secret");
    secret.putObject("metadata").put("name", "herald-speakers").put("namespace", NAMESPACE);
    var data = secret.putObject("data");
    try (var files = Files.list(folder)) {
      for (var file : files.filter(Files::isRegularFile).toList()) {
        data.put(
            file.getFileName().toString(),
            Base64.getEncoder().encodeToString(Files.readAllBytes(file)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the speakers' key", e);
    }
    api.apply(secret);
  }

  private static Map<String, String> environment(Host host, String contacts) {
    var environment = new HashMap<>(new DaemonSetPods().fields(host));
    environment.put("HERALD_DISCOVERY_METHOD", "list");
    environment.put("HERALD_DISCOVERY_CONTACT_POINTS", contacts);
    return environment;
  }

  private static List<String> command() {
    var command = new ArrayList<String>();
    if (Files.exists(Checkout.file("commands/target/herald.jar"))) {
      command.add(Checkout.file("bin/herald").toString());
    } else {
      // The program is not packaged, for example when a test runs from an IDE.
      command.addAll(
          List.of(
              System.getProperty("java.home") + "/bin/java",
              "-XX:+UseSerialGC",
              "-XX:TieredStopAtLevel=1",
              "-Xmx192m",
              "-cp",
              System.getProperty("java.class.path"),
              "io.herald.commands.Main"));
    }
    command.add("speaker");
    return command;
  }

  /** Gives a speaker the service account that it needs to ask the API server about pods. */
  private static List<String> asPod(List<String> command, Path account) {
    var line =
        new ArrayList<>(List.of("sh", "-euc", WITH_SERVICE_ACCOUNT, "sh", account.toString()));
    line.addAll(command);
    return line;
  }
}
