package io.herald.announcer.wire;

import io.herald.announcer.arpndp.Conflict;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Receives the events of the packet I/O ({@link Wire}). The methods are called on the thread that
 * also sends announcements and probes, so they must not block.
 */
public interface WireListener {

  WireListener NONE = new WireListener() {};

  /**
   * Called when the set of usable network interfaces or the state of one has changed. The list has
   * all usable interfaces.
   */
  default void linksChanged(List<Link> links) {}

  /**
   * Called when an ARP or NDP frame shows that another host uses an address that this node answers
   * for.
   */
  default void conflict(Conflict conflict) {}

  /**
   * Called after this node has stopped answering for these addresses, because the process was
   * paused for so long that other nodes may have taken them over. The node already answers again
   * for those that no other host uses.
   */
  default void withdrawnAfterStall(Set<IpAddress> addresses) {}

  /**
   * Called when the kernel of {@code node}, whose speaker is down, has started or stopped answering
   * this speaker's ARP or NDP probes.
   */
  default void nodeAnswers(String node, boolean answers) {}

  /**
   * Called when a test has proven that the network drops the replies that stand-ins send on behalf
   * of {@code node}.
   */
  default void standInRepliesDropped(String node) {}

  /**
   * Called after this node has sent its first ARP or NDP reply for an address since it announced
   * that address.
   *
   * @param link the name of the interface that sent the reply
   * @param sinceAnnounced the time from {@link AddressWire#announce} to the reply
   */
  default void firstAnswer(IpAddress address, String link, Duration sinceAnnounced) {}
}
