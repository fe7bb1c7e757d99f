package io.herald.bgp;

import java.util.List;

/** Receives the state of the node's FRR, on the thread of the {@link Router}. */
public interface RouterListener {

  /** Receives the state of all sessions whenever one has changed. */
  void sessions(List<Session> sessions);

  /**
   * Receives the reason why FRR does not have the desired configuration, for example that it
   * rejects a line or does not answer. An empty string means that the problem is over.
   */
  void problem(String cause);

  /**
   * Receives a message for each {@code bgpextras} line that could not be applied, whenever that
   * list changes.
   */
  void refusedExtras(List<String> refusals);
}
