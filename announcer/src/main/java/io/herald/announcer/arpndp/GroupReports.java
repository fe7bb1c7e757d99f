package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.packets.frame.MulticastListenerReport;
import io.herald.packets.frame.NeighborDiscovery;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Repeats the MLD report of an interface's multicast groups six times in the 5 s after the
 * interface has come up. The kernel sends its report only when the carrier appears, when the switch
 * may not be forwarding yet. A switch with MLD snooping would then deliver no neighbor
 * solicitations until its next query, which takes 10 s on a Linux bridge. The groups themselves are
 * joined by {@code GroupMembership}.
 *
 * <p>Not thread-safe. The caller supplies the time, as a value of {@link System#nanoTime}.
 */
public final class GroupReports {

  private static final long MILLI = 1_000_000;
  private static final long[] REPEATS_MILLIS = {50, 200, 500, 1000, 2000, 5000};

  private static final class Repeats {
    final long start;
    int next;

    Repeats(long start) {
      this.start = start;
    }

    long due() {
      return start + REPEATS_MILLIS[next] * MILLI;
    }
  }

  private final Map<FramePort, Repeats> running = new HashMap<>();
  private final Collection<IpAddress> groups;

  /**
   * Creates a sender of MLD reports for {@code groups}, a live view of the joined multicast groups
   * that other threads may change.
   */
  public GroupReports(Collection<IpAddress> groups) {
    this.groups = groups;
  }

  /** Schedules the repeated MLD reports for an interface that has just come up. */
  public void start(FramePort port, long now) {
    running.put(port, new Repeats(now));
  }

  public void forget(FramePort port) {
    running.remove(port);
  }

  /**
   * Sends the MLD reports that are due. Returns the time at which to call this method again, or
   * {@link Long#MAX_VALUE} if none is scheduled.
   */
  public long pump(long now) {
    long next = Long.MAX_VALUE;
    Iterator<Map.Entry<FramePort, Repeats>> entries = running.entrySet().iterator();
    while (entries.hasNext()) {
      Map.Entry<FramePort, Repeats> entry = entries.next();
      Repeats repeats = entry.getValue();
      if (repeats.due() - now <= 0) {
        report(entry.getKey());
        repeats.next++;
      }
      if (repeats.next == REPEATS_MILLIS.length) {
        entries.remove();
      } else {
        next = Math.min(next, repeats.due());
      }
    }
    return next;
  }

  private void report(FramePort port) {
    IpAddress source = port.advertisementSource(NeighborDiscovery.UNSPECIFIED);
    List<IpAddress> batch = new ArrayList<>();
    for (IpAddress group : groups) {
      batch.add(group);
      if (batch.size() == MulticastListenerReport.MAX_GROUPS) {
        port.send(MulticastListenerReport.of(port.mac(), source, batch).encode());
        batch.clear();
      }
    }
    if (!batch.isEmpty()) {
      port.send(MulticastListenerReport.of(port.mac(), source, batch).encode());
    }
  }
}
