package io.herald.allocator.plan;

import java.time.Duration;

/**
 * Decides when a new Lease holder may first place addresses. A speaker that has not reported yet
 * would count as dead and lose its addresses. And the first speaker of a new cluster would get
 * every address and keep it. So it waits a little for the others. Not thread-safe.
 */
public final class PlacementStart {

  /** How long the first plan waits for further speakers after the first one. */
  public static final Duration WAIT = Duration.ofSeconds(3);

  private boolean started;
  private boolean waited;

  public void waitIsOver() {
    waited = true;
  }

  /** Whether this term has made plans. */
  public boolean hasStarted() {
    return started;
  }

  /** Whether a plan may be made; {@code complete} is true once all expected speakers reported. */
  public boolean mayPlace(int speakers, boolean complete) {
    if (speakers == 0) {
      return false;
    }
    started = started || waited || complete;
    return started;
  }
}
