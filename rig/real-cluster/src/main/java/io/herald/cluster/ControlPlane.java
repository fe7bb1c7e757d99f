package io.herald.cluster;

import static io.herald.cluster.ControlPlaneConfig.API_SERVER;
import static io.herald.cluster.ControlPlaneConfig.CONTROLLERS;
import static io.herald.cluster.ControlPlaneConfig.PORT;
import static io.herald.cluster.ControlPlaneConfig.SCHEDULER;

import io.herald.lab.ApiRelays;
import io.herald.lab.Lab;
import io.herald.lab.Opened;
import io.herald.lab.apiserver.faults.Gate;
import io.herald.lab.apiserver.net.Relay;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import io.herald.lab.network.ProgramResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs etcd, the API server, the controllers and the scheduler, either on a separate host, or on
 * several nodes with an {@link ApiBalancer} on that host. The machine's own network reaches the API
 * server through a loopback port. Thread-safe.
 */
public final class ControlPlane implements AutoCloseable {
  /**
   * The lease duration of kube-controller-manager, plus half the interval between two checks of the
   * lease.
   */
  private static final int LEADERLESS_SECONDS = 16;

  private static final String ADMIN = "CN=admin,O=system:masters";
  private static final String COMMANDS_KUBECONFIG = "kubeconfig-lan";

  /** The programs on one host, and the functions that start and kill a program by name. */
  private record Member(
      ControlPlaneConfig config, Path auditLog, Consumer<String> start, Consumer<String> kill) {}

  private final Host host;
  private final Path folder;
  private final Credentials credentials;
  private final List<Member> members;
  private final Opened opened = new Opened();
  private final ApiRelays commandRelays = opened.add(new ApiRelays());

  private ControlPlane(Host host, Path folder, Credentials credentials, List<Member> members) {
    this.host = host;
    this.folder = folder;
    this.credentials = credentials;
    this.members = members;
    members.forEach(member -> member.config.writeKeys(credentials, host.clusterAddresses().ipv4()));
    writeAccountKeys();
    Templates.write(
        folder.resolve(COMMANDS_KUBECONFIG), credentials.kubeconfig(ADMIN, ApiRelays.URL));
    listenOnLoopback();
  }

  /**
   * Starts everything on one host. The API server takes a few seconds to become available.
   *
   * @param folder for keys and configuration
   * @param data for etcd's data
   * @param logs for the programs' output and the API server's audit log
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
              // The control plane gets a high priority, because in a real cluster it does not wait
              // for the nodes' programs. An EndpointSlice would otherwise lag seconds behind its
              // pods.
              var program = Stream.of("nice", "-n", "-10", programs.resolve(name).toString());
              var command = Stream.concat(program, arguments.stream()).toList();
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
   * Installs the control plane on machines that have not started yet. It then starts and stops with
   * them, as on k3s and Talos.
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

  /** Returns an admin kubeconfig that works from the machine's own network. */
  public Path kubeconfig() {
    return folder.resolve("kubeconfig");
  }

  /** Returns an admin kubeconfig for commands on this host. See {@link ApiRelays}. */
  public Path kubeconfigOn(Host from) {
    commandRelays.serve(from, apiAddress(host));
    return folder.resolve(COMMANDS_KUBECONFIG);
  }

  /**
   * Returns the text of a kubeconfig for the kube-proxy of a node that is not a {@link Machine}.
   */
  public String proxyKubeconfig() {
    return credentials.kubeconfig("CN=system:kube-proxy", url());
  }

  /** Returns the URL at which a node's kubelet and kube-proxy reach the API server. */
  String urlFor(Host node) {
    return members.stream().anyMatch(member -> member.config.host() == node)
        ? ControlPlaneConfig.LOCAL_URL
        : url();
  }

  private String url() {
    return "https://" + host.clusterAddresses().ipv4() + ":" + PORT;
  }

  /**
   * Returns the log of all service account requests to the first API server, with one JSON object
   * per line.
   */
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
   * Kills the controllers as if their machine had died while other replicas wait for leadership.
   * The replacements start when the 15 s lease has expired.
   */
  void replaceControllers() {
    if (members.size() > 1) {
      throw new LabException("the controller managers run on the nodes: use power-off");
    }
    kill(CONTROLLERS);
    CompletableFuture.delayedExecutor(LEADERLESS_SECONDS, TimeUnit.SECONDS)
        .execute(() -> start(CONTROLLERS));
  }

  /**
   * Starts the stopped API server with a new key, so that it rejects all existing service account
   * tokens. The controllers, which need that key too, are restarted once the server is ready,
   * because they exit if they have to wait for it for 10 s.
   */
  public void startWithExpiredTokens() {
    writeAccountKeys();
    kill(CONTROLLERS);
    start(API_SERVER);
    Lab.poll(
        "the API server",
        Duration.ofMinutes(2),
        () ->
            Optional.of(host.namespace().run("curl", "-skfm5", url() + "/readyz"))
                .filter(ProgramResult::succeeded));
    start(CONTROLLERS);
  }

  /**
   * Restarts the programs that are not running. The controllers exit if the API server is slow to
   * start, as on a busy machine.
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

  /**
   * Relays a loopback port to the API server through a Unix socket, which crosses the namespace
   * boundary.
   */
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
