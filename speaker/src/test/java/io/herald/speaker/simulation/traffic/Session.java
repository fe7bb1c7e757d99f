package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import org.jspecify.annotations.Nullable;

/**
 * A client that is tied to a pod, and its twin. The twin has opened the same session at the node
 * port of the same node, where Herald has no say.
 */
public final class Session {
  /** The kinds of session, each with the time between its client's packets. */
  public enum Kind {
    BUSY_TCP(200),
    IDLE_TCP(15_000),
    SCTP(1000),
    UDP(200),
    /** A client that opens connections to a Service with {@code sessionAffinity: ClientIP}. */
    AFFINITY(500);

    private final long interval;

    Kind(long millis) {
      interval = millis * MS;
    }

    boolean isTcp() {
      return this == BUSY_TCP || this == IDLE_TCP;
    }

    boolean isConnection() {
      return isTcp() || this == SCTP;
    }
  }

  private static final long FIRST_RETRANSMISSION = 200 * MS;

  /** How long a client waits for an answer that could have come, or that its twin lacks too. */
  private static final long TIMEOUT = 30_000 * MS;

  private static final long NEVER = Long.MAX_VALUE;

  final Kind kind;
  final PortClients clients;
  final PodSocket socket;
  final long openedAt;

  /** The node that has the session's conntrack entry or affinity. */
  Machine node;

  /** The node to which the client sent the last packet that was answered. */
  Machine announcer;

  long answeredAt;

  private final World world;
  private final TcpConnection tuple;
  private final IpAddress twinAddress;
  private ConnectionTable.@Nullable Entry twinEntry;
  private long nextPacketAt;
  private long backOff = FIRST_RETRANSMISSION;
  private long hangsSince = NEVER;

  /** Creates a session whose first packet has been answered. */
  Session(Kind kind, PortClients clients, TcpConnection tuple, Reply first) {
    this.kind = kind;
    this.clients = clients;
    this.tuple = tuple;
    socket = first.socket();
    node = announcer = first.node();
    world = node.world;
    openedAt = answeredAt = world.now;
    nextPacketAt = world.now + kind.interval;
    twinAddress = clients.newClient();
    openTwin();
  }

  private void openTwin() {
    closeTwin();
    Kernel kernel = world.traffic.kernel(node);
    if (kind == Kind.AFFINITY) {
      // A client that a detour has taken from kube-proxy's choice has no twin, because at the node
      // port it would be tied to the skipped pod.
      IpAddress chosen = kernel.proxy.podOf(clients.service, clients.port, tuple.source());
      if (socket.pod().address.equals(chosen)) {
        kernel.proxy.remember(clients.service, clients.port, twinAddress, chosen);
      }
    } else {
      var atNodePort =
          new TcpConnection(twinAddress, 0, IpAddress.parse(node.host()), clients.port.port());
      twinEntry = kernel.conntrack.add(clients.protocol, atNodePort, socket.pod().address, 0);
      twinEntry.twinOf = clients.service;
    }
  }

  void closeTwin() {
    if (twinEntry != null) {
      twinEntry.delete();
    }
  }

  /** Returns whether the twin has lost its pod, or the node's record of which pod it has. */
  boolean hasTwinEnded() {
    return !socket.isOpen()
        || (twinEntry == null
            ? world.traffic.kernel(node).proxy.podOf(clients.service, clients.port, twinAddress)
                == null
            : !twinEntry.exists());
  }

  /** Sends a packet if one is due, and returns how the session has ended, or null. */
  @Nullable String step() {
    if (world.now < nextPacketAt) {
      return null;
    }
    nextPacketAt = world.now + kind.interval;
    Reply reply =
        kind == Kind.AFFINITY
            ? clients.request(clients.newTuple(tuple.source()))
            : clients.send(
                new Packet(clients.protocol, tuple, kind.isConnection() ? socket : null));
    if (!reply.isAccepted()) {
      return kind.isConnection() && reply == Reply.RESET ? "is reset" : unanswered();
    } else if (reply.socket().pod() != socket.pod() || !socket.isOpen()) {
      return "goes to " + reply.socket().pod();
    } else if (kind == Kind.UDP && !reply.socket().equals(socket)) {
      return "reaches its pod from another source, through " + reply.node();
    }
    answeredAt = world.now;
    announcer = clients.target();
    backOff = FIRST_RETRANSMISSION;
    hangsSince = NEVER;
    if (reply.node() != node || (!kind.isConnection() && hasTwinEnded())) {
      node = reply.node();
      openTwin();
    }
    return null;
  }

  /**
   * Schedules a retransmission. The session hangs if its twin and new clients have got answers at
   * each of its attempts for a long time.
   */
  private @Nullable String unanswered() {
    if (kind.isConnection()) {
      nextPacketAt = world.now + backOff;
      backOff *= 2;
    }
    boolean alone =
        hasTwinEnded()
            || (clients.works() && world.traffic.kernel(node).serves(socket.pod().address));
    hangsSince = alone ? Math.min(hangsSince, world.now) : NEVER;
    return alone && world.now - hangsSince >= TIMEOUT ? "hangs" : null;
  }

  @Override
  public String toString() {
    return "%s to %s through %s to %s, opened at %.3f s and last answered at %.3f s,"
        .formatted(kind, clients, node, socket.pod(), openedAt / 1e9, answeredAt / 1e9);
  }
}
