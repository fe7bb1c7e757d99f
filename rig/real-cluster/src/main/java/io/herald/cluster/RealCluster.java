package io.herald.cluster;

import io.herald.lab.Answerers;
import io.herald.lab.HostNames;
import io.herald.lab.KeptLogs;
import io.herald.lab.Kubectl;
import io.herald.lab.Lab;
import io.herald.lab.Opened;
import io.herald.lab.SpeakerToken;
import io.herald.lab.fault.NodeSoftware;
import io.herald.lab.fault.Rig;
import io.herald.lab.fault.RigObserver;
import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.Host;
import io.herald.lab.network.HostAddresses;
import io.herald.lab.network.LabDirectory;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Lan;
import io.herald.lab.network.Lan.Multicast;
import io.herald.lab.network.Namespaces;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.node.Node;
import io.herald.lab.node.RealisticNetwork;
import io.herald.lab.probe.Client;
import io.herald.lab.probe.Observer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * A running Kubernetes of several nodes, and a client on their LAN. Thread-safe.
 *
 * <pre>{@code
 * try (var cluster = RealCluster.start(ClusterOptions.usual().withImages(List.of(image)))) {
 *   cluster.kubectl("apply", "-k", "target/manifests/base").orThrow("installing Herald");
 *   …
 *   cluster.powerOff(cluster.node("k8s-node"));
 * }
 * }</pre>
 */
public final class RealCluster implements Rig, AutoCloseable {
  private static final Duration START_LIMIT = Duration.ofMinutes(3);

  private final Opened opened;
  private final AddressPlan plan = AddressPlan.of("192.168.0.0/16", "fd00:192:168:1::/64");
  private final LabDirectory directory;
  private final Lan lan;
  private final List<Node> nodes;
  private final Map<Node, ProcessHandle> speakers = new ConcurrentHashMap<>();
  private final List<Machine> machines = new ArrayList<>();
  private final Set<Path> images = new CopyOnWriteArraySet<>();
  private final Credentials credentials = new Credentials();
  private final ControlPlane controlPlane;
  private final Kubectl kubectl;
  private final WriteFaults writes;
  private final Client client;
  private final Network network;
  private final Optional<Cilium> cilium;
  private boolean closed;

  private RealCluster(ClusterOptions options, Opened opened) {
    this.opened = opened;
    network = options.network();
    var programs = Programs.folder(options.kubernetes());
    directory = opened.add(LabDirectory.create());
    var namespaces = opened.add(new Namespaces(directory.prefix()));
    var logs = directory.path().resolve("logs");
    lan =
        Lan.create(
            namespaces,
            Multicast.STRICT,
            plan.router(),
            HostNames.all(options.nodes(), true, plan));
    if (options.clusterNetwork()) {
      lan.addClusterNetwork(HostNames.onClusterNetwork(options.nodes(), true));
    }
    if (network.hasKubeProxy()
        && !options.proxy().isPossible(lan.host(HostNames.API).namespace())) {
      throw new LabException("this machine's kernel cannot do " + options.proxy());
    }

    nodes = nodes(options.nodes(), logs);
    if (network.hasCilium()) {
      // Cilium would translate the frames for a dead node, which a network card would discard.
      lan.stopFlooding(nodes.stream().map(Node::host).toList());
      RealisticNetwork.installWithoutVxlan(nodes, plan.floating());
    } else {
      RealisticNetwork.install(nodes, plan.floating());
    }
    images.add(programs.resolve("box.tar"));
    images.add(programs.resolve("nginx.tar"));
    images.addAll(options.images());
    for (var node : nodes) {
      machines.add(
          new Machine(
              node, directory.disk().resolve(node.name()), programs, network, options.proxy()));
    }
    var api = lan.host(HostNames.API);
    var keys = directory.path().resolve("kubernetes");
    controlPlane =
        opened.add(
            options.controlPlaneNodes() > 0
                ? ControlPlane.onNodes(
                    api, keys, machines.subList(0, options.controlPlaneNodes()), credentials)
                : ControlPlane.onHost(
                    api, keys, directory.disk().resolve("etcd"), logs, programs, credentials));
    kubectl = new Kubectl(programs.resolve("kubectl").toString(), controlPlane.kubeconfig());
    cilium =
        network.hasCilium()
            ? Optional.of(
                new Cilium(
                    network, api, directory.disk().resolve("cilium"), logs, kubectl, machines))
            : Optional.empty();
    for (var machine : machines) {
      var apiServer = controlPlane.urlFor(machine.host());
      machine.install(credentials, apiServer);
      cilium.ifPresent(plugin -> plugin.install(machine, credentials, apiServer));
      images.forEach(machine::load);
      machine.start();
    }
    writes = opened.add(new WriteFaults(api, kubectl));
    var observer = plan.observer();
    client =
        opened.add(
            Client.start(
                lan.host(HostNames.CLIENT),
                new Observer(observer.mac(), observer.ipv4(), observer.ipv6()),
                logs));
    awaitReady();
  }

