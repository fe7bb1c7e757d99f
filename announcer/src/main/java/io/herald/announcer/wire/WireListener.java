package io.herald.announcer.wire;

import io.herald.announcer.arpndp.Conflict;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Receives the events of the {@link Wire}. It is called on its threads and must not block. */
public interface WireListener {

  /** A listener that ignores everything. */
  WireListener NONE = new WireListener() {};

  /** The usable interfaces or their state changed. */
  default void linksChanged(List<Link> links) {}

  /** Another host claims an address that this node answers for. */
  default void conflict(Conflict conflict) {}

  /**
   * The wire has withdrawn these addresses, because this process was paused for so long that other
   * nodes may have taken them over.
   */
  default void silenced(Set<IpAddress> addresses) {}

  /** The kernel of a node whose speaker is down has started or stopped answering probes. */
  default void nodeAnswers(String node, boolean answers) {}

  /**
   * The first answer for an address since it was announced has been sent.
   *
   * @param sinceAnnounced the time from {@link AddressWire#announce} to the answer
   */
  default void firstAnswer(IpAddress address, String link, Duration sinceAnnounced) {}
}
