package io.herald.bootstrap.lifecycle;

import akka.actor.Address;
import java.util.Set;

/**
 * Lets an actor make the speaker process join another cluster. Implementations are thread-safe and
 * do not block.
 */
public interface SpeakerControl {

  /**
   * Leaves the current cluster and joins another one with a new actor system, while the speaker
   * keeps announcing its addresses. The call is ignored if the speaker is already rejoining or
   * stopping.
   *
   * @param seeds at least one member of the other cluster, excluding this speaker
   * @param reason the explanation for the log
   */
  void rejoin(Set<Address> seeds, String reason);
}
