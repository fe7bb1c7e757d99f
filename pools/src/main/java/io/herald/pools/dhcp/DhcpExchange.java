package io.herald.pools.dhcp;

import io.herald.actors.config.DhcpLease;
import io.herald.actors.net.IpAddress;
import io.herald.actors.net.MacAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * One attempt to obtain or renew a lease. It tries every way to keep the current address, and
 * accepts another one only after the server has refused that. Times are monotonic milliseconds.
 */
final class DhcpExchange {
  /** dnsmasq answers nothing for 3 s while it pings an address that it wants to offer. */
  private static final long TIMEOUT = 4_000;

  private static final long AFTER_DECLINE = 1_000;

  /** The network, as seen by one exchange. */
  interface Port {
    void send(DhcpRequest request);

    /** Looks for a host with the address. The result is passed to {@link #onProbe}. */
    void probe(IpAddress address);

    /** Returns why an offered address cannot be used. */
    Optional<String> objection(IpAddress address);
  }

  private enum Step {
    /** Asks any server to extend the lease. Unlike a renewal, this works from every node. */
    INIT_REBOOT(1),
    /** Names the server, which otherwise stays silent if it has lost its database. */
    ASK_OWN_SERVER(1),
    DISCOVER(2),
    /** Asks for the current address, which a server does not offer if it answers ping. */
    ASK_OFFERING_SERVER(1),
    PROBE(1),
    REQUEST_OFFER(2);

    private final int transmissions;

    Step(int transmissions) {
      this.transmissions = transmissions;
    }
  }

  private final String node;
  private final int transaction;
  private final Port port;
  private final Instant began;
  private DhcpLease lease;
  private Step step = Step.DISCOVER;
  private long deadline;
  private long sendAt;
  private boolean declined;
  private boolean refused;
  private boolean finished;
  private Optional<DhcpReply> offer = Optional.empty();
  private String problem = "no DHCP server answers";

  DhcpExchange(DhcpLease lease, String node, int transaction, Port port, Instant began) {
    this.lease = lease;
    this.node = node;
    this.transaction = transaction;
    this.port = port;
    this.began = began.truncatedTo(ChronoUnit.SECONDS);
  }

  void start(long now) {
    enter(lease.address().isPresent() ? Step.INIT_REBOOT : Step.DISCOVER, now);
  }

  /** Returns the updated lease once the attempt has ended. */
  Optional<DhcpLease> result() {
    return finished ? Optional.of(lease) : Optional.empty();
  }

  void onTick(long now) {
    if (finished) {
      return;
    }
    if (now >= deadline) {
      switch (step) {
        case INIT_REBOOT ->
            enter(ownServer().isPresent() ? Step.ASK_OWN_SERVER : Step.DISCOVER, now);
        case ASK_OWN_SERVER -> enter(Step.DISCOVER, now);
        case DISCOVER, ASK_OFFERING_SERVER, PROBE, REQUEST_OFFER -> fail(problem);
      }
    } else if (now >= sendAt) {
      transmit(now);
    }
  }

  void onReply(DhcpReply reply, long now) {
    if (!finished && reply.transaction() == transaction) {
      switch (reply.type()) {
        case OFFER -> onOffer(reply, now);
        case ACK -> onAck(reply);
        case NAK -> onNak(reply, now);
      }
    }
  }

  void onProbe(IpAddress address, Optional<MacAddress> holder, long now) {
    if (finished || step != Step.PROBE || !offered().equals(Optional.of(address))) {
      return;
    }
    if (holder.isEmpty()) {
      enter(Step.REQUEST_OFFER, now);
    } else {
      decline(offer.orElseThrow(), "is in use by the host " + holder.get());
      fail(problem);
    }
  }

  void fail(String reason) {
    lease = lease.failed(node, reason);
    finished = true;
  }

