package io.herald.speaker.startup;

import io.herald.model.plan.PlanVersion;
import java.util.EnumSet;
import java.util.Set;

/**
 * Runs a callback once, as soon as this speaker is able to take over addresses. That is when its
 * shard of announcers runs and it has received a plan. Thread-safe.
 */
public final class TakeoverGate {
  private enum Prerequisite {
    SHARD,
    PLAN
  }

  private final Set<Prerequisite> missing = EnumSet.allOf(Prerequisite.class);
  private final Runnable onOpen;

  public TakeoverGate(Runnable onOpen) {
    this.onOpen = onOpen;
  }

  public void recordShardStarted() {
    fulfil(Prerequisite.SHARD);
  }

  void recordPlan(PlanVersion version) {
    if (!version.equals(PlanVersion.NONE)) {
      fulfil(Prerequisite.PLAN);
    }
  }

  private synchronized void fulfil(Prerequisite prerequisite) {
    if (missing.remove(prerequisite) && missing.isEmpty()) {
      onOpen.run();
    }
  }
}
