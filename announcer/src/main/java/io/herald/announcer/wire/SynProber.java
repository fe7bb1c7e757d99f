package io.herald.announcer.wire;

import static io.herald.packets.frame.TcpSegment.ACK;
import static io.herald.packets.frame.TcpSegment.RST;
import static io.herald.packets.frame.TcpSegment.SYN;

import io.herald.announcer.standin.Port;
import io.herald.health.forwarding.ProbeWire;
import io.herald.model.report.PodReach;
import io.herald.packets.frame.Endpoint;
import io.herald.packets.frame.TcpSegment;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The {@link ProbeWire} on the open interfaces: sends SYNs, and matches replies to them. */
final class SynProber implements ProbeWire {

  static final int MAX_REMEMBERED = 4096;
  static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

  private record Sent(TcpSegment syn, long at) {}

  private final Supplier<? extends Collection<? extends Port>> ports;
  private final Supplier<OptionalInt> sourcePorts;
  private final LongSupplier nanoTime;

  /** By sequence number, oldest first. Answered probes stay, as a SYN-ACK may be retransmitted. */
  private final Map<Integer, Sent> sent = new LinkedHashMap<>();

  private volatile Consumer<Reply> listener = reply -> {};

  SynProber(
      Supplier<? extends Collection<? extends Port>> ports,
      Supplier<OptionalInt> sourcePorts,
      LongSupplier nanoTime) {
    this.ports = ports;
    this.sourcePorts = sourcePorts;
    this.nanoTime = nanoTime;
  }

  @Override
  public void onReply(Consumer<Reply> listener) {
    this.listener = listener;
  }

  @Override
  public boolean send(Syn probe) {
    // Without a carrier the kernel would take the frame and drop it.
    Port port = port(probe.link()).filter(open -> open.link().carrier()).orElse(null);
    if (port == null) {
      return false;
    }
    OptionalInt sourcePort = sourcePorts.get();
    if (sourcePort.isEmpty()) {
      return false;
    }
    TcpSegment syn =
        TcpSegment.syn(
            new Endpoint(port.mac(), probe.source(), sourcePort.getAsInt()),
            new Endpoint(probe.via(), probe.address(), probe.port()),
            probe.id());
    remember(syn);
    return port.send(syn.encode());
  }

  @Override
  public void cancel(Syn probe) {
    recent(probe.id())
        .map(syn -> TcpSegment.reset(syn.source(), syn.destination(), syn.sequence() + 1))
        .ifPresent(reset -> port(probe.link()).ifPresent(port -> port.send(reset.encode())));
  }

  /**
   * Handles a captured frame.
   *
   * @return whether it is a TCP segment, which concerns no other part of the wire
   */
  boolean onFrame(Port port, byte[] frame) {
    TcpSegment reply = TcpSegment.decode(frame);
    if (reply == null) {
      return false;
    }
    int id = reply.acknowledgment() - 1;
    if (recent(id).filter(syn -> answers(reply, syn)).isEmpty()) {
      return true;
    }
    if (reply.is(SYN | ACK)) {
      Endpoint self =
          new Endpoint(port.mac(), reply.destination().address(), reply.destination().port());
      port.send(TcpSegment.reset(self, reply.source(), reply.acknowledgment()).encode());
    }
    if (reply.is(SYN | ACK) || reply.is(RST | ACK)) {
      listener.accept(
          new Reply(
              id,
              reply.source().mac(),
              reply.is(SYN | ACK),
              wasForwarded(reply),
              reply.hopLimit() <= PodReach.MAX_REMOTE_TTL));
    }
    return true;
  }

  private static boolean answers(TcpSegment reply, TcpSegment syn) {
    return sameSocket(reply.source(), syn.destination())
        && sameSocket(reply.destination(), syn.source());
  }

  /** Ignores MAC addresses, because a reply may take another path than its SYN. */
  private static boolean sameSocket(Endpoint one, Endpoint other) {
    return one.port() == other.port() && one.address().equals(other.address());
  }

  /** A segment made by the node's own kernel still has its initial TTL. */
  private static boolean wasForwarded(TcpSegment reply) {
    return reply.hopLimit() != 64 && reply.hopLimit() != 255;
  }

  private Optional<? extends Port> port(String link) {
    return ports.get().stream().filter(port -> port.name().equals(link)).findFirst();
  }

  private synchronized void remember(TcpSegment syn) {
    // A reused sequence number must move to the end.
    sent.remove(syn.sequence());
    sent.put(syn.sequence(), new Sent(syn, nanoTime.getAsLong()));
    if (sent.size() > MAX_REMEMBERED) {
      sent.remove(sent.keySet().iterator().next());
    }
  }

  private synchronized Optional<TcpSegment> recent(int id) {
    return Optional.ofNullable(sent.get(id))
        .filter(probe -> nanoTime.getAsLong() - probe.at() <= REPLY_TIMEOUT.toNanos())
        .map(Sent::syn);
  }
}
