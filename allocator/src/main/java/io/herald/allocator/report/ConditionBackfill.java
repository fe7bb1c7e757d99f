package io.herald.allocator.report;

import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Limits how fast the conditions {@code Allocated} and {@code Announced} are added to healthy
 * Services that lack them. Only {@code kubectl wait} needs them there, so these writes must not
 * load the API server.
 *
 * <p>There are two kinds of such Services. An <em>incomplete</em> one got its address from this
 * allocator before the first plan was made, and is completed as soon as possible. An
 * <em>adopted</em> one had its address already, for example from MetalLB. Starting {@link
 * #ADOPTION_DELAY} after the first plan, {@link #ADOPTION_BATCH} of those are written per {@link
 * #ADOPTION_INTERVAL}. Not thread-safe.
 */
final class ConditionBackfill {
  /**
   * How long after its first plan the allocator starts to add missing conditions to Services that
   * had their address before it started.
   */
  static final Duration ADOPTION_DELAY = Duration.ofMinutes(1);

  /** The interval between two batches of existing Services that get their missing conditions. */
  static final Duration ADOPTION_INTERVAL = Duration.ofSeconds(5);

  /**
   * How many existing Services get their missing conditions in one batch. With one batch per {@link
   * #ADOPTION_INTERVAL}, ten thousand Services take an hour and a half.
   */
  static final int ADOPTION_BATCH = 10;

  /**
   * How many Services that got their address before the first plan may get their missing condition
   * in one allocation pass. The limit keeps these writes from delaying those of new addresses.
   */
  static final int COMPLETION_BATCH = 50;

  /**
   * The Services whose address was written without the condition {@code Announced}, because the
   * allocator had not made a plan yet.
   */
  private final Set<ServiceKey> incomplete = new HashSet<>();

  private long nextAdoption;
  private boolean adopting;
  private int adoptionsLeft;
  private int completionsLeft;

  void markIncomplete(ServiceKey service) {
    incomplete.add(service);
  }

  /**
   * Sets how many Services may get their missing conditions in the allocation pass that begins.
   *
   * @param services all Services that exist
   * @param planned whether this pass has made a plan; if not, Services that had their address
   *     before this allocator started have to wait
   */
  void beginPass(Set<ServiceKey> services, boolean planned, long nanos) {
    incomplete.retainAll(services);
    adoptionsLeft = planned ? adoptionsDue(nanos) : 0;
    completionsLeft = COMPLETION_BATCH;
  }

  /**
   * Returns whether the Service lacks a condition and may get it in this allocation pass. If so,
   * the Service counts towards the pass's limit.
   */
  boolean admit(Service service) {
    if (!isNeededBy(service)) {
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

  static boolean isNeededBy(Service service) {
    return !service.conditions().containsKey(ServiceCondition.ALLOCATED)
        || !service.conditions().containsKey(ServiceCondition.ANNOUNCED);
  }

  /** Returns whether {@link #admit} may admit a Service in this allocation pass. */
  boolean admitsAny() {
    return adoptionsLeft > 0 || !incomplete.isEmpty();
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
