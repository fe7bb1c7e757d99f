package io.herald.allocator.report;

import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Limits how fast healthy Services get the conditions that they lack. Not thread-safe. */
final class ConditionBackfill {
  /** How long a term waits before it adds conditions to adopted Services. */
  static final Duration ADOPTION_DELAY = Duration.ofMinutes(1);

  /** The interval between batches of adopted Services that get their conditions. */
  static final Duration ADOPTION_INTERVAL = Duration.ofSeconds(5);

  /** This is two per second, so ten thousand Services take an hour and a half. */
  static final int ADOPTION_BATCH = 10;

  /** Limits the incomplete Services that one pass completes, since new addresses come first. */
  static final int COMPLETION_BATCH = 50;

  /** Services whose address this term wrote before it knew whether it would be announced. */
  private final Set<ServiceKey> incomplete = new HashSet<>();

  private long nextAdoption;
  private boolean adopting;
  private int adoptionsLeft;
  private int completionsLeft;

  void markIncomplete(ServiceKey service) {
    incomplete.add(service);
  }

  /** Renews the allowances. Adoption begins only once there is a plan. */
  void beginPass(Set<ServiceKey> services, boolean planned, long nanos) {
    incomplete.retainAll(services);
    adoptionsLeft = planned ? adoptionsDue(nanos) : 0;
    completionsLeft = COMPLETION_BATCH;
  }

  /** Returns whether the Service lacks a condition and may get it in this pass. */
  boolean admit(Service service) {
    if (service.conditions().containsKey(ServiceCondition.ALLOCATED)
        && service.conditions().containsKey(ServiceCondition.ANNOUNCED)) {
      incomplete.remove(service.key());
      return false;
    }
    if (incomplete.contains(service.key()) && completionsLeft > 0) {
      completionsLeft--;
      return true;
    }
    if (adoptionsLeft > 0) {
      adoptionsLeft--;
      return true;
    }
    return false;
  }

  private int adoptionsDue(long nanos) {
    if (!adopting) {
      adopting = true;
      nextAdoption = nanos + ADOPTION_DELAY.toNanos();
    }
    if (nanos - nextAdoption < 0) {
      return 0;
    }
    nextAdoption = nanos + ADOPTION_INTERVAL.toNanos();
    return ADOPTION_BATCH;
  }
}
