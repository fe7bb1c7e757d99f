package io.herald.announcer.wire;

import io.herald.health.forwarding.ClientWatch;
import io.herald.model.net.Link;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.packets.capture.CaptureFilter;
import io.herald.packets.capture.PolledCaptures;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.TransportPacket;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Observes the Services' clients with libpcap. It captures the packets that arrive for the pools on
 * the LAN, and the answers and forwarded datagrams that leave on any interface. The kernel's
 * buffers are small, so the work does not grow with the traffic. Not thread-safe.
 */
public final class ClientCapture implements ClientWatch {
  private static final Logger log = LoggerFactory.getLogger(ClientCapture.class);

  /** A buffer with this many packets may have lost others, and among them the answers. */
  private static final int FULL_BUFFER = 100;

  /** How long a Service's ports are remembered. */
  private static final Duration LOOKUP_LIFETIME = Duration.ofMinutes(1);

  private static final int MAX_RUNNING_LOOKUPS = 4;

  private record Lookup(CompletableFuture<Optional<Exposure>> result, long at) {
    boolean isOutdated(long now) {
      return result.isDone() && (result.join().isEmpty() || now - at > LOOKUP_LIFETIME.toNanos());
    }
  }

  private final String node;
  private final Supplier<List<Link>> links;
  private final Function<ServiceKey, Optional<Exposure>> services;
  private final PolledCaptures captures = new PolledCaptures();
  private final Map<ServiceKey, Lookup> lookups = new HashMap<>();
  private Optional<CaptureFilter> filter = Optional.empty();
  private boolean warned;

  /**
   * Creates a watch that captures nothing until it is sampled.
   *
   * @param services reads a Service from the API server, and may block
   */
  public ClientCapture(
      String node, Supplier<List<Link>> links, Function<ServiceKey, Optional<Exposure>> services) {
    this.node = node;
    this.links = links;
    this.services = services;
  }

  @Override
  public Sample sample(Plan plan) {
    CaptureFilter pools = CaptureFilter.of(plan.pools());
    if (!filter.equals(Optional.of(pools))) {
      stop();
      filter = Optional.of(pools);
    }
    try {
      captures.openOnAllInterfaces(pools.answers());
      for (Link link : links.get()) {
        if (link.carrier()) {
          captures.open(link, pools.requests());
        }
      }
    } catch (IOException e) {
      if (!warned) {
        log.atWarn().addKeyValue("reason", e.getMessage()).log("cannot observe the clients");
      }
      warned = true;
      return Sample.NO_CLIENTS;
    }
    lookups.values().removeIf(lookup -> lookup.isOutdated(System.nanoTime()));
    // Read the requests first, so that their answers have had time to leave.
    List<TransportPacket> received = poll(pools.requests(), EthernetFrame.HEADER_LENGTH);
    List<TransportPacket> sent = poll(pools.answers(), TransportPacket.COOKED_HEADER_LENGTH);
    Sample sample = new ClientPackets(node, plan, this::exposure).judge(received, sent);
    return sent.size() >= FULL_BUFFER && sample != Sample.ACCEPTED ? Sample.SERVED : sample;
  }

  private List<TransportPacket> poll(String expression, int headerLength) {
    List<TransportPacket> packets = new ArrayList<>();
    captures.poll(
        expression,
        (link, frame) -> TransportPacket.decode(frame, headerLength).ifPresent(packets::add));
    return packets;
  }

  /** Returns the ports of a Service if they have been read, and otherwise starts to read them. */
  private Optional<Exposure> exposure(ServiceKey key) {
    Lookup known = lookups.get(key);
    if (known != null) {
      return known.result().getNow(Optional.empty());
    }
    if (lookups.values().stream().filter(other -> !other.result().isDone()).count()
        < MAX_RUNNING_LOOKUPS) {
      var result =
          CompletableFuture.supplyAsync(
                  () -> services.apply(key), task -> Threads.start("herald-ports", task))
              .exceptionally(failure -> Optional.empty());
      lookups.put(key, new Lookup(result, System.nanoTime()));
    }
    return Optional.empty();
  }

  @Override
  public void stop() {
    filter.ifPresent(
        pools -> {
          captures.close(pools.requests());
          captures.close(pools.answers());
        });
    filter = Optional.empty();
    lookups.clear();
    warned = false;
  }
}
