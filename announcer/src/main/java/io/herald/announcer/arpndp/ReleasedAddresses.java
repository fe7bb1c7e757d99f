package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.packets.frame.ArpPacket;
import io.herald.packets.frame.EthernetFrame;
import io.herald.packets.frame.NeighborAdvertisement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends the clients of an address that Herald has released to the host that has it now.
 *
 * <p>A node forwards the packets of a client whose ARP or NDP entry is stale. The other host's
 * answers then confirm that entry, although the node drops the rest of each connection. To forward
 * a packet, the node's kernel has to ask for the address. This class watches for the reply, and
 * announces the MAC address in it. It therefore sends nothing for an address that nobody uses.
 *
 * <p>Only {@link #contains} is thread-safe. Times are values of {@link System#nanoTime}.
 */
public final class ReleasedAddresses {

  /** How long an address is watched. An entry that nothing confirms ends within a minute. */
  private static final long WATCH_NANOS = Duration.ofMinutes(2).toNanos();

  private record Watch(IpAddress address, long until) {}

  private record Waiting(IpAddress address, FramePort port, EthernetFrame frame) {}

  private final Map<IpAddress, Watch> watches = new ConcurrentHashMap<>();
  private final Deque<Watch> oldestFirst = new ArrayDeque<>();
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final PacketCeiling ceiling;

  public ReleasedAddresses(PacketCeiling ceiling) {
    this.ceiling = ceiling;
  }

  /** Starts to watch an address that no node is to announce any more. */
  public void add(IpAddress address, long now) {
    var watch = new Watch(address, now + WATCH_NANOS);
    watches.put(address, watch);
    oldestFirst.add(watch);
  }

  /** Stops watching an address, because a speaker has it again. */
  public void remove(IpAddress address) {
    watches.remove(address);
  }

  public boolean contains(IpAddress address) {
    return watches.containsKey(address);
  }

  /** Asks for an address that another host is known to use, without waiting for the kernel. */
  public void askForHolder(IpAddress address, FramePort port) {
    GratuitousSender.conflictCheck(address, port)
        .ifPresent(frame -> waiting.add(new Waiting(address, port, frame)));
  }

  /** Announces once that a host which is no speaker has the address. */
  public void announceHolder(IpAddress address, FramePort port, MacAddress holder) {
    if (watches.remove(address) != null) {
      EthernetFrame frame =
          address.isIpv4()
              ? ArpPacket.gratuitousRequest(holder, address)
              : NeighborAdvertisement.unsolicited(
                  holder, port.advertisementSource(address), address);
      // The frame leaves from this node's MAC address, so that switches do not move the holder's.
      waiting.add(
          new Waiting(
              address, port, new EthernetFrame(frame.destination(), port.mac(), frame.payload())));
    }
  }

  /** Sends the frames that the limits allow, and returns when to call this method again. */
  public long pump(long now) {
    while (!oldestFirst.isEmpty() && now - oldestFirst.element().until() >= 0) {
      Watch ended = oldestFirst.remove();
      watches.remove(ended.address(), ended);
    }
    while (!waiting.isEmpty()) {
      Waiting next = waiting.element();
      ArpBudget budget = ceiling.budget(next.address(), next.port(), now);
      if (ceiling.repeatAt(now) > now) {
        return ceiling.repeatAt(now);
      }
      if (budget.room(now) < 1) {
        return budget.nextChange(now);
      }
      waiting.remove();
      next.port().send(next.frame().encode());
      ceiling.sent(1, now);
      budget.sent(1, now);
    }
    return oldestFirst.isEmpty() ? Long.MAX_VALUE : oldestFirst.element().until();
  }
}
