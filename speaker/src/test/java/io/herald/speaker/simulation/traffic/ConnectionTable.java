package io.herald.speaker.simulation.traffic;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import io.herald.speaker.simulation.VirtualTime;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One kernel's conntrack table. */
final class ConnectionTable {
  private static final long UNANSWERED_TCP = 120_000 * MS;
  private static final long UNACKNOWLEDGED_TCP = 300_000 * MS;
  private static final long ESTABLISHED = 86_400_000 * MS;
  private static final long CLOSED = 10_000 * MS;
  private static final long UNANSWERED_UDP = 30_000 * MS;
  private static final long UDP_STREAM = 120_000 * MS;

  /** A connection without a packet for longer than this is idle or stalled. */
  private static final long RECENT = 1000 * MS;

  private record Key(int protocol, TcpConnection tuple) {}

  /** A connection or flow, and the translation that its first packet got. */
  final class Entry {
    final IpAddress pod;

    /** See {@link PodSocket#source}. */
    final int source;

    /** The Service whose node port the entry leads to, if it is a twin's. It never expires then. */
    @Nullable LoadBalancer twinOf;

    private final Key key;
    private boolean opened;
    private boolean answered;
    private boolean clientWaits;
    private boolean closed;
    private long lastPacketAt = time.now;

    private Entry(Key key, IpAddress pod, int source) {
      this.key = key;
      this.pod = pod;
      this.source = source;
    }

    /** Records a client's packet, and what has come back. */
    void record(Packet packet, Reply reply) {
      lastPacketAt = time.now;
      opened |= packet.isTcpData() || reply.isAccepted();
      answered |= reply.isAccepted();
      clientWaits = !reply.isAccepted();
      if (reply.kind() == Reply.Kind.RESET && key.protocol() != Flow.UDP) {
        close();
        if (!answered) {
          entries.remove(key);
        }
      }
    }

    void close() {
      closed = true;
      lastPacketAt = time.now;
    }

    boolean exists() {
      return entries.get(key) == this;
    }

    void delete() {
      entries.remove(key, this);
    }

    private boolean hasExpired() {
      long lifetime;
      if (key.protocol() == Flow.UDP) {
        lifetime = answered ? UDP_STREAM : UNANSWERED_UDP;
      } else if (closed || !opened) {
        lifetime = closed ? CLOSED : UNANSWERED_TCP;
      } else {
        lifetime = clientWaits ? UNACKNOWLEDGED_TCP : ESTABLISHED;
      }
      return twinOf == null && time.now - lastPacketAt > lifetime;
    }

    Flow flow() {
      TcpConnection tuple = key.tuple();
      return new Flow(
          key.protocol(),
          tuple.source(),
          tuple.sourcePort(),
          tuple.destination(),
          tuple.destinationPort(),
          pod,
          tuple.destinationPort(),
          answered,
          answered,
          state());
    }

    private Flow.TcpState state() {
      boolean recent = time.now - lastPacketAt <= RECENT;
      if (key.protocol() != Flow.TCP || closed || !opened) {
        return Flow.TcpState.OTHER;
      } else if (clientWaits) {
        return recent ? Flow.TcpState.WAITING : Flow.TcpState.STALLED;
      }
      return recent ? Flow.TcpState.WORKING : Flow.TcpState.IDLE;
    }
  }

  private final VirtualTime time;
  private final Map<Key, Entry> entries = new LinkedHashMap<>();

  ConnectionTable(VirtualTime time) {
    this.time = time;
  }

  @Nullable Entry find(int protocol, TcpConnection tuple) {
    Entry entry = entries.get(new Key(protocol, tuple));
    if (entry != null && entry.hasExpired()) {
      entry.delete();
      return null;
    }
    return entry;
  }

  Entry add(int protocol, TcpConnection tuple, IpAddress pod, int source) {
    Entry entry = new Entry(new Key(protocol, tuple), pod, source);
    entries.put(entry.key, entry);
    return entry;
  }

  /** Deletes the entries that match, and returns their number. */
  int deleteIf(Predicate<Entry> unwanted) {
    entries.values().removeIf(Entry::hasExpired);
    int before = entries.size();
    entries.values().removeIf(unwanted);
    return before - entries.size();
  }

  void clear() {
    entries.clear();
  }
}
