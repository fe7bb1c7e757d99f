package io.herald.cluster;

import io.herald.lab.Lab;
import io.herald.lab.fault.NodeSoftware;
import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.ControlGroups;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabDirectory;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The Kubernetes parts of a node: its disk, containerd, the kubelet, and kube-proxy or Cilium's
 * agent. The programs run under one process with its own namespaces, so that nothing survives a
 * power failure. See the resource {@code machine}. Thread-safe.
 */
public final class Machine implements NodeSoftware {

  private static final Duration IMPORT_LIMIT = Duration.ofMinutes(2);

  /** Matches the command line of a speaker on a JVM, and that of a native one. */
  private static final Pattern SPEAKER = Pattern.compile("herald\\.jar|/app/herald ");

  private final Node node;
  private final Path disk;
  private final Path programs;
  private final Network network;
  private ProxyMode proxy;
  private final Daemon machine;
  private final Set<String> killedContainers = ConcurrentHashMap.newKeySet();
  private final List<String> installed = new CopyOnWriteArrayList<>(List.of(CONTAINERD, KUBELET));

  /**
   * @param disk the folder that is the node's /var
   */
  Machine(Node node, Path disk, Path programs, Network network, ProxyMode proxy) {
    this.node = node;
    this.disk = disk;
    this.programs = programs;
    this.network = network;
    this.proxy = proxy;
    if (network.hasKubeProxy()) {
      installed.add(KUBE_PROXY);
    }
    var command =
        new ArrayList<>(
            List.of(
                // The machine's control groups are not mounted inside "ip netns exec".
                "nsenter",
                "--mount=/proc/" + ProcessHandle.current().pid() + "/ns/mnt",
                // Every boot runs this command, so it reads the clock's offset from a file.
                "sh",
                "-c",
                "exec unshare --time --boottime=-$(cat \"$0\") \"$@\"",
                bootFile().toString(),
                "--mount",
                "--pid",
                "--uts",
                "--ipc",
                "--fork",
                "--kill-child"));
    if (network.hasCilium()) {
      command.add(disk.resolve("lib/cilium/bin/own-cgroup").toString());
      command.add(ControlGroups.ofNode(disk).toString());
    }
    command.addAll(
        List.of(
            "bash",
            disk.resolve("machine").toString(),
            node.name(),
            disk.toString(),
            programs.toString()));
    machine = node.daemon("machine", command, Map.of());
    recordBoot();
    node.onBoot(this::recordBoot);
    node.onBoot(() -> ControlGroups.remove(disk));
    node.onPowerOff(this::recordAllAsKilled);
  }

  /**
   * Records the host's uptime in seconds, from which the node's own uptime counts. All nodes share
   * the host's boot ID, so a speaker tells their boots apart by this offset.
   */
  private void recordBoot() {
    try {
      var uptime = Files.readString(Path.of("/proc/uptime"));
      Templates.write(bootFile(), uptime.substring(0, uptime.indexOf('.')));
    } catch (IOException e) {
      throw new LabException("cannot read the host's uptime: " + e, e);
    }
  }

  private Path bootFile() {
    return disk.resolve("booted");
  }

  /** Returns the IDs of the containers that were killed on purpose, alone or with their node. */
  public Set<String> killedContainers() {
    return Set.copyOf(killedContainers);
  }

  private void recordAllAsKilled() {
    killedContainers.addAll(ControlGroups.containers(disk));
  }

  public synchronized void useProxy(ProxyMode mode) {
    proxy = mode;
    writeProxyConfiguration();
    restart(KUBE_PROXY);
  }

  @Override
  public String proxy() {
    return network.hasKubeProxy() ? KUBE_PROXY : Cilium.AGENT;
  }

  @Override
  public void stopAll() {
    // Killing the first process ends its PID namespace, and therefore every container.
    machine.kill();
    recordAllAsKilled();
    // Cilium's programs are detached when the node's eBPF file system ends with its processes.
    if (network.hasKubeProxy()) {
      removeProxyRules();
    }
  }

  @Override
  public void startAll() {
    if (node.host().powered() && !machine.alive()) {
      node.namespace().kill();
      ControlGroups.remove(disk);
      machine.start();
    }
  }

  @Override
  public void freezeAll() {
    signal("STOP", processes());
  }

