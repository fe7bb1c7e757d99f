package io.herald.lab;

import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.control.Controllers;
import io.herald.lab.fault.NodeSoftware;
import io.herald.lab.fault.Rig;
import io.herald.lab.fault.RigObserver;
import io.herald.lab.kubeproxy.KubeProxy;
import io.herald.lab.network.AddressPlan;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabDirectory;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Lan;
import io.herald.lab.network.Namespaces;
import io.herald.lab.network.Patience;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.node.Node;
import io.herald.lab.node.RealisticNetwork;
import io.herald.lab.probe.Client;
import io.herald.lab.probe.Observer;
import io.herald.lab.router.BgpRouter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A running lab. Thread-safe.
 *
 * <pre>{@code
 * try (var lab = Lab.start(LabOptions.defaults().withNodes(3))) {
 *   lab.kubectl("apply", "-f", "manifests/samples/article/nginx-service.yaml");
 *   var address = lab.awaitAddress("default", "nginx", Duration.ofSeconds(10));
 *   var probe = lab.client().start(ProbeSpec.tcp(address, 8080));
 *   lab.powerOff(lab.announcer(address));
 *   …
 *   System.out.println(probe.stop().longestGapMillis());
 * }
 * }</pre>
 */
public final class Lab implements Rig, AutoCloseable {
  private static final long SHORTEST_PAUSE = Duration.ofMillis(5).toNanos();
  private static final long LONGEST_PAUSE = Duration.ofMillis(200).toNanos();

  private final Opened opened;
  private final AddressPlan plan;
  private final LabDirectory directory;
  private final Lan lan;
  private final List<Node> nodes;
  private final ControlPlane controlPlane;
  private final KubeProxy proxy;
  private final Controllers controllers;
  private final List<LabSoftware> software;
  private final Map<String, Daemon> speakers;
  private final @Nullable Client client;
  private final boolean controlPlaneOnMaster;
  private boolean closed;

  private Lab(LabOptions options, Opened opened) {
    this.opened = opened;
    plan = AddressPlan.of(options.subnet4(), options.subnet6());
    controlPlaneOnMaster = options.controlPlaneOnMaster();
    directory = opened.add(LabDirectory.create());
    var namespaces = opened.add(new Namespaces(directory.prefix()));
    var apiPlan = options.clusterNetwork() ? AddressPlan.clusterNetwork() : plan;
    var apiAddresses = controlPlaneOnMaster ? apiPlan.node(1) : apiPlan.apiServer();
    var serverStarts =
        CompletableFuture.supplyAsync(
            () ->
                ControlPlane.start(directory.path().resolve("api"), List.of(apiAddresses.ipv4())));
    opened.add(() -> await(serverStarts.thenAccept(ControlPlane::close)));
    var keys =
        CompletableFuture.supplyAsync(() -> Speakers.makeKeys(directory.path().resolve("keys")));
    lan =
        Lan.create(
            namespaces,
            options.multicast(),
            plan.router(),
            HostNames.all(options.nodes(), !options.controlPlaneOnMaster(), plan));
    if (options.clusterNetwork()) {
      lan.addClusterNetwork(HostNames.onClusterNetwork(options.nodes(), !controlPlaneOnMaster));
    }
    nodes = nodes(options);
    RealisticNetwork.install(nodes, plan.floating());
    var clientStarts = CompletableFuture.supplyAsync(() -> client(options));
    opened.add(() -> await(clientStarts.thenAccept(Lab::closeClient)));
    controlPlane = await(serverStarts);
    connectControlPlane();
    proxy = opened.add(new KubeProxy(nodes));
    controllers =
        opened.add(
            new Controllers(
                controlPlane.api(),
                nodes,
                proxy,
                node -> controlPlane.isReachedFrom(node.host()),
                options.nodeGrace()));
    software = nodes.stream().map(node -> new LabSoftware(node, proxy, controllers)).toList();
    Manifests.applyBase(controlPlane.api());
    options.manifests().forEach(file -> Manifests.apply(controlPlane.api(), file));
    var routers = options.frr() ? directory.path().resolve("frr") : null;
    speakers =
        Speakers.define(
            nodes,
            controlPlane,
            await(keys),
            Optional.ofNullable(routers),
            options.speakerEnvironment());
    if (options.speakers()) {
      Speakers.publishKeys(controlPlane.api(), await(keys));
      new DaemonSetPods().create(controlPlane.api(), nodes);
      speakers.values().forEach(Daemon::start);
    }
    client = await(clientStarts);
  }

