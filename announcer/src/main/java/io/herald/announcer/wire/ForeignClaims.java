package io.herald.announcer.wire;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.MacAddress;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Classifies another host's claim or probe: it may be the result of this node's probe, a conflict,
 * or come from a speaker that needs proof that this node is alive. Called on the capture threads.
 */
final class ForeignClaims {

  /** Receives the results. Must not block. */
  interface Events {

    /** A host has, or is about to take, an address that this node is probing for. */
    void found(FramePort port, ProbeResult.Held held);

    /** A host claims one of this node's addresses. Called at most once a second per address. */
    void conflict(FramePort port, AddressEntry answer, Conflict conflict);
  }

  private final Map<IpAddress, AddressEntry> answers;
  private final Predicate<IpAddress> probed;
  private final Events events;

  /** {@code probed} tests whether this node is probing for an address. */
  ForeignClaims(Map<IpAddress, AddressEntry> answers, Predicate<IpAddress> probed, Events events) {
    this.answers = answers;
    this.probed = probed;
    this.events = events;
  }

  /** Handles a claim or probe from {@code mac}. {@code now} is a {@link System#nanoTime}. */
  void claimed(
      FramePort port,
      IpAddress address,
      MacAddress mac,
      boolean speaker,
      Evidence evidence,
      long now) {
    boolean probes = evidence == Evidence.PROBE;
    // Two speakers that probe at the same time must not wait for each other: epochs decide.
    if (!(speaker && probes) && probed.test(address)) {
      events.found(port, new ProbeResult.Held(address, mac, port.name(), speaker, evidence));
    }
    AddressEntry answer = answers.get(address);
    if (probes || answer == null || !answer.isOn(port)) {
      return;
    }
    answer.conflictsSeen.increment();
    if (speaker && answer.announces() && answer.provesLifeAt(now)) {
      Responder.sendProofOfLife(port, answer, mac);
    }
    if (isConflict(answer, speaker, evidence) && answer.reportsConflictAt(now)) {
      events.conflict(port, answer, new Conflict(address, mac, port.name(), speaker));
    }
  }

  /**
   * A reply in a speaker's name may come from a switch's cache after the speaker has died. It
   * counts only while this node is giving up the address, as a sign that the other speaker has
   * taken it.
   */
  private static boolean isConflict(AddressEntry answer, boolean speaker, Evidence evidence) {
    return !speaker || evidence == Evidence.QUESTION || !answer.announces();
  }
}
