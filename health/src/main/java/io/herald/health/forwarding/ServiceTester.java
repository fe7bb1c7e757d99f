package io.herald.health.forwarding;

import io.herald.health.forwarding.ProbeWire.Reply;
import io.herald.health.forwarding.ProbeWire.Syn;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.TestedService;
import io.herald.model.state.ServiceTestAnswer;
import io.herald.model.state.ServiceTestAnswer.Obstacle;
import io.herald.model.state.ServiceTestAnswer.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Tests a Service when an operator asks. It sends TCP SYNs to the MAC address of the address's
 * owner, for the Service's ports and for their node ports. The owner cannot run the test, because
 * its own packets bypass the forward chain that clients must pass. No result moves an address. Not
 * thread-safe.
 */
public final class ServiceTester {

  /** The time between calls of {@link #tick} while a test runs. */
  public static final Duration TICK = Duration.ofMillis(50);

  /** The length of a test. It counts ticks, so that a pause of this process extends it. */
  static final int TICKS = 15;

  /** A port that has not accepted gets three SYNs, this many ticks apart. */
  private static final int RETRY_TICKS = 5;

  static final int MAX_PORTS = 8;
  static final int MAX_RUNNING = 8;

  private record Socket(IpAddress address, int port) {}

  private final Predicate<Syn> send;
  private final Consumer<Syn> cancel;
  private final List<Run> running = new ArrayList<>();
  private int nextId;

  /**
   * Creates a tester that is idle.
   *
   * @param send sends a SYN, and returns whether the kernel has accepted it
   * @param firstId a random number, which becomes the TCP sequence number of the first SYN
   */
  public ServiceTester(Predicate<Syn> send, Consumer<Syn> cancel, int firstId) {
    this.send = send;
    this.cancel = cancel;
    nextId = firstId;
  }

  /** Starts to test one address of a Service. {@code done} is called once, possibly at once. */
  public void start(
      Topology topology,
      TestedService service,
      IpAddress address,
      Consumer<ServiceTestAnswer> done) {
    Optional<ProbePath> path = topology.pathToOwner(address);
    Obstacle obstacle = obstacle(topology, service, address, path);
    if (obstacle == Obstacle.NONE) {
      Run run = new Run(topology, service, address, path.orElseThrow(), done);
      running.add(run);
      run.probe();
    } else {
      done.accept(ServiceTestAnswer.skipped(obstacle));
    }
  }

  private Obstacle obstacle(
      Topology topology, TestedService service, IpAddress address, Optional<ProbePath> path) {
    Obstacle own = Obstacle.of(service.exposure());
    if (own != Obstacle.NONE) {
      return own;
    }
    if (topology
        .plan()
        .assignment(address)
        .filter(planned -> planned.owner().isPresent())
        .filter(planned -> planned.services().contains(service.key()))
        .isEmpty()) {
      return Obstacle.NO_OWNER;
    }
    if (path.isEmpty()) {
      return Obstacle.NO_PATH;
    }
    return running.size() < MAX_RUNNING ? Obstacle.NONE : Obstacle.BUSY;
  }

  public void replied(Reply reply) {
    running.forEach(run -> run.replied(reply));
  }

  /** Repeats SYNs and ends the tests that are over. Returns whether any test still runs. */
  public boolean tick() {
    running.removeIf(run -> !run.tick());
    return !running.isEmpty();
  }

  /** One test of one address. */
  private final class Run {
    private final Topology topology;
    private final TestedService service;
    private final IpAddress address;
    private final ProbePath path;
    private final Consumer<ServiceTestAnswer> done;
    private final List<Integer> ports;
    private final Map<Socket, Result> results = new HashMap<>();
    private final Map<Integer, Syn> unanswered = new HashMap<>();
    private int ticks;

    Run(
        Topology topology,
        TestedService service,
        IpAddress address,
        ProbePath path,
        Consumer<ServiceTestAnswer> done) {
      this.topology = topology;
      this.service = service;
      this.address = address;
      this.path = path;
      this.done = done;
      ports = service.nodePorts().keySet().stream().sorted().limit(MAX_PORTS).toList();
    }

