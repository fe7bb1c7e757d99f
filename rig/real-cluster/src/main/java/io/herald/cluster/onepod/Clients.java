package io.herald.cluster.onepod;

import io.herald.cluster.spread.EchoConnections;
import io.herald.cluster.spread.EchoConnections.Outcome;
import io.herald.cluster.spread.EchoConnections.Progress;
import io.herald.cluster.spread.Target;
import io.herald.lab.Lab;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Pages;
import io.herald.lab.network.Sleep;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Predicate;

/** Connections to {@link OnePod} that stay open during a fault. Not thread-safe. */
public final class Clients implements AutoCloseable {
  /** The number of connections of each kind to each address. */
  private static final int EACH = 4;

  /** How long a Service may answer before its old connections have to work or be reset. */
  private static final Duration GRACE = Duration.ofSeconds(5);

  /** Linux never waits longer between two retransmissions. */
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(120);

  /** Covers the first retransmission timeout, and a busy machine. */
  private static final Duration MARGIN = Duration.ofSeconds(10);

  private static final Duration SERVICE_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration TICK = Duration.ofMillis(100);

  /** The connections have no timeout of their own, because {@link #finish} decides. */
  private static final Duration NEVER = Duration.ofDays(1);

  private static final int FIRST_PORT = 10_000;
  private static final int PORTS = 20_000;
  private static final AtomicInteger USED_PORTS = new AtomicInteger();

  /** What a client does during the fault. */
  public enum Kind {
    /** Sends a byte every 200 ms, and waits for its echo. */
    TALKING,
    /** Sends nothing until the end, and then one byte. */
    LISTENING,
    /** Receives a byte every second, and only acknowledges it. */
    STREAMING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The connections of one kind to one address. */
  public record Group(Kind kind, String address) {}

  private final Host host;
  private final List<String> addresses;
  private final Map<Group, EchoConnections> groups = new LinkedHashMap<>();
  private final long opened = System.nanoTime();
  private final AtomicInteger greeted = new AtomicInteger();
  private final LongAccumulator longestPause = new LongAccumulator(Math::max, 0);
  private volatile boolean ending;

  private Clients(Host host, List<String> addresses) {
    this.host = host;
    this.addresses = addresses;
  }

  /**
   * Waits until all addresses answer, and connects to each.
   *
   * @throws LabException if that fails
   */
  public static Clients open(Host host, List<String> addresses, List<Kind> kinds) {
    var clients = new Clients(host, addresses);
    try {
      clients.awaitService();
      kinds.forEach(kind -> addresses.forEach(each -> clients.start(new Group(kind, each))));
      Lab.poll(
          "the connections to " + addresses,
          MARGIN,
          () -> Optional.of(clients.greeted.get()).filter(n -> n == EACH * clients.groups.size()));
      return clients;
    } catch (RuntimeException e) {
      clients.close();
      throw e;
    }
  }

  private void start(Group group) {
    boolean stream = group.kind() == Kind.STREAMING;
    var server =
        new InetSocketAddress(
            Addresses.parse(group.address()), stream ? Target.STREAM_PORT : Target.ECHO_PORT);
    var connections = new EchoConnections(this::socket, server, NEVER);
    groups.put(group, connections);
    for (int i = 0; i < EACH; i++) {
      connections.start(Duration.ZERO, new Behavior(group.kind()));
    }
  }

  /** Returns a new port for a client, because a reused one can hang on an old conntrack entry. */
  public static InetSocketAddress unusedPort() {
    return new InetSocketAddress(FIRST_PORT + USED_PORTS.getAndIncrement() % PORTS);
  }

  /** Returns a new port at one of the client's addresses. */
  public static InetSocketAddress unusedPort(InetAddress address) {
    return new InetSocketAddress(address, unusedPort().getPort());
  }

  private Socket socket() {
    var port = unusedPort();
    return host.namespace().call(() -> SocketChannel.open().bind(port).socket());
  }

  /** Decides whether a connection exchanges another byte. Its last one begins after the fault. */
  private final class Behavior implements Predicate<Progress> {
    private final Kind kind;
    private long previous;
    private boolean last;

    Behavior(Kind kind) {
      this.kind = kind;
    }

    @Override
    public boolean test(Progress progress) {
      long now = System.nanoTime();
      if (progress.echoes() == 0) {
        greeted.incrementAndGet();
      } else if (kind != Kind.LISTENING) {
        longestPause.accumulate(now - previous);
      }
      previous = now;
      while (kind == Kind.LISTENING && !ending && !Thread.currentThread().isInterrupted()) {
        Sleep.during(TICK);
      }
      boolean more = !last;
      last = ending;
      return more;
    }
  }

  /**
   * Waits until the Service answers again, and exchanges a last byte on each connection. One that
   * gets neither that byte nor a reset within {@link #patience} has hung.
   *
   * @throws LabException if the Service does not keep answering new connections
   */
  public Map<Group, List<Outcome>> finish() {
    awaitService();
    long asked = System.nanoTime();
    ending = true;
    var outcomes = new LinkedHashMap<Group, List<Outcome>>();
    long answering = asked;
    while (outcomes.size() < groups.size()) {
      Sleep.during(TICK.multipliedBy(5));
      if (!serviceAnswers()) {
        answering = System.nanoTime();
      }
      if (answering - asked > SERVICE_TIMEOUT.toNanos() || Thread.currentThread().isInterrupted()) {
        throw new LabException(addresses + " did not keep answering new connections");
      }
      for (var group : groups.entrySet()) {
        long firstSent = group.getKey().kind() == Kind.LISTENING ? asked : opened;
        var patience = patience(Duration.ofNanos(answering - firstSent));
        if (group.getValue().haveEnded() || System.nanoTime() - answering > patience.toNanos()) {
          outcomes.putIfAbsent(group.getKey(), group.getValue().outcomesSoFar());
        }
      }
    }
    return outcomes;
  }

  /**
   * Returns how long a connection may still wait once its Service answers. TCP doubles its pause
   * after each retransmission, so the next one can take as long as all the earlier ones together.
   *
   * @param waited how long the connection can have been retransmitting by then
   */
  public static Duration patience(Duration waited) {
    return GRACE.plus(Collections.min(List.of(waited.plus(GRACE), MAX_BACKOFF))).plus(MARGIN);
  }

  /** Returns the longest time between two bytes that a talking or streaming client received. */
  public Duration longestPause() {
    return Duration.ofNanos(longestPause.get());
  }

  /** Waits until every address answers a new connection. */
  public void awaitService() {
    Lab.poll(
        addresses + " to answer",
        SERVICE_TIMEOUT,
        () -> Optional.of(this).filter(Clients::serviceAnswers));
  }

  private boolean serviceAnswers() {
    return addresses.stream()
        .map(address -> "http://" + Addresses.inUrl(address))
        .noneMatch(url -> Pages.get(host.namespace(), url, PAGE_TIMEOUT).isBlank());
  }

  @Override
  public void close() {
    groups.values().forEach(EchoConnections::close);
  }
}