  /**
   * Starts a cluster, and waits until every node is ready. Leftovers of dead clusters are removed
   * first.
   *
   * @throws LabException if the start fails, after everything has been torn down
   */
  public static RealCluster start(ClusterOptions options) {
    if (!"root".equals(System.getProperty("user.name"))) {
      throw new LabException("the cluster makes network namespaces: run it as root");
    }
    LabDirectory.sweep();
    var opened = new Opened();
    try {
      var cluster = new RealCluster(options, opened);
      RigObserver.startAll(cluster).forEach(opened::add);
      return cluster;
    } catch (RuntimeException e) {
      opened.closeAfter(e);
      throw e;
    }
  }

  private List<Node> nodes(int number, Path logs) {
    var all = new ArrayList<Node>();
    for (int i = 1; i <= number; i++) {
      all.add(new Node(lan.host(HostNames.node(i)), i, logs));
    }
    all.forEach(node -> node.setSpeakerToken(() -> speakerToken(node)));
    all.parallelStream()
        .forEach(network.hasCilium() ? Node::bootWithoutPodNetwork : node -> node.boot(all));
    // These routes carry traffic between pods and the API server, in both directions.
    all.forEach(node -> routePods(lan.host(HostNames.API), node));
    return List.copyOf(all);
  }

  /** Reads the key that a node's speaker has cached in its state directory. */
  private String speakerToken(Node node) {
    return Optional.ofNullable(
            speakers.compute(
                node,
                (same, known) ->
                    known != null && known.isAlive() ? known : speakerProcess(node).orElse(null)))
        .map(speaker -> SpeakerToken.of(Path.of("/proc/" + speaker.pid(), "root/run/herald/keys")))
        .orElse("");
  }

  private static void routePods(Host from, Node to) {
    var pods = AddressPlan.podNetwork(to.number());
    var addresses = to.host().clusterAddresses();
    from.namespace()
        .ip(
            "route replace " + pods.ipv4() + " via " + addresses.ipv4(),
            "route replace " + pods.ipv6() + " via " + addresses.ipv6());
  }

  /**
   * Reinstalls a powered-off node that has no control plane, with another address and an empty
   * disk.
   */
  public void readdress(Node node, HostAddresses addresses) {
    node.host().readdress(addresses);
    machine(node).forget();
    images.forEach(machine(node)::load);
    machine(node).install(credentials, controlPlane.urlFor(node.host()));
    routePods(lan.host(HostNames.API), node);
    if (!network.hasCilium()) {
      nodes.stream()
          .filter(other -> other != node && other.host().powered())
          .forEach(other -> routePods(other.host(), node));
    }
  }

  private void awaitReady() {
    Lab.poll(
        "the API server",
        START_LIMIT,
        () -> Optional.of(kubectl("get", "--raw", "/readyz")).filter(ProgramResult::succeeded));
    controlPlane.start();
    cilium.ifPresent(
        plugin -> plugin.start(credentials, controlPlane.urlFor(lan.host(HostNames.API))));
    // kube-proxy has its own user, which kubeadm also binds to this role.
    kubectl(
            "create",
            "clusterrolebinding",
            "kube-proxy",
            "--clusterrole=system:node-proxier",
            "--user=system:kube-proxy")
        .orThrow("letting kube-proxy read");
    Lab.poll(
        "the nodes to register",
        START_LIMIT,
        () ->
            Optional.of(kubectl("get", "nodes", "-o", "name"))
                .filter(names -> names.output().lines().count() == nodes.size()));
    // The address of this Service is in the environment of every pod that starts later.
    Lab.poll(
        "the API server's Service",
        START_LIMIT,
        () ->
            Optional.of(kubectl("get", "service", "kubernetes")).filter(ProgramResult::succeeded));
    cilium.ifPresent(plugin -> nodes.forEach(plugin::awaitHealthy));
    if (!nodes.isEmpty()) {
      kubectl("wait", "node", "--all", "--for=condition=Ready", "--timeout=120s")
          .orThrow("waiting for the nodes");
    }
    machines.forEach(Machine::awaitImages);
  }

  /** Returns the cluster's short name, which {@code bin/cluster --lab} takes. */
  public String id() {
    return directory.id();
  }

  /** Returns the folder with the cluster's logs and control socket. */
  public Path folder() {
    return directory.path();
  }

  /** A folder for large files, which is removed with the cluster. */
  public Path disk() {
    return directory.disk();
  }