    /** Returns the node port for a Service's port, at the owner's address on the probed subnet. */
    private Optional<Socket> nodeSocket(int port) {
      int nodePort = service.nodePorts().getOrDefault(port, 0);
      return sharedSubnets()
          .filter(subnet -> nodePort != 0)
          .map(Cidr::address)
          .map(node -> new Socket(node, nodePort))
          .findFirst();
    }

    /** Returns the owner's subnets that contain the source address of the SYNs. */
    private Stream<Cidr> sharedSubnets() {
      return topology.link(path.node(), path.link()).stream()
          .flatMap(link -> link.subnets().stream())
          .filter(subnet -> subnet.contains(path.source()));
    }

    private List<Socket> notAccepted() {
      return ports.stream()
          .flatMap(
              port ->
                  Stream.concat(Stream.of(new Socket(address, port)), nodeSocket(port).stream()))
          .filter(socket -> result(socket) != Result.ACCEPTED)
          .toList();
    }

    private Result result(Socket socket) {
      return results.getOrDefault(socket, Result.UNTESTED);
    }

    void probe() {
      for (Socket to : notAccepted()) {
        Syn syn =
            new Syn(nextId++, path.ownLink(), path.source(), path.via(), to.address(), to.port());
        if (send.test(syn)) {
          unanswered.put(syn.id(), syn);
          results.putIfAbsent(to, Result.SILENT);
        }
      }
    }

    void replied(Reply reply) {
      Syn syn = unanswered.remove(reply.id());
      if (syn != null) {
        results.merge(
            new Socket(syn.address(), syn.port()),
            reply.accepted() ? Result.ACCEPTED : Result.REFUSED,
            BinaryOperator.maxBy(Comparator.<Result>naturalOrder()));
      }
    }

    /** Returns whether the test goes on. */
    boolean tick() {
      if (++ticks == TICKS || notAccepted().isEmpty()) {
        unanswered.values().forEach(cancel);
        done.accept(answer());
        return false;
      }
      if (ticks % RETRY_TICKS == 0) {
        probe();
      }
      return true;
    }

    private ServiceTestAnswer answer() {
      if (results.isEmpty()) {
        return ServiceTestAnswer.skipped(Obstacle.NO_PATH);
      }
      List<Integer> silent = portsWith(Result.SILENT);
      boolean clientsFail =
          topology.failingPorts(path.node(), address).stream().anyMatch(silent::contains);
      boolean conclusive = clientsFail || silent.isEmpty() || !portsWith(Result.ACCEPTED).isEmpty();
      return new ServiceTestAnswer(
          conclusive ? Obstacle.NONE : doubt(),
          path.node(),
          ports.stream()
              .map(
                  port ->
                      new ServiceTestAnswer.Port(
                          port,
                          result(new Socket(address, port)),
                          service.nodePorts().getOrDefault(port, 0),
                          nodeSocket(port).map(this::result).orElse(Result.UNTESTED)))
              .toList(),
          clientsFail);
    }

    private List<Integer> portsWith(Result wanted) {
      return ports.stream().filter(port -> result(new Socket(address, port)) == wanted).toList();
    }

    /**
     * Returns why clients may get answers although the test got none. A filter can admit them and
     * drop the nodes. If nothing watches the clients, a node on the address's subnet counts as one.
     */
    private Obstacle doubt() {
      if (results.values().stream().allMatch(Result.SILENT::equals)
          && topology.dropsAllProbes(path.node(), path.link())) {
        return Obstacle.PROBES_DROPPED;
      }
      if (topology.watchesClients(path.node())) {
        return Obstacle.NO_CLIENT_FAILS;
      }
      return sharedSubnets().anyMatch(subnet -> subnet.contains(address))
          ? Obstacle.NONE
          : Obstacle.OTHER_SUBNET;
    }
  }
}