  private void onOffer(DhcpReply reply, long now) {
    // While the lease is valid, another server must not renumber the Service.
    boolean boundToAnother =
        !lease.isExpired(began)
            && ownServer().filter(own -> !own.equals(reply.server())).isPresent();
    if (step != Step.DISCOVER || (boundToAnother && !isCurrent(reply))) {
      return;
    }
    Optional<String> objection =
        isCurrent(reply) ? Optional.empty() : port.objection(reply.address());
    if (objection.isEmpty()) {
      offer = Optional.of(reply);
      problem = "DHCP server " + reply.server() + " makes an offer, but confirms no address";
      // After a refusal, dnsmasq would still grant the old address instead of a reserved one.
      Step otherwise =
          lease.address().isPresent() && !refused ? Step.ASK_OFFERING_SERVER : Step.PROBE;
      enter(isCurrent(reply) ? Step.REQUEST_OFFER : otherwise, now);
    } else if (!declined) {
      decline(reply, objection.get());
      sendAt = Math.min(sendAt, now + AFTER_DECLINE);
    }
  }

  private void onAck(DhcpReply reply) {
    boolean isRequested =
        step == Step.REQUEST_OFFER
            && offered().equals(Optional.of(reply.address()))
            && offeringServer().equals(Optional.of(reply.server()))
            && port.objection(reply.address()).isEmpty();
    if (isCurrent(reply) || isRequested) {
      var grant =
          new DhcpLease.Grant(
              reply.server(), reply.sender(), began.plusSeconds(reply.seconds()), reply.seconds());
      lease = lease.granted(reply.address(), grant, node);
      finished = true;
    }
  }

  private void onNak(DhcpReply reply, long now) {
    if (!offeringServer().or(this::ownServer).equals(Optional.of(reply.server()))) {
      return;
    }
    problem = "DHCP server " + reply.server() + " refuses the address";
    switch (step) {
      case INIT_REBOOT, ASK_OWN_SERVER -> {
        refused = true;
        lease = lease.expiredAt(began);
        enter(Step.DISCOVER, now);
      }
      case ASK_OFFERING_SERVER -> enter(Step.PROBE, now);
      case REQUEST_OFFER -> fail(problem);
      case DISCOVER, PROBE -> {}
    }
  }

  /** The address is never requested first, since that would take it from the host that has it. */
  private void decline(DhcpReply reply, String reason) {
    declined = true;
    problem =
        "DHCP server %s offers %s, which %s".formatted(reply.server(), reply.address(), reason);
    send(DhcpRequest.Type.DECLINE, Optional.of(reply.address()), Optional.of(reply.server()));
  }

  private void enter(Step next, long now) {
    step = next;
    deadline = now + next.transmissions * TIMEOUT;
    transmit(now);
  }

  private void transmit(long now) {
    sendAt = now + TIMEOUT;
    declined = false;
    switch (step) {
      case INIT_REBOOT -> send(DhcpRequest.Type.REQUEST, lease.address(), Optional.empty());
      case ASK_OWN_SERVER -> send(DhcpRequest.Type.REQUEST, lease.address(), ownServer());
      case DISCOVER -> send(DhcpRequest.Type.DISCOVER, lease.address(), Optional.empty());
      case ASK_OFFERING_SERVER -> send(DhcpRequest.Type.REQUEST, lease.address(), offeringServer());
      case PROBE -> port.probe(offered().orElseThrow());
      case REQUEST_OFFER -> send(DhcpRequest.Type.REQUEST, offered(), offeringServer());
    }
  }

  private void send(
      DhcpRequest.Type type, Optional<IpAddress> address, Optional<IpAddress> server) {
    port.send(new DhcpRequest(type, transaction, lease, address, server));
  }

  private boolean isCurrent(DhcpReply reply) {
    return lease.address().equals(Optional.of(reply.address()));
  }

  private Optional<IpAddress> ownServer() {
    return lease.grant().map(DhcpLease.Grant::server);
  }

  private Optional<IpAddress> offered() {
    return offer.map(DhcpReply::address);
  }

  private Optional<IpAddress> offeringServer() {
    return offer.map(DhcpReply::server);
  }
}