  @Override
  public void thawAll() {
    signal("CONT", processes());
  }

  @Override
  public void breakProxy() {
    signal("STOP", processesOf(KUBE_PROXY));
    removeProxyRules();
  }

  @Override
  public void stop(String program) {
    var processes = processesOf(program);
    Templates.write(stopFile(program), "");
    processes.forEach(ProcessHandle::destroyForcibly);
  }

  @Override
  public void start(String program) {
    try {
      Files.deleteIfExists(stopFile(program));
    } catch (IOException e) {
      throw new LabException("cannot start " + program + " on " + node + ": " + e, e);
    }
  }

  @Override
  public void restart(String program) {
    processesOf(program).forEach(ProcessHandle::destroyForcibly);
  }

  /** Whether the machine runs, and the program has not been {@linkplain #stop stopped}. */
  boolean shouldRun(String program) {
    return node.runs() && machine.alive() && !Files.exists(stopFile(program));
  }

  /** While this file exists, the resource {@code machine} does not restart the program. */
  private Path stopFile(String program) {
    return disk.resolve("stopped").resolve(program);
  }

  private synchronized void removeProxyRules() {
    node.namespace().run("sh", "-ec", proxy.removeRules()).orThrow("removing the rules of " + node);
  }

  /**
   * Returns all processes of the node, including pod processes, which are in other network
   * namespaces.
   */
  private Stream<ProcessHandle> processes() {
    return machine.alive()
        ? ProcessHandle.of(machine.pid()).stream().flatMap(ProcessHandle::descendants)
        : Stream.empty();
  }

  Stream<ProcessHandle> processesOf(String program) {
    if (!installed.contains(program)) {
      throw new LabException("a node has no " + program + "; it has " + installed);
    }
    return processes()
        .filter(process -> process.info().command().orElse("").endsWith("/" + program));
  }

  private void signal(String name, Stream<ProcessHandle> processes) {
    var pids = processes.map(process -> Long.toString(process.pid()));
    // The command fails for a process that has already exited, but still signals the others.
    node.namespace().run(Stream.concat(Stream.of("kill", "-" + name), pids).toArray(String[]::new));
  }

  private void writeProxyConfiguration() {
    if (!network.hasKubeProxy()) {
      return;
    }
    var values = Map.of("NODE", node.name(), "PROXY", proxy.name());
    Templates.write("kube-proxy.yaml", disk.resolve("lib/kube-proxy.yaml"), values);
  }

  /** Writes the programs' configuration and keys to the disk. */
  synchronized void install(Credentials credentials, String apiServer) {
    var addresses = node.host().clusterAddresses();
    var pods = AddressPlan.podNetwork(node.number());
    var values =
        Map.of(
            "PODS4", pods.ipv4(),
            "PODS6", pods.ipv6());
    Templates.write("machine", disk.resolve("machine"), Map.of());
    var lib = disk.resolve("lib");
    Templates.write("kubelet.yaml", lib.resolve("kubelet.yaml"), values);
    writeProxyConfiguration();
    if (!network.hasCilium()) {
      Templates.write("pods.conflist", lib.resolve("cni/pods.conflist"), values);
    }
    Templates.write(lib.resolve("node-ip"), addresses.ipv4() + "," + addresses.ipv6());
    Templates.write(lib.resolve("resolv.conf"), "");
    Templates.write(lib.resolve("ca.crt"), credentials.authorityPem());
    var user = "CN=system:node:" + node.name() + ",O=system:nodes";
    var server = credentials.issue(user, List.of(node.name(), addresses.ipv4(), addresses.ipv6()));
    Templates.write(lib.resolve("node.crt"), server.certificatePem());
    Templates.write(lib.resolve("node.key"), server.keyPem());
    Templates.write(lib.resolve("kubelet.conf"), credentials.kubeconfig(user, apiServer));
    Templates.write(
        lib.resolve("kube-proxy.conf"), credentials.kubeconfig("CN=system:kube-proxy", apiServer));
  }

  /** Adds a program that runs after the machine's next start. */
  void addProgram(String program, List<String> arguments) {
    Templates.write(disk.resolve("lib/programs").resolve(program), String.join("\n", arguments));
    installed.add(program);
  }

  Node node() {
    return node;
  }

  Host host() {
    return node.host();
  }

