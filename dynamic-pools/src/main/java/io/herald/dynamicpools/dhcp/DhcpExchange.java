package io.herald.dynamicpools.dhcp;

import io.herald.model.config.DhcpLease;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.LongStream;

/**
 * One attempt to obtain or renew a DHCP lease, as a state machine. It tries every way to keep the
 * lease's current address, and accepts another one only after the server has refused the current
 * one. Times are monotonic milliseconds.
 */
final class DhcpExchange {
  /**
   * The time in milliseconds to wait for a reply to each message. It must exceed 3 s, for which
   * dnsmasq answers nothing while it pings an address that it wants to offer.
   */
  private static final long TIMEOUT = 4_000;

  private static final int SUGGESTION_DISTANCE = 256;
  private static final int SUGGESTIONS_PER_SIDE = 16;
  private static final String SILENCE = "no DHCP server answers";

  /**
   * The number of failed attempts after which the client gives up a lease's current address, if the
   * DHCP server keeps offering another one and ignores requests for the current one. The client
   * then probes the offered address, and requests it if it is free.
   */
  private static final int MAX_FAILURES = 3;

  /**
   * What one exchange needs from the {@link DhcpClient}: packet I/O, and facts about addresses and
   * the lease's server.
   */
  interface Context {
    void send(DhcpRequest request);

    /**
     * Starts an ARP probe for the address. The result arrives later in {@link
     * DhcpExchange#onProbe}.
     */
    void probe(IpAddress address);

    /** Returns why the pool cannot use an offered address, or empty if it can. */
    Optional<String> whyUnusable(IpAddress address);

    /**
     * Returns whether a Service or this node uses the address, which an ARP probe might not show.
     */
    boolean isInUse(IpAddress address);

    /**
     * Returns whether a host that has answered an ARP probe is likely to have the address, rather
     * than to answer for every address with proxy ARP.
     */
    boolean isCredibleHolder(MacAddress holder, IpAddress address);

    /**
     * Returns the only DHCP server whose replies are accepted, which is the one that granted the
     * lease. Returns empty if any server may answer, because the lease has no server yet or that
     * server has been silent for {@code DhcpClient.SERVER_TIMEOUT}.
     */
    Optional<IpAddress> server();
  }

  private enum Step {
    /**
     * Broadcasts a DHCPREQUEST for the current address, without naming a server. Unlike an ordinary
     * renewal, whose reply goes to the leased address, this works from every node.
     */
    INIT_REBOOT(1),
    /**
     * Repeats the DHCPREQUEST for the current address, and names the server that granted the lease.
     * A server that has lost its database ignores a request that does not name it.
     */
    ASK_OWN_SERVER(1),
    DISCOVER(2),
    /**
     * Requests the current address from a server that has offered a different one. A server that
     * pings before it offers skips the current address, because the Service answers, but may still
     * grant it on request.
     */
    ASK_OFFERING_SERVER(1),
    PROBE(1),
    REQUEST_OFFER(2),
    /**
     * Waits for three times {@link #TIMEOUT} after a DHCPDECLINE, as RFC 2131, 3.1 requires at
     * least 10 s. The attempt stays open during that time, so that no other node starts one for
     * this lease.
     */
    DECLINED(3);

    private final int transmissions;

    Step(int transmissions) {
      this.transmissions = transmissions;
    }
  }

  private final String node;
  private final int transaction;
  private final Context context;
  private final Instant began;
  private DhcpLease lease;
  private Step step = Step.DISCOVER;
  private long deadline;
  private long sendAt;
  private long startedAt;
  private int seconds;
  private boolean refused;
  private boolean finished;
  private Optional<DhcpReply> offer = Optional.empty();
  private Optional<DhcpReply> unusableOffer = Optional.empty();
  private String problem = SILENCE;

  DhcpExchange(DhcpLease lease, String node, int transaction, Context context, Instant began) {
    this.lease = lease;
    this.node = node;
    this.transaction = transaction;
    this.context = context;
    this.began = began.truncatedTo(ChronoUnit.SECONDS);
  }

  void start(long now) {
    startedAt = now;
    enter(lease.address().isPresent() ? Step.INIT_REBOOT : Step.DISCOVER, now);
  }

