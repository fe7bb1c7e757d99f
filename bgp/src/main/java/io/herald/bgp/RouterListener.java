package io.herald.bgp;

import java.util.List;

/** Receives the state of the node's FRR, on the thread of the {@link Router}. */
public interface RouterListener {

  /** Receives the state of all sessions whenever one has changed. */
  void sessions(List<Session> sessions);

  /** Reports that FRR rejects a part or does not answer. An empty cause clears the problem. */
  void problem(String cause);

  /** Reports the lines of the extra configuration that were rejected, and why. */
  void refusedExtras(List<String> refusals);
}
