package io.herald.announcer.wire;

import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.standin.StandInTarget;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Announces addresses, and holds the state of the addresses that this node answers for. It belongs
 * to the process, so it keeps answering while the actor system restarts. Thread-safe; no call
 * blocks.
 */
public interface AddressWire {

  /** Returns a live view of the addresses that this node answers for. */
  Map<IpAddress, AnnouncedAddress> announced();

  /**
   * Answers for an address and announces it. If it is announced already, this changes the claim and
   * the interfaces; interfaces that stay do not announce it again.
   */
  void announce(AnnouncedAddress next);

  /** Repeats the announcements of an address from the beginning. */
  default void reannounce(IpAddress address) {}

  /**
   * Keeps answering clients for an address, but stops announcing and defending it, and ignores
   * other speakers' probes so that they can take it. This is for the old owner in a planned move,
   * and for a node that cannot carry the traffic.
   */
  void stopAnnouncing(IpAddress address);

  /** Stops answering for {@code address} and drops its counters. Nothing is sent. */
  void withdraw(IpAddress address);

  /**
   * Prepares to take over exactly these addresses. It joins their multicast groups so that switches
   * deliver solicitations at once, and records their clients so that it can update their caches.
   */
  default void standBy(Collection<IpAddress> addresses) {}

  /**
   * Sets the pools' ranges. The kernel captures only frames that concern them, unless an address
   * outside the pools is announced, joined or probed.
   */
  default void updatePools(Collection<IpRange> ranges) {}

  /** Sets the speakers' MAC addresses, which distinguish speakers from foreign hosts. */
  default void updateSpeakers(Set<MacAddress> macs) {}

  /** Whether this node may stand in for others. */
  default boolean canStandIn() {
    return false;
  }

  /**
   * Stands in for exactly these nodes, as long as their kernels answer. {@link
   * WireListener#nodeAnswers} reports whether they do.
   */
  default void standIn(Collection<StandInTarget> targets) {}

  /**
   * Answers new clients for exactly these addresses, whose owners are retiring. This claims nothing
   * and announces nothing.
   *
   * @param addresses each with the interfaces to answer on
   */
  default void answerNewClients(Map<IpAddress, LinkSelection> addresses) {}

  /**
   * Looks for another host that has {@code address} or is about to take it, with ARP probes or
   * duplicate address detection on the selected interfaces.
   */
  CompletionStage<ProbeResult> probe(IpAddress address, LinkSelection selection, ProbePlan plan);
}