  /**
   * Returns the lease with the outcome of this attempt, or empty while the attempt is still
   * running.
   */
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
        case ASK_OFFERING_SERVER -> {
          if (lease.attempt().failures() < MAX_FAILURES) {
            fail(problem);
          } else {
            enter(Step.PROBE, now);
          }
        }
        case DISCOVER, PROBE, REQUEST_OFFER, DECLINED -> fail(problem);
      }
    } else if (now >= sendAt) {
      transmit(now);
    }
  }

  boolean isAnsweredBy(DhcpReply reply) {
    return reply.transaction() == transaction;
  }

  void onReply(DhcpReply reply, long now) {
    if (finished || step == Step.DECLINED || !isAnsweredBy(reply)) {
      return;
    }
    if (context.server().filter(own -> !own.equals(reply.server())).isPresent()) {
      if (problem.equals(SILENCE)) {
        problem =
            "DHCP server %s does not answer; Herald turns to %s if that lasts"
                .formatted(context.server().orElseThrow(), reply.server());
      }
      return;
    }
    switch (reply.type()) {
      case OFFER -> onOffer(reply, now);
      case ACK -> onAck(reply);
      case NAK -> onNak(reply, now);
    }
  }

  void onProbe(IpAddress address, Optional<MacAddress> holder, long now) {
    Optional<DhcpReply> probed =
        switch (step) {
          case PROBE -> offer;
          case DISCOVER -> unusableOffer;
          default -> Optional.empty();
        };
    if (finished || probed.filter(reply -> reply.address().equals(address)).isEmpty()) {
      return;
    }
    if (holder.isEmpty()) {
      if (step == Step.PROBE) {
        enter(Step.REQUEST_OFFER, now);
      }
    } else if (context.isCredibleHolder(holder.get(), address)) {
      decline(probed.get(), "is in use by the host " + holder.get(), now);
    } else {
      fail(
          describe(
              probed.get(),
              "the host "
                  + holder.get()
                  + " claims, as it did an earlier offer; turn off that host's proxy ARP"));
    }
  }

  void fail(String reason) {
    lease = lease.failed(node, reason);
    finished = true;
  }

  private void onOffer(DhcpReply reply, long now) {
    if (step != Step.DISCOVER) {
      return;
    }
    Optional<String> whyUnusable =
        isCurrent(reply) ? Optional.empty() : context.whyUnusable(reply.address());
    if (whyUnusable.isEmpty()) {
      offer = Optional.of(reply);
      problem = "DHCP server " + reply.server() + " makes an offer, but confirms no address";
      // If the server offers another address than the lease has, first try to keep the current one
      // by requesting it again. Skip that if the server has just refused the current address, as it
      // does when an administrator has reserved another one for the lease's MAC address. On a
      // second request dnsmasq would grant the old address, so the reservation would never take
      // effect.
      Step otherwise =
          lease.address().isPresent() && !refused ? Step.ASK_OFFERING_SERVER : Step.PROBE;
      enter(isCurrent(reply) ? Step.REQUEST_OFFER : otherwise, now);
    } else if (context.isInUse(reply.address())) {
      decline(reply, whyUnusable.get(), now);
    } else {
      // The pool cannot use the offered address, but it may be free for other clients. Probe it,
      // and decline it only if a host answers, because a server withholds a declined address from
      // all its clients.
      problem = describe(reply, whyUnusable.get());
      unusableOffer = Optional.of(reply);
      context.probe(reply.address());
    }
  }

  private void onAck(DhcpReply reply) {
    boolean isRequested =
        step == Step.REQUEST_OFFER
            && offered().equals(Optional.of(reply.address()))
            && offeringServer().equals(Optional.of(reply.server()))
            && context.whyUnusable(reply.address()).isEmpty();
    if (isCurrent(reply) || isRequested) {
      var grant =
          new DhcpLease.Grant(
              reply.server(), reply.sender(), began.plusSeconds(reply.seconds()), reply.seconds());
      lease = lease.granted(reply.address(), grant, node);
      finished = true;
    }
  }

  private void onNak(DhcpReply reply, long now) {
    // After an offer, accept a DHCPNAK only from the server that made it. Before an offer, accept
    // one only if a server has granted the lease. An address that was recovered from a Service's
    // status has no known server, and an unrelated server must not take it away.
    if (!offeringServer().map(reply.server()::equals).orElse(lease.grant().isPresent())) {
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
      case DISCOVER, PROBE, DECLINED -> {}
    }
  }

  /**
   * Sends a DHCPDECLINE for an offered address that is in use. Unlike in RFC 2131, the address is
   * not requested first, because that would end the lease of the host that has it.
   */
  private void decline(DhcpReply reply, String reason, long now) {
    problem = describe(reply, reason);
    send(DhcpRequest.Type.DECLINE, Optional.of(reply.address()), Optional.of(reply.server()));
    enter(Step.DECLINED, now);
  }

  private static String describe(DhcpReply offer, String reason) {
    return "DHCP server %s offers %s, which %s".formatted(offer.server(), offer.address(), reason);
  }

  /**
   * Returns an address to suggest in the next DHCPDISCOVER, after the server has offered one that
   * the pool cannot use. The server's range is unknown, so successive attempts alternate between
   * usable addresses above and below the offer, and move further away from it.
   */
  private Optional<IpAddress> suggestion(DhcpReply unusable) {
    int failures = lease.attempt().failures();
    long direction = failures % 2 == 0 ? 1 : -1;
    return LongStream.rangeClosed(1, SUGGESTION_DISTANCE)
        .map(distance -> (unusable.address().low() + direction * distance) & 0xffff_ffffL)
        .mapToObj(bits -> new IpAddress(IpFamily.IPV4, 0, bits))
        .filter(address -> context.whyUnusable(address).isEmpty())
        .skip(failures / 2 % SUGGESTIONS_PER_SIDE)
        .findFirst();
  }

  private void enter(Step next, long now) {
    step = next;
    deadline = now + next.transmissions * TIMEOUT;
    transmit(now);
  }

  private void transmit(long now) {
    sendAt = now + TIMEOUT;
    // Update the "secs" field only until an offer has arrived. The DHCPREQUEST for an offer must
    // repeat the value of the DHCPDISCOVER (RFC 2131, 3.1).
    if (offer.isEmpty()) {
      seconds = (int) ((now - startedAt) / 1000);
    }
    switch (step) {
      case INIT_REBOOT -> send(DhcpRequest.Type.REQUEST, lease.address(), Optional.empty());
      case ASK_OWN_SERVER -> send(DhcpRequest.Type.REQUEST, lease.address(), ownServer());
      case DISCOVER ->
          send(
              DhcpRequest.Type.DISCOVER,
              unusableOffer.flatMap(this::suggestion).or(lease::address),
              Optional.empty());
      case ASK_OFFERING_SERVER -> send(DhcpRequest.Type.REQUEST, lease.address(), offeringServer());
      case PROBE -> context.probe(offered().orElseThrow());
      case REQUEST_OFFER -> send(DhcpRequest.Type.REQUEST, offered(), offeringServer());
      case DECLINED -> {}
    }
  }

  private void send(
      DhcpRequest.Type type, Optional<IpAddress> address, Optional<IpAddress> server) {
    context.send(new DhcpRequest(type, transaction, seconds, lease, address, server));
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
