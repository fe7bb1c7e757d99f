package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Classifies another host's use of or probe for an address: a reply to this node's probe, a
 * conflict, or a speaker that needs proof that this node is alive. Called on the capture threads.
 * {@code isProbing} tests whether this node is probing for an address.
 */
public record ForeignClaims(
    Map<IpAddress, WireEntry> entries, Predicate<IpAddress> isProbing, Events events) {

  /** Receives the results. Must not block. */
  public interface Events {

    /** A host has, or is about to take, an address that this node is probing for. */
    void addressInUse(FramePort port, ProbeResult.Held held);

    /** A host claims one of this node's addresses. Called at most once a second per address. */
    void conflict(FramePort port, WireEntry entry, Conflict conflict);
  }

  /** Handles a claim or probe from {@code mac}. {@code now} is a {@link System#nanoTime}. */
  public void claimed(
      FramePort port,
      IpAddress address,
      MacAddress mac,
      boolean fromSpeaker,
      HolderEvidence evidence,
      long now) {
    boolean isProbe = evidence == HolderEvidence.PROBE;
    // Two speakers that probe at the same time must not wait for each other: epochs decide.
    if (!(fromSpeaker && isProbe) && isProbing.test(address)) {
      events.addressInUse(
          port, new ProbeResult.Held(address, mac, port.name(), fromSpeaker, evidence));
    }
    WireEntry entry = entries.get(address);
    if (isProbe || entry == null || !entry.isOn(port)) {
      return;
    }
    entry.conflictsSeen.increment();
    if (fromSpeaker && entry.announces() && entry.provesLifeAt(now)) {
      ArpNdpResponder.sendProofOfLife(port, entry, mac);
    }
    if (isConflict(entry, fromSpeaker, evidence) && entry.reportsConflictAt(now)) {
      boolean lasting = !fromSpeaker || entry.recordCompetitorAt(now);
      events.conflict(port, entry, new Conflict(address, mac, port.name(), fromSpeaker, lasting));
    }
  }

  /**
   * A reply in a speaker's name may come from a switch's cache after the speaker has died. It
   * counts only while this node is giving up the address, as a sign that the other speaker has
   * taken it.
   */
  private static boolean isConflict(WireEntry entry, boolean fromSpeaker, HolderEvidence evidence) {
    boolean isGratuitousRequest = evidence == HolderEvidence.QUESTION;
    return !fromSpeaker || isGratuitousRequest || !entry.announces();
  }
}
