package io.herald.bootstrap.lifecycle;

import akka.actor.Address;
import java.util.Set;

/** Controls the speaker process. Its methods are thread-safe and do not block. */
public interface SpeakerControl {

  /**
   * Leaves the current cluster and joins another one with a new actor system, while the speaker
   * keeps announcing. The call is ignored during another rejoin or a stop.
   *
   * @param seeds at least one member of the other cluster, excluding this speaker
   */
  void rejoin(Set<Address> seeds, String reason);
}