  /** Erases the disk of a powered-off node, except for its configuration. */
  void forget() {
    LabDirectory.deleteTree(disk.resolve("lib/kubelet"));
    LabDirectory.deleteTree(disk.resolve("lib/containerd"));
  }

  /** The folder that is the node's /var. */
  public Path disk() {
    return disk;
  }

  void start() {
    machine.start();
  }

  /** Puts an image archive on the disk. {@link #awaitImages} waits until pods can use it. */
  void load(Path archive) {
    try {
      var images = Files.createDirectories(disk.resolve("images"));
      var draft = Files.copy(archive, Files.createTempDirectory(images, "new").resolve("image"));
      Files.move(draft, images.resolve(archive.getFileName().toString()));
      Files.delete(draft.getParent());
    } catch (IOException e) {
      throw new LabException("cannot load the image " + archive + ": " + e, e);
    }
  }

  void awaitImages() {
    Lab.poll(
        "the images on " + node,
        IMPORT_LIMIT,
        () -> Optional.of(disk.resolve("images")).filter(folder -> isEmpty(folder)));
  }

  private static boolean isEmpty(Path folder) {
    try (var files = Files.list(folder)) {
      return files.findAny().isEmpty();
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Kills Herald's speaker, as the kernel does when memory runs out.
   *
   * @return the time of the kill, as {@link System#nanoTime()}
   */
  public long killSpeaker() {
    var speaker = speaker();
    ControlGroups.containerOf(speaker).ifPresent(killedContainers::add);
    speaker.destroyForcibly();
    return System.nanoTime();
  }

  /** Stops Herald's speaker with SIGSTOP, until {@link Node#resume}. */
  public void pauseSpeaker() {
    var pid = Long.toString(speaker().pid());
    node.namespace().run("kill", "-STOP", pid).orThrow("stopping the speaker on " + node);
  }

  public ProcessHandle speaker() {
    return findSpeaker().orElseThrow(() -> new LabException("no speaker runs on " + node));
  }

  Optional<ProcessHandle> findSpeaker() {
    return node.namespace().processes().stream()
        .filter(process -> SPEAKER.matcher(process.info().commandLine().orElse("")).find())
        .findFirst();
  }

  /** Finds a pod that runs on this node. Its processes have its name as their host name. */
  public RunningPod pod(String name) {
    return processes()
        .filter(process -> environment(process).contains("HOSTNAME=" + name))
        .min(Comparator.comparing(process -> process.info().startInstant().orElse(Instant.MAX)))
        .map(process -> new RunningPod(name, node, process))
        .orElseThrow(() -> new LabException("the pod " + name + " does not run on " + node));
  }

  private static List<String> environment(ProcessHandle process) {
    try {
      var file = Path.of("/proc/" + process.pid() + "/environ");
      return List.of(Files.readString(file, StandardCharsets.ISO_8859_1).split("\0"));
    } catch (IOException e) {
      // The process has exited.
      return List.of();
    }
  }

  /** Returns the node's root folder as this process reaches it, if the machine runs. */
  public Optional<Path> root() {
    return firstProcess().map(Machine::rootOf);
  }

  private static Path rootOf(ProcessHandle process) {
    return Path.of("/proc/" + process.pid() + "/root");
  }

  private Optional<ProcessHandle> firstProcess() {
    return machine.process().stream().flatMap(ProcessHandle::children).findFirst();
  }

  /** Returns the command line that runs a program on the node, in all of its namespaces. */
  public List<String> inside(List<String> command) {
    var first = firstProcess().orElseThrow(() -> new LabException(node + " is not running"));
    var line = new ArrayList<String>();
    if (network.hasCilium()) {
      // Cilium translates cluster IPs only for the processes in the node's control group.
      var members =
          rootOf(ProcessHandle.current())
              + ControlGroups.ofNode(disk).toString()
              + "/system/cgroup.procs";
      line.addAll(List.of("sh", "-c", "echo 0 >\"$0\" && exec \"$@\"", members));
    }
    line.addAll(List.of("nsenter", "--target=" + first.pid(), "--mount", "--pid", "--uts"));
    line.addAll(
        List.of(
            "--net",
            "--ipc",
            "--time",
            "env",
            "PATH=" + programs + ":/usr/sbin:/usr/bin:/sbin:/bin"));
    line.addAll(command);
    return line;
  }
}
