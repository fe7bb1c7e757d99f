package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import io.herald.model.snapshot.ServicePort;
import io.herald.speaker.simulation.Machine;
import io.herald.speaker.simulation.World;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The clients of one port of a Service at one address. */
final class PortClients {
  private static final String UDP_SESSIONS = "herald.io/udp-sessions";

  /** The UDP ports of DNS and NTP, whose clients send one request and get one answer. */
  private static final Set<Integer> WITHOUT_SESSIONS = Set.of(53, 123);

  private static final long SYN_RETRANSMISSION = 1000 * MS;

  final LoadBalancer service;
  final ServicePort port;
  final IpAddress address;
  final int protocol;

  /** Until when the speakers cannot know of a port that was added to an address in use. */
  long unknownUntil = Long.MIN_VALUE;

  private final Clients all;
  private final World world;
  private final List<Session> sessions = new ArrayList<>();
  private final Availability availability;

  /** For each node, the last of its boots in which it has announced the address. */
  private final int[] announcedInBoot;

  PortClients(Clients all, LoadBalancer service, ServicePort port) {
    this.all = all;
    this.service = service;
    this.port = port;
    world = all.world;
    address = service.address;
    protocol = Packet.protocolOf(port);
    announcedInBoot = world.machines.stream().mapToInt(machine -> machine.boots).toArray();
    availability = new Availability(world, this);
  }

  /** Returns whether the Service still has this port at this address. */
  boolean isOffered() {
    return !service.deleted && address.equals(service.address) && service.ports.contains(port);
  }

  /** Sends one new request, and the packets of the sessions that are due. */
  void step() {
    Machine target = target();
    if (target != null && target.answers(address)) {
      announcedInBoot[target.index] = target.boots;
    }
    TcpConnection tuple = newTuple(newClient());
    Reply reply = request(tuple);
    all.tally.recordRequest(reply.isAnswer());
    if (reply == Reply.NONE && protocol == Flow.TCP) {
      world.after(SYN_RETRANSMISSION, () -> request(tuple));
    }
    availability.check().ifPresent(all::violated);
    sessions.removeIf(this::ends);
    if (reply.isAnswer()) {
      for (Session.Kind kind : Session.Kind.values()) {
        if (has(kind)) {
          openSessions(kind, reply.node());
        }
      }
    }
  }

  /**
   * Returns whether a node has rebooted, and has not announced the address since. Its clients have
   * only kept its MAC address from before, and no speaker knows of them.
   */
  boolean isStray(Machine node) {
    return node.boots != announcedInBoot[node.index];
  }

  private boolean ends(Session session) {
    String end = session.step();
    if (end != null) {
      all.ended(session, end);
    }
    return end != null;
  }

  private boolean has(Session.Kind kind) {
    return switch (kind) {
      case BUSY_TCP, IDLE_TCP -> protocol == Flow.TCP;
      case SCTP -> protocol == Packet.SCTP;
      case UDP ->
          protocol == Flow.UDP
              && !WITHOUT_SESSIONS.contains(port.port())
              && !"false".equals(service.annotations.get(UDP_SESSIONS));
      case AFFINITY -> service.affinity;
    };
  }

  /** Opens sessions until the node that gets the new clients has enough of them. */
  private void openSessions(Session.Kind kind, Machine node) {
    int missing = all.load.sessions();
    for (Session session : sessions) {
      missing -= session.kind == kind && session.node == node ? 1 : 0;
    }
    for (; missing > 0; missing--) {
      TcpConnection tuple = newTuple(newClient());
      Reply reply = send(new Packet(protocol, tuple, null));
      if (reply.isAnswer()) {
        sessions.add(new Session(kind, this, tuple, reply));
        all.tally.recordOpened(kind);
      }
    }
  }

  IpAddress newClient() {
    int number = world.traffic.nextNumber();
    return IpAddress.of(
        new byte[] {100, (byte) (number >> 16), (byte) (number >> 8), (byte) number});
  }

  TcpConnection newTuple(IpAddress client) {
    return new TcpConnection(client, world.traffic.nextNumber(), address, port.port());
  }

  /** Returns the machine to which the clients send their packets now, if ARP names one. */
  @Nullable Machine target() {
    return all.arp.resolve(address).orElse(null);
  }

  /** Returns the present target, and the machines to which the address has moved since a time. */
  Stream<Machine> targetsSince(long time) {
    Machine target = target();
    return world.machines.stream()
        .filter(machine -> machine == target || all.arp.hasArrived(address, machine, time));
  }

  /** Returns whether the machine to which the clients send could serve a new one. */
  boolean works() {
    Machine target = target();
    if (target == null) {
      return false;
    }
    Kernel kernel = world.traffic.kernel(target);
    return kernel.nodePortWorks(service)
        && kernel.proxy.match(new Packet(protocol, newTuple(address), null)) != null;
  }

  Reply send(Packet packet) {
    Machine target = target();
    return target == null ? Reply.NONE : world.traffic.kernel(target).receive(packet);
  }

  /** Sends a request, and closes its connection after the answer. */
  Reply request(TcpConnection tuple) {
    Reply reply = send(new Packet(protocol, tuple, null));
    if (reply.isAccepted()) {
      world.traffic.kernel(reply.node()).conntrack.find(protocol, tuple).close();
    }
    return reply;
  }

  @Override
  public String toString() {
    return service + " at " + address + " " + port;
  }
}
