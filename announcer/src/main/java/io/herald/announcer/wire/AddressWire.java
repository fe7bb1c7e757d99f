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
 * The operations with which a speaker makes its node answer ARP and NDP for addresses and announce
 * them. Thread-safe; no call blocks.
 *
 * <p>This object is the only record of which addresses the node answers for, and with which epoch.
 * Takeover decisions, metrics, {@code /state} and restarted actors all read that from {@link
 * #announced}. The object belongs to the process, so the node keeps answering while the actor
 * system restarts.
 */
public interface AddressWire {

  /** Returns a live view of the addresses that this node answers for. */
  Map<IpAddress, AnnouncedAddress> announced();

  /**
   * Starts to answer ARP or NDP requests for an address, and sends its gratuitous announcements. If
   * this node already answers for the address, {@code next} replaces its stored state, such as its
   * epoch and interfaces, and the announcements are not repeated on interfaces that already
   * announce it.
   */
  void announce(AnnouncedAddress next);

  /**
   * Sends the whole series of gratuitous announcements for an address again, if this node announces
   * it.
   */
  default void reannounce(IpAddress address) {}

  /**
   * Starts to give an address up. This node keeps answering clients' requests for it, but sends no
   * more gratuitous announcements, even in a conflict. It also ignores the probes of other
   * speakers, so that they find the address unused and can take it. This method is called on the
   * old owner in a hand-over, and on a node that cannot carry the address's traffic.
   */
  void stopAnnouncing(IpAddress address);

  /** Stops answering for {@code address} and discards its counters. No frame is sent. */
  void withdraw(IpAddress address);

  /**
   * Tells the packet I/O that no node takes over an address which is about to be withdrawn. If
   * another host turns out to have it, this node sends the remaining clients there.
   */
  default void release(IpAddress address) {}

  /**
   * Replaces the set of addresses for which this node is a standby. For these addresses the node
   * joins the IPv6 solicited-node groups in advance, so that switches deliver solicitations from
   * the first moment of a takeover. It also records which clients send requests, so that it can
   * update their neighbor caches in a takeover.
   */
  default void standBy(Collection<IpAddress> addresses) {}

  /**
   * Sets the address ranges of the pools, to which the kernel's capture filter is narrowed. While
   * this node announces, probes, stands in or is a standby for an address outside these ranges, all
   * ARP and NDP frames are captured instead.
   */
  default void updatePools(Collection<IpRange> ranges) {}

  /**
   * Sets the MAC addresses of the speakers' nodes, by which frames from speakers are distinguished
   * from those of other hosts.
   */
  default void updateSpeakers(Set<MacAddress> macs) {}

  /**
   * Returns whether this speaker may answer ARP and NDP for nodes whose speaker is down. The
   * setting {@code herald.announcing.stand-in} turns that on or off.
   */
  default boolean canStandIn() {
    return false;
  }

  /**
   * Replaces the set of nodes whose speaker is down and for which this speaker answers ARP and NDP.
   * This speaker answers for such a node only as long as the node's kernel replies to probes;
   * {@link WireListener#nodeAnswers} reports when those replies start and stop.
   */
  default void standIn(Collection<StandInTarget> targets) {}

  /**
   * Replaces the set of addresses whose owner is being drained and for which this node is the next
   * owner. This node answers ARP and NDP requests for them with its own MAC address, so that new
   * clients come here while existing clients stay with the owner. It does not announce these
   * addresses or take ownership of them.
   *
   * @param addresses for each address, the interfaces on which to answer
   */
  default void answerNewClients(Map<IpAddress, LinkSelection> addresses) {}

  /**
   * Looks for another host that has {@code address} or is about to take it, with ARP probes or
   * duplicate address detection on the selected interfaces.
   */
  CompletionStage<ProbeResult> probe(IpAddress address, LinkSelection selection, ProbePlan plan);
}
