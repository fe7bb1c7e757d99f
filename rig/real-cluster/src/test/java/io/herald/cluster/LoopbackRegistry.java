package io.herald.cluster;

import io.herald.lab.Checkout;
import io.herald.lab.Opened;
import io.herald.lab.apiserver.faults.Gate;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.apiserver.net.Relay;
import io.herald.model.testing.FreePorts;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Debian's image registry on the loopback interface, with plain HTTP. */
final class LoopbackRegistry implements AutoCloseable {
  static final Path PROGRAM = Path.of("/usr/bin/docker-registry");

  private final int port = FreePorts.next();
  private final Opened relays = new Opened();
  private final Process process;

  /** Starts the registry with its data in an empty folder. */
  LoopbackRegistry(Path folder) throws IOException {
    var configuration =
        """
        version: 0.1
        storage: {filesystem: {rootdirectory: "%s"}}
        http: {addr: "%s"}
        """
            .formatted(folder.resolve("data"), host());
    var file = Files.writeString(folder.resolve("config.yml"), configuration);
    process =
        TestProcess.of(PROGRAM.toString(), "serve", file.toString()).start(folder.resolve("log"));
    TestCluster.poll("the registry", () -> Optional.of(this).filter(LoopbackRegistry::listens));
  }

  String host() {
    return "127.0.0.1:" + port;
  }

  /** Makes the registry reachable under the same name on each node's loopback interface. */
  void serve(RealCluster cluster) throws IOException {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    var border = UnixDomainSocketAddress.of(cluster.folder().resolve("registry.sock"));
    relays.add(Relay.start(border, address, new Gate()));
    for (var node : cluster.nodes()) {
      Runnable listen =
          () -> relays.add(node.namespace().call(() -> Relay.start(address, border, new Gate())));
      listen.run();
      // A node gets a new network namespace when it boots.
      node.onBoot(listen);
    }
  }

  /** Rewrites the manual's commands, so that they use this registry and its release. */
  String adapt(String commands) {
    return commands
        .replaceAll("(charts/herald --version) \\S+", "$1 1.2.3")
        .replace("oci://registry.example", "--plain-http oci://registry.example")
        .replace("registry.example", host());
  }

  /**
   * Runs the release workflow's own command for version 1.2.3, with the images that are built. It
   * writes the files to {@code target/release}.
   */
  void release(Terminal terminal) throws IOException {
    var workflow = Json.read(Files.readString(Checkout.file(".github/workflows/release.yml")));
    var command =
        workflow.findValuesAsText("run").stream()
            .filter(line -> line.startsWith("bin/release"))
            .findFirst()
            .orElseThrow();
    terminal.succeed(
        "GITHUB_REF_NAME=v1.2.3 REGISTRY=%s/team; %s --built --insecure"
            .formatted(host(), command));
  }

  private boolean listens() {
    try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    process.destroyForcibly();
    relays.close();
  }
}
