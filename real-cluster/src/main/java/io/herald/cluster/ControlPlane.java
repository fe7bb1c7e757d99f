package io.herald.cluster;

import static io.herald.cluster.ControlPlaneConfig.API_SERVER;
import static io.herald.cluster.ControlPlaneConfig.CONTROLLERS;
import static io.herald.cluster.ControlPlaneConfig.PORT;
import static io.herald.cluster.ControlPlaneConfig.SCHEDULER;

import io.herald.lab.Opened;
import io.herald.lab.apiserver.faults.Gate;
import io.herald.lab.apiserver.net.Relay;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * etcd, API server, controllers and scheduler, either on a host of their own, or on several nodes
 * with an {@link ApiBalancer} on that host. From the machine's own network the API server is
 * reached by a port of the loopback interface. Thread-safe.
 */
public final class ControlPlane implements AutoCloseable {
  /** kube-controller-manager's lease, and half the time between two looks at it. */
  private static final int LEADERLESS_SECONDS = 16;

  private static final String ADMIN = "CN=admin,O=system:masters";

  /** The programs on one host, and what starts and kills one of them by its name. */
  private record Member(
      ControlPlaneConfig config, Path auditLog, Consumer<String> start, Consumer<String> kill) {}

  private final Host host;
  private final Path folder;
  private final Credentials credentials;
  private final List<Member> members;
  private final Opened opened = new Opened();

  private ControlPlane(Host host, Path folder, Credentials credentials, List<Member> members) {
    this.host = host;
    this.folder = folder;
    this.credentials = credentials;
    this.members = members;
    members.forEach(member -> member.config.writeKeys(credentials, host.clusterAddresses().ipv4()));
    writeAccountKeys();
    Templates.write(kubeconfigOnTheLan(), credentials.kubeconfig(ADMIN, url()));
    listenOnLoopback();
  }

  /**
   * Starts everything on one host; it takes some seconds until the API server answers.
   *
   * @param folder for keys and configuration
   * @param data for etcd's data
   * @param logs for what the programs print, and the API server's audit log
   */
  static ControlPlane onHost(
      Host host, Path folder, Path data, Path logs, Path programs, Credentials credentials) {
    var auditLog = logs.resolve("audit.log");
    var config = new ControlPlaneConfig(host, List.of(host), folder, folder, data, auditLog);
    var daemons = new LinkedHashMap<String, Daemon>();
    config
        .programs()
        .forEach(
            (name, arguments) -> {
              var command =
                  Stream.concat(Stream.of(programs.resolve(name).toString()), arguments.stream())
                      .toList();
              daemons.put(
                  name,
                  new Daemon(
                      name, host::namespace, command, Map.of(), logs.resolve(name + ".log")));
            });
    Function<String, Daemon> daemon = daemons::get;
    var member =
        new Member(
            config,
            auditLog,
            name -> daemon.apply(name).start(),
            name -> daemon.apply(name).kill());
    var controlPlane = new ControlPlane(host, folder, credentials, List.of(member));
    daemons.values().forEach(Daemon::start);
    return controlPlane;
  }

  /**
   * Installs everything on machines that have not started yet. It then starts and dies with them,
   * as on k3s and Talos.
   *
   * @param host where the balancer runs
   * @param folder for kubeconfigs
   */
  static ControlPlane onNodes(
      Host host, Path folder, List<Machine> machines, Credentials credentials) {
    var hosts = machines.stream().map(Machine::host).toList();
    var members = machines.stream().map(machine -> member(machine, hosts)).toList();
    var controlPlane = new ControlPlane(host, folder, credentials, members);
    var servers = hosts.stream().map(ControlPlane::apiAddress).toList();
    controlPlane.opened.add(ApiBalancer.start(host.namespace(), apiAddress(host), servers));
    return controlPlane;
  }

  private static Member member(Machine machine, List<Host> hosts) {
    var keys = "lib/control-plane";
    var auditLog = "log/audit.log";
    var config =
        new ControlPlaneConfig(
            machine.host(),
            hosts,
            machine.disk().resolve(keys),
            Path.of("/var", keys),
            Path.of("/var/lib/etcd"),
            Path.of("/var", auditLog));
    config.programs().forEach(machine::addProgram);
    return new Member(config, machine.disk().resolve(auditLog), machine::start, machine::stop);
  }

  /** A kubeconfig with every right that works from the machine's own network. */
  public Path kubeconfig() {
    return folder.resolve("kubeconfig");
  }

  /** The same for the hosts on the LAN. */
  public Path kubeconfigOnTheLan() {
    return folder.resolve("kubeconfig-lan");
  }

  /** The API server as the kubelet and kube-proxy of a node reach it. */
  String urlFor(Host node) {
    return members.stream().anyMatch(member -> member.config.host() == node)
        ? ControlPlaneConfig.LOCAL_URL
        : url();
  }

  private String url() {
    return "https://" + host.clusterAddresses().ipv4() + ":" + PORT;
  }

  /** Every request of a service account to the first API server, a JSON object a line. */
  public Path auditLog() {
    return members.get(0).auditLog;
  }

  /** Whether the etcd on this host is the leader. */
  public static boolean leadsEtcd(Host host) {
    return host.namespace()
        .run("curl", "-sm5", ControlPlaneConfig.ETCD_URL + "/metrics")
        .output()
        .lines()
        .anyMatch("etcd_server_is_leader 1"::equals);
  }

  /** Kills every API server. */
  public void stop() {
    kill(API_SERVER);
  }

  /**
   * Kills the controllers as if their machine had died while others wait to lead in their place:
   * these begin when the lease of 15 s has ended.
   */
  void replaceControllers() {
    if (members.size() > 1) {
      throw new LabException("the controller managers run on the nodes: use power-off");
    }
    kill(CONTROLLERS);
    CompletableFuture.delayedExecutor(LEADERLESS_SECONDS, TimeUnit.SECONDS)
        .execute(() -> start(CONTROLLERS));
  }

  /** Has every token of a service account refused once the API server has started again. */
  public void expireTokens() {
    writeAccountKeys();
    kill(CONTROLLERS);
    start(CONTROLLERS);
  }

  /**
   * Starts again what does not run. The controllers give up when the API server needs long to
   * begin, as on a busy machine.
   */
  public void start() {
    List.of(API_SERVER, CONTROLLERS, SCHEDULER).forEach(this::start);
  }

  private void start(String program) {
    members.forEach(member -> member.start.accept(program));
  }

  private void kill(String program) {
    members.forEach(member -> member.kill.accept(program));
  }

  private void writeAccountKeys() {
    var accounts = credentials.issue("CN=service-accounts", List.of());
    members.forEach(member -> member.config.writeAccountKeys(accounts));
  }

  private static InetSocketAddress apiAddress(Host host) {
    return new InetSocketAddress(host.clusterAddresses().ipv4(), PORT);
  }

  /** Loopback, a socket file that crosses the border of the namespace, the API server. */
  private void listenOnLoopback() {
    try {
      var border = UnixDomainSocketAddress.of(folder.resolve("api.sock"));
      opened.add(host.namespace().call(() -> Relay.start(border, apiAddress(host), new Gate())));
      var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      var outer = opened.add(Relay.start(loopback, border, new Gate()));
      Templates.write(
          kubeconfig(), credentials.kubeconfig(ADMIN, "https://127.0.0.1:" + outer.port()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen for kubectl", e);
    }
  }

  @Override
  public void close() {
    opened.close();
  }
}