  public AddressPlan addresses() {
    return plan;
  }

  /** Returns the LAN, for adding hosts or creating partitions. */
  @Override
  public Lan lan() {
    return lan;
  }

  /** All nodes, in order. */
  @Override
  public List<Node> nodes() {
    return nodes;
  }

  /**
   * Returns the node with this name.
   *
   * @throws LabException if there is none
   */
  @Override
  public Node node(String name) {
    return nodes.stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new LabException("no node " + name + "; there are " + nodes));
  }

  /** Returns the software that runs on a node. */
  public Machine machine(Node node) {
    return machines.get(node.number() - 1);
  }

  @Override
  public NodeSoftware software(Node node) {
    return machine(node);
  }

  @Override
  public Optional<ProcessHandle> speakerProcess(Node node) {
    return machine(node).findSpeaker();
  }

  public Network network() {
    return network;
  }

  /**
   * Returns the cluster's Cilium.
   *
   * @throws LabException if it has another network
   */
  public Cilium cilium() {
    return cilium.orElseThrow(() -> new LabException("this cluster has no Cilium: see --network"));
  }

  /** Returns the faults that make the API server delay or reject writes. */
  public WriteFaults writes() {
    return writes;
  }

  /** The client and its stopwatch. */
  public Client client() {
    return client;
  }

  public Host clientHost() {
    return lan.host(HostNames.CLIENT);
  }

  /** Which node answers for an address, as the client sees it. */
  public Answerers answerers() {
    return new Answerers(client, nodes);
  }

  public ControlPlane controlPlane() {
    return controlPlane;
  }

  /** Loads an image on every node, as {@code kind load image-archive} does. */
  public void load(Path archive) {
    images.add(archive);
    nodes.forEach(node -> machine(node).load(archive));
    nodes.forEach(node -> machine(node).awaitImages());
  }

  /** Applies Herald's manifests, with permission to mark the pods of dead nodes not ready. */
  public void installHerald() {
    installHerald("base");
  }

  /** Installs Herald from another folder of {@code manifests}, such as an overlay. */
  public void installHerald(String folder) {
    kubectl("apply", "-k", "manifests/" + folder).orThrow("installing " + folder);
    if (!folder.equals("base") && !network().hasKubeProxy()) {
      var patch = "--patch-file=manifests/components/ebpf/speaker.yaml";
      kubectl("-n", "herald-system", "patch", "daemonset/speaker", "--type=json", patch)
          .orThrow("allowing the eBPF program");
    }
    skipUpdateTrials();
  }

  /** Allows virtual MAC addresses in the pool {@code lan}, and restarts all speakers at once. */
  public void allowVirtualMacs() {
    for (var command :
        List.of(
            "set env daemonset/speaker HERALD_VIRTUAL_MACS_POOLS=lan",
            "delete pods -l app.kubernetes.io/name=herald --timeout=300s",
            "rollout status daemonset/speaker --timeout=300s")) {
      kubectl(("-n herald-system " + command).split(" ")).orThrow("kubectl " + command);
    }
  }

  /** Makes new speakers ready without their trial, which adds 40 s to an update for each node. */
  public void skipUpdateTrials() {
    var settings =
        """
        {"apiVersion": "v1", "kind": "ConfigMap",
         "metadata": {"name": "herald-settings", "namespace": "herald-system"},
         "data": {"HERALD_CLUSTER_UPDATE_TRIAL": "0s"}}
        """;
    kubectlWithInput(settings, "apply", "-f", "-").orThrow("turning the update trial off");
  }

  /** Runs kubectl as an administrator, in the checkout's folder. */
  public ProgramResult kubectl(String... arguments) {
    return kubectl.run("", arguments);
  }

  /** Runs kubectl as an administrator, with text on its standard input. */
  public ProgramResult kubectlWithInput(String input, String... arguments) {
    return kubectl.run(input, arguments);
  }

  /** Saves the logs of the programs and of Herald's pods. */
  public void keepLogs(Path target) throws IOException {
    KeptLogs.copy(folder(), target);
    for (var node : nodes()) {
      KeptLogs.copyFolder(machine(node).disk().resolve("log"), target.resolve(node.name()));
    }
    var commands = new ArrayList<String>();
    commands.add("get all,nodes,ipaddresspools -A -o wide");
    commands.add("get events -A --sort-by=.lastTimestamp");
    commands.add("-n herald-system logs -l app.kubernetes.io/name=herald --prefix --tail=-1");
    for (var command : commands) {
      var output = kubectl(command.split(" ")).output();
      Files.writeString(target.resolve(command.replaceAll("\\W+", "-") + ".txt"), output);
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      opened.close();
    }
  }
}
