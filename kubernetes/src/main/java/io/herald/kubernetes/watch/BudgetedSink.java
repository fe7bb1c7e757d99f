package io.herald.kubernetes.watch;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Passes on only those objects of a watch that its {@link Ledger} keeps. Each list starts a new
 * ledger, which applies the budget while the pages arrive. While a namespace is over budget, the
 * kind is listed again after a change, because only a list can show that the namespace fits again.
 */
final class BudgetedSink<K, V> implements Sink<Stored<K, V>> {
  /** The shortest time between a list and the next one that this class asks for. */
  static final Duration MIN_LIST_INTERVAL = Duration.ofSeconds(30);

  /** Keeps the share of time in which the watch is interrupted by these lists below a twentieth. */
  private static final int PAUSE_FACTOR = 20;

  private final Budget<K, V> budget;
  private final Sink<Stored<K, V>> target;
  private final Consumer<Set<String>> overBudget;
  private final LongSupplier nanoTime;
  private Ledger<K, V> ledger;
  private boolean changedSinceList;
  private long nextListAt;

  /**
   * Creates a sink without objects.
   *
   * @param overBudget receives the namespaces that are over budget, before any of their objects is
   *     reduced or left out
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
        // Reuse an unchanged object, so that a repeated list does not double the memory.
        Stored<K, V> shared = ledger.getWhole(object.key()).filter(object::equals).orElse(object);
        next.put(shared, BudgetedSink.this::isKept);
      }

      @Override
      public void complete() {
        long now = nanoTime.getAsLong();
        nextListAt = now + Math.max(MIN_LIST_INTERVAL.toNanos(), PAUSE_FACTOR * (now - begun));
        changedSinceList = false;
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
    return changedSinceList
        && !ledger.overBudget().isEmpty()
        && nanoTime.getAsLong() - nextListAt >= 0;
  }

  @Override
  public void put(Stored<K, V> object) {
    changedSinceList = true;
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
}