  /**
   * Starts a lab, after removing the leftovers of dead labs.
   *
   * @throws LabException if the start fails, after everything is torn down
   */
  public static Lab start(LabOptions options) {
    if (!"root".equals(System.getProperty("user.name"))) {
      throw new LabException("the lab makes network namespaces: run it as root");
    }
    LabDirectory.sweep();
    var opened = new Opened();
    try {
      var lab = new Lab(options, opened);
      RigObserver.startAll(lab).forEach(opened::add);
      return lab;
    } catch (RuntimeException e) {
      opened.closeAfter(e);
      throw e;
    }
  }

  private List<Node> nodes(LabOptions options) {
    var logs = directory.path().resolve("logs");
    var all = new ArrayList<Node>();
    for (int i = 1; i <= options.nodes(); i++) {
      all.add(new Node(lan.host(HostNames.node(i)), i, logs));
    }
    all.parallelStream().forEach(node -> node.boot(all));
    return List.copyOf(all);
  }

  private @Nullable Client client(LabOptions options) {
    if (!options.client()) {
      return null;
    }
    var observer = plan.observer();
    return Client.start(
        lan.host(HostNames.CLIENT),
        new Observer(observer.mac(), observer.ipv4(), observer.ipv6()),
        directory.path().resolve("logs"));
  }

  private static void closeClient(@Nullable Client client) {
    if (client != null) {
      client.close();
    }
  }

  private void connectControlPlane() {
    if (controlPlaneOnMaster) {
      controlPlane.connect(nodes.get(0).host());
      nodes.get(0).onBoot(controlPlane::reconnect);
    } else {
      controlPlane.connect(lan.host(HostNames.API));
    }
  }

  /** The lab's short name, which {@code bin/lab --lab} takes. */
  public String id() {
    return directory.id();
  }

  /** The folder with its kubeconfig, logs and control socket. */
  public Path folder() {
    return directory.path();
  }

  public AddressPlan addresses() {
    return plan;
  }

  /** The LAN, for plugging in more hosts or disconnecting hosts that are not nodes. */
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
   * A node by its name.
   *
   * @throws LabException when there is none
   */
  @Override
  public Node node(String name) {
    return nodes.stream()
        .filter(node -> node.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new LabException("no node " + name + "; there are " + nodes));
  }

  @Override
  public NodeSoftware software(Node node) {
    return software.get(node.number() - 1);
  }

  public Daemon speaker(Node node) {
    return Objects.requireNonNull(speakers.get(node.name()));
  }

  @Override
  public Optional<ProcessHandle> speakerProcess(Node node) {
    return Optional.ofNullable(speakers.get(node.name())).flatMap(Daemon::process);
  }

  /**
   * Returns the command line of an additional speaker that has no peers and no API server. Tests
   * use it to check what a misconfigured speaker prints.
   *
   * @param environment additional environment variables
   */
  public List<String> loneSpeaker(Host host, Map<String, String> environment) {
    return Speakers.alone(host, environment);
  }

  public Host clientHost() {
    return lan.host(HostNames.CLIENT);
  }

  /** Whether the lab was started with a {@link #client}. */
  public boolean hasClient() {
    return client != null;
  }

  /** The client and its stopwatch. */
  public Client client() {
    if (client == null) {
      throw new LabException("this lab was started without a client");
    }
    return client;
  }

  public ControlPlane controlPlane() {
    return controlPlane;
  }

  /** The API server's objects, without HTTP. */
  public ApiServer api() {
    return controlPlane.api();
  }

  /** The kube-proxy, for waiting until it has applied all changes. */
  public KubeProxy proxy() {
    return proxy;
  }

  /**
   * Cuts a node's power, and with it that of an API server on the node.
   *
   * @return when the link went down, {@link System#nanoTime()}
   */
  @Override
  public long powerOff(Node node) {
    long at = node.powerOff();
    if (controlPlaneOnMaster && node == nodes.get(0)) {
      controlPlane.silence();
    }
    controllers.nodeIsSilent(node);
    return at;
  }

