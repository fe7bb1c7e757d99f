package io.herald.kubernetes.watch;

import io.herald.runtime.threads.BackOff;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Filters a watch, so that the cached objects stay within a memory {@link Budget}. A new {@link
 * Ledger} for each list request decides which objects are passed on. While a namespace exceeds its
 * limit, the kind is listed again after that namespace has shrunk, because only a full list can
 * show that it fits again.
 */
final class BudgetedSink<K, V> implements Sink<Stored<K, V>> {
  /**
   * The shortest time between two list requests that check whether a namespace fits into its memory
   * limit again.
   */
  static final Duration MIN_LIST_INTERVAL = Duration.ofSeconds(30);

  /**
   * After a list request, the next one waits at least this many times as long as that request took.
   * Listing interrupts the watch, so it should take only a small share of the time.
   */
  private static final int PAUSE_FACTOR = 20;

  /**
   * The interval between list requests doubles up to this limit while the same namespaces stay over
   * budget, so that a tenant cannot cause frequent lists by deleting objects.
   */
  private static final Duration MAX_LIST_INTERVAL = Duration.ofMinutes(5);

  /**
   * This long after the last list, any change causes a new one. That finds space that other
   * namespaces have freed, and uncached objects that have become smaller.
   */
  private static final Duration FALLBACK_INTERVAL = Duration.ofMinutes(10);

  private final Budget<K, V> budget;
  private final Sink<Stored<K, V>> target;
  private final Consumer<Set<String>> overBudget;
  private final LongSupplier nanoTime;
  private Ledger<K, V> ledger;
  private boolean changedSinceList;
  private boolean shrunkSinceList;
  private final BackOff intervals = BackOff.exact(MIN_LIST_INTERVAL, MAX_LIST_INTERVAL);
  private long listedAt;
  private long nextListAt;

  /**
   * Creates a sink without objects.
   *
   * @param overBudget receives the namespaces that exceed their memory limit, before any of their
   *     objects is dropped or stripped to its essential fields
   */
  BudgetedSink(
      Budget<K, V> budget,
      Sink<Stored<K, V>> target,
      Consumer<Set<String>> overBudget,
      LongSupplier nanoTime) {
    this.budget = budget;
    this.target = target;
    this.overBudget = overBudget;
    this.nanoTime = nanoTime;
    ledger = new Ledger<>(budget);
  }

  @Override
  public Listing<Stored<K, V>> startList() {
    Ledger<K, V> next = new Ledger<>(budget);
    long begun = nanoTime.getAsLong();
    return new Listing<>() {
      @Override
      public void add(Stored<K, V> object) {
        // Reuse the cached instance of an unchanged object, so that listing all objects again does
        // not double the memory use.
        Stored<K, V> shared = ledger.getWhole(object.key()).filter(object::equals).orElse(object);
        next.put(shared, BudgetedSink.this::isKept);
      }

      @Override
      public void complete() {
        long now = nanoTime.getAsLong();
        boolean inVain =
            !ledger.overBudget().isEmpty() && next.overBudget().containsAll(ledger.overBudget());
        if (!inVain) {
          intervals.reset();
        }
        listedAt = now;
        nextListAt = now + Math.max(intervals.next().toNanos(), PAUSE_FACTOR * (now - begun));
        changedSinceList = false;
        shrunkSinceList = false;
        ledger = next;
        overBudget.accept(Set.copyOf(next.overBudget()));
        target.replaceAll(next.all());
      }
    };
  }

  @Override
  public void replaceAll(List<Stored<K, V>> objects) {
    Listing<Stored<K, V>> listing = startList();
    objects.forEach(listing::add);
    listing.complete();
  }

  @Override
  public boolean needsList() {
    long now = nanoTime.getAsLong();
    return !ledger.overBudget().isEmpty()
        && now - nextListAt >= 0
        && (shrunkSinceList || (changedSinceList && now - listedAt >= FALLBACK_INTERVAL.toNanos()));
  }

  @Override
  public void put(Stored<K, V> object) {
    changedSinceList = true;
    shrunkSinceList |=
        isOverBudget(object)
            && ledger
                .get(object.key())
                .filter(cached -> budget.bytes(object.value()) < budget.bytes(cached.value()))
                .isPresent();
    int before = ledger.overBudget().size();
    Set<K> changed = ledger.put(object, this::isKept);
    if (ledger.overBudget().size() > before) {
      overBudget.accept(Set.copyOf(ledger.overBudget()));
    }
    for (K key : changed) {
      ledger
          .get(key)
          .ifPresentOrElse(
              target::put, () -> target.remove(new Stored<>(key, "", "", object.value())));
    }
  }

  @Override
  public void remove(Stored<K, V> object) {
    changedSinceList = true;
    shrunkSinceList |= isOverBudget(object);
    ledger.remove(object.key());
    target.remove(object);
  }

  @Override
  public void absent() {
    target.absent();
  }

  private boolean isKept(K key) {
    return ledger.get(key).isPresent();
  }

  private boolean isOverBudget(Stored<K, V> object) {
    return ledger.overBudget().contains(budget.namespace(object.key()));
  }
}
