package io.herald.cluster.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.herald.cluster.Programs;
import io.herald.cluster.ProxyMode;
import io.herald.cluster.RealCluster;
import io.herald.cluster.Templates;
import io.herald.lab.Checkout;
import io.herald.lab.DaemonSetPods;
import io.herald.lab.HostNames;
import io.herald.lab.image.UnpackedImage;
import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import io.herald.lab.network.PodAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node with its own kernel, which has IPVS: a user-mode Linux guest that replaces a host on the
 * LAN. It stops when that host powers off or the cluster stops. See {@code rig/real-cluster/ipvs}.
 */
final class Guest {
  private static final int SHELL_PORT = 23;
  private static final int SHELL_LIMIT_MILLIS = 20_000;

  private final RealCluster cluster;
  private final int number;
  private final Host host;
  private final Path disk;
  private final Path logs;
  private final Daemon kernel;

  /** Connects the node with this number, counted from 1, to the LAN. */
  Guest(RealCluster cluster, int number) {
    this.cluster = cluster;
    this.number = number;
    host = cluster.lan().plug(HostNames.node(number), cluster.addresses().node(number));
    disk = cluster.disk().resolve(name());
    logs = cluster.folder().resolve("logs").resolve(name());
    var boot = List.of(Checkout.file("rig/real-cluster/ipvs/boot").toString(), disk.toString());
    kernel = new Daemon(name(), host::namespace, boot, Map.of(), logs.resolve("console.log"));
  }

  /** The folder with user-mode Linux, if it was fetched. */
  static Optional<Path> installed() {
    return Programs.installedBy("rig/real-cluster/ipvs/install");
  }

  String name() {
    return host.name();
  }

  Host host() {
    return host;
  }

  /** Returns the addresses of the guest's only web pod, which responds with the node's name. */
  PodAddresses webPod() {
    return AddressPlan.pod(number, 1);
  }

  /**
   * Writes the guest's disk and starts its kernel.
   *
   * @param all the cluster's nodes
   * @param account the files of the speaker's service account, by their names
   */
  void boot(List<Guest> all, UnpackedImage image, Map<String, String> account) throws IOException {
    writeSettings(image);
    writeNetwork(all);
    writeSpeaker(image, account);
    var proxy = Map.of("NODE", name(), "PROXY", ProxyMode.ipvs.name());
    write("kube-proxy.yaml", Templates.read("kube-proxy.yaml", proxy));
    write("kube-proxy.conf", cluster.controlPlane().proxyKubeconfig());
    // The kernel's command line could not name a checkout with a space in its path.
    Files.copy(Checkout.file("rig/real-cluster/ipvs/init"), disk.resolve("init"));
    kernel.start();
  }

  private void writeSettings(UnpackedImage image) {
    Map<String, Object> settings =
        Map.of(
            "NAME", name(),
            "NUMBER", number,
            "MAC", host.addresses().mac(),
            "KERNEL", installed().orElseThrow(),
            "PROGRAMS", Programs.installed().orElseThrow(),
            "IMAGE", image.root(),
            "WORKING_DIR", image.workingDirectory(),
            "LOGS", logs,
            "SHELL_PORT", SHELL_PORT);
    write(
        "settings",
        settings.entrySet().stream()
            .map(entry -> entry.getKey() + "=" + quoted(entry.getValue().toString()))
            .collect(joining("\n")));
  }

  private static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  /** Writes the commands for {@code ip -batch}, on the node and in its web pod. */
  private void writeNetwork(List<Guest> all) {
    var own = host.addresses();
    var gateway = AddressPlan.pod(number, 0);
    var node =
        new ArrayList<>(
            List.of(
                "link set lo up",
                "link set eth0 up",
                "address add " + own.ipv4() + "/" + own.prefix4() + " brd + dev eth0",
                "address add " + own.ipv6() + "/" + own.prefix6() + " dev eth0",
                "route add default via " + cluster.lan().router().ipv4(),
                "route add default via " + cluster.lan().router().ipv6(),
                "link add veth-web up type veth peer name eth0 netns web",
                "address add " + gateway.ipv4() + "/24 dev veth-web",
                "address add " + gateway.ipv6() + "/64 dev veth-web"));
    for (var other : all) {
      if (other.number != number) {
        var pods = AddressPlan.podNetwork(other.number);
        node.add("route add " + pods.ipv4() + " via " + other.host.addresses().ipv4());
        node.add("route add " + pods.ipv6() + " via " + other.host.addresses().ipv6());
      }
    }
    write("node.ip", String.join("\n", node));
    write(
        "pod.ip",
        String.join(
            "\n",
            "link set eth0 up",
            "address add " + webPod().ipv4() + "/24 dev eth0",
            "address add " + webPod().ipv6() + "/64 dev eth0 nodad",
            "route add default via " + gateway.ipv4(),
            "route add default via " + gateway.ipv6()));
  }

  private void writeSpeaker(UnpackedImage image, Map<String, String> account) {
    var variables = new ArrayList<>(image.environment());
    variables.addAll(List.of("KUBERNETES_SERVICE_HOST=10.96.0.1", "KUBERNETES_SERVICE_PORT=443"));
    new DaemonSetPods()
        .environment(host)
        .forEach((name, value) -> variables.add(name + "=" + value));
    write("speaker.environment", String.join("\n", variables));
    write("speaker.command", String.join("\n", image.command()));
    account.forEach((file, text) -> write("serviceaccount/" + file, text));
  }

  private void write(String file, String text) {
    Templates.write(disk.resolve(file), text);
  }

  /**
   * Runs a shell command in the guest, and returns its output. The output is empty while the guest
   * does not answer.
   *
   * @throws LabException if the guest's kernel has exited
   */
  String run(String command) {
    if (!kernel.alive()) {
      throw new LabException("the kernel of " + name() + " has ended; see its console.log");
    }
    return cluster.clientHost().namespace().call(() -> askShell(command));
  }

  private String askShell(String command) {
    var shell = new InetSocketAddress(Addresses.parse(host.addresses().ipv4()), SHELL_PORT);
    try (var socket = new Socket()) {
      socket.connect(shell, SHELL_LIMIT_MILLIS);
      socket.setSoTimeout(SHELL_LIMIT_MILLIS);
      socket.getOutputStream().write((command + "; exit\n").getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    } catch (IOException e) {
      return "";
    }
  }

  @Override
  public String toString() {
    return name();
  }
}