  /** Powers a node on: its network, its pods and its speaker come back. */
  @Override
  public void powerOn(Node node) {
    try {
      node.powerOn();
    } finally {
      if (node.host().powered()) {
        controllers.nodeIsBack(node);
      }
    }
  }

  /** Runs the machine's kubectl against the lab's API server over the loopback interface. */
  public ProgramResult kubectl(String... arguments) {
    return new Kubectl("kubectl", controlPlane.kubeconfig()).run("", arguments);
  }

  /**
   * Waits until a Service has its load balancer's address.
   *
   * @return the first address
   * @throws LabException when it has none in time
   */
  public String awaitAddress(String namespace, String service, Duration limit) {
    return awaitAddresses(namespace, service, 1, limit).get(0);
  }

  /** Like {@link #awaitAddress}, for a Service with several addresses. */
  public List<String> awaitAddresses(String namespace, String service, int number, Duration limit) {
    return poll(
        "an address for Service " + namespace + "/" + service,
        limit,
        () -> {
          var object = api().get("v1", "Service", namespace, service);
          var ingress =
              object.map(o -> Json.at(o, "status", "loadBalancer", "ingress")).stream()
                  .flatMap(array -> StreamSupport.stream(array.spliterator(), false))
                  .map(entry -> entry.path("ip").asText(""))
                  .filter(ip -> !ip.isEmpty())
                  .toList();
          return ingress.size() >= number ? Optional.of(ingress) : Optional.empty();
        });
  }

  /** Which node answers for an address, as the client sees it. */
  public Answerers answerers() {
    return new Answerers(client(), nodes);
  }

  /** See {@link Answerers#await(String, Duration)}. */
  public Node awaitAnnouncer(String address, Duration limit) {
    return answerers().await(address, limit);
  }

  /** See {@link Answerers#await(Collection, Duration)}. */
  public Map<String, Node> awaitAnnouncers(Collection<String> addresses, Duration limit) {
    return answerers().await(addresses, limit);
  }

  /** See {@link Answerers#of(String)}. */
  public Optional<Node> announcer(String address) {
    return answerers().of(address);
  }

  /** See {@link Answerers#of(Collection)}. */
  public Map<String, Node> announcers(Collection<String> addresses) {
    return answerers().of(addresses);
  }

  /**
   * Polls every few milliseconds until a value is available.
   *
   * @param what a description of the value, for the error message
   * @throws LabException on timeout, or if the thread is interrupted
   */
  public static <T> T poll(String what, Duration limit, Supplier<Optional<T>> question) {
    long deadline = System.nanoTime() + limit.toNanos();
    while (true) {
      long asked = System.nanoTime();
      var answer = question.get();
      if (answer.isPresent()) {
        return answer.get();
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new LabException("interrupted while waiting for " + what);
      }
      if (System.nanoTime() > deadline) {
        throw new LabException("waited " + limit.toSeconds() + " s in vain for " + what);
      }
      // Polling must not take CPU time away from the awaited operation.
      long cost = System.nanoTime() - asked;
      LockSupport.parkNanos(Math.max(SHORTEST_PAUSE, Math.min(4 * cost, LONGEST_PAUSE)));
    }
  }

  /**
   * Adds a router that accepts the nodes' BGP sessions. The client reaches these networks through
   * it.
   *
   * @param name the name of its host
   * @param number 1 to 4, which decides its address
   * @param make {@code BgpRouter::frr} or {@code BgpRouter::bird}
   * @param networks such as {@code 10.99.0.0/24}
   */
  public BgpRouter plugRouter(
      String name, int number, BiFunction<Host, Path, BgpRouter> make, String... networks) {
    var host = lan.plug(name, plan.bgpRouter(number));
    var router = make.apply(host, directory.path().resolve("routers").resolve(name));
    router.leads(clientHost(), networks);
    return router;
  }

  /** Returns a host that is not a node, such as {@code client}. */
  public Host host(String name) {
    return lan.host(name);
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      opened.close();
    }
  }

  private static <T> T await(CompletableFuture<T> future) {
    try {
      return Patience.get(future, "a part of the lab");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException cause
          ? cause
          : new LabException(String.valueOf(e.getCause()), e);
    }
  }
}
