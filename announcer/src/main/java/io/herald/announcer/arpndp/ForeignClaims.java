package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Decides what to do when an ARP or NDP frame shows that another host uses or probes for an
 * address. If this node is probing for that address, the frame is passed to its probe. If this node
 * answers for the address, the frame may be reported as a conflict. If the other host is a speaker,
 * it is also sent a request that shows that this node is alive. The methods are called on the
 * capture threads.
 *
 * @param entries the addresses that this node answers for
 * @param isProbing tests whether this node is probing for an address
 */
public record ForeignClaims(
    Map<IpAddress, WireEntry> entries, Predicate<IpAddress> isProbing, Events events) {

  /**
   * Receives the findings about other hosts that use an address. The methods are called on the
   * capture threads and must not block.
   */
  public interface Events {

    /**
     * Called when another host uses, or is about to take, an address that this node is probing for.
     */
    void addressInUse(FramePort port, ProbeResult.Held held);

    /**
     * Called when another host uses an address that this node answers for, at most once in {@code
     * WireEntry.CONFLICT_INTERVAL_NANOS} for each address.
     */
    void conflict(FramePort port, WireEntry entry, Conflict conflict);
  }

  /**
   * Handles a frame which shows that the host with {@code mac} uses or probes for {@code address}.
   * The time {@code now} is a value of {@link System#nanoTime}.
   */
  public void claimed(
      FramePort port,
      IpAddress address,
      MacAddress mac,
      boolean fromSpeaker,
      HolderEvidence evidence,
      long now) {
    boolean isProbe = evidence == HolderEvidence.PROBE;
    // Pass the frame to this node's running probe, unless it is another speaker's probe. Two
    // speakers that probe at the same time would otherwise both back off. Instead both go on, and
    // the higher epoch keeps the address.
    if (!(fromSpeaker && isProbe) && isProbing.test(address)) {
      events.addressInUse(
          port, new ProbeResult.Held(address, mac, port.name(), fromSpeaker, evidence));
    }
    WireEntry entry = entries.get(address);
    if (isProbe || entry == null || !entry.isOn(port)) {
      return;
    }
    entry.conflictsSeen.increment();
    if (fromSpeaker && entry.announces() && entry.allowsLivenessSignalAt(now)) {
      ArpNdpResponder.sendLivenessSignal(port, entry, mac);
    }
    if (isConflict(entry, fromSpeaker, evidence) && entry.reportsConflictAt(now)) {
      boolean lasting = !fromSpeaker || entry.recordCompetitorAt(now);
      events.conflict(port, entry, new Conflict(address, mac, port.name(), fromSpeaker, lasting));
    }
  }

  /**
   * Returns whether another host's frame for one of this node's addresses is a conflict. A frame
   * from a host that is not a speaker always is, and so is a speaker's gratuitous request. Any
   * other frame with a speaker's MAC address may be a reply from a switch's cache after that
   * speaker has died. It counts only while this node is giving the address up, as a sign that the
   * other speaker has taken it.
   */
  private static boolean isConflict(WireEntry entry, boolean fromSpeaker, HolderEvidence evidence) {
    boolean isGratuitousRequest = evidence == HolderEvidence.QUESTION;
    return !fromSpeaker || isGratuitousRequest || !entry.announces();
  }
}
