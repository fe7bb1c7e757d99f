package io.herald.kubernetes.watch;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which objects of one kind the allocator caches, so that they stay within a memory {@link
 * Budget}. It does no I/O, and is not thread-safe.
 *
 * <p>All objects are kept until their namespace is <em>over budget</em>. A namespace is over budget
 * once it has exceeded its own limit, or has been the largest when all namespaces together exceeded
 * theirs. From then on, the ledger keeps only those objects of the namespace that {@link
 * Budget#isNeeded} selects. They are kept whole while they fit, and otherwise in the form that
 * {@link Budget#minimum} returns. The namespace stays over budget for the life of the ledger,
 * because the objects that were left out are unknown.
 */
final class Ledger<K, V> {
  /** The cached objects of one namespace, and the memory that they use. */
  private final class Account {
    final String namespace;
    final Map<K, Stored<K, V>> objects = new HashMap<>();
    long bytes;
    long limit = budget.bytesPerNamespace();
    boolean overBudget;

    /**
     * Whether memory could still be freed in this namespace, by dropping an object or stripping it
     * to its essential fields.
     */
    boolean reducible;

    Account(String namespace) {
      this.namespace = namespace;
    }

    /**
     * Returns this namespace's memory use, capped at the limit per namespace, as it counts toward
     * the limit for all namespaces. Objects that cannot be dropped may exceed the cap, and other
     * namespaces should not lose objects because of them.
     */
    long share() {
      return Math.min(bytes, budget.bytesPerNamespace());
    }
  }

  private final Budget<K, V> budget;
  private final Map<String, Account> accounts = new HashMap<>();
  private final Set<String> overBudget = new HashSet<>();
  private long totalBytes;

  Ledger(Budget<K, V> budget) {
    this.budget = budget;
  }

  /**
   * Adds or replaces an object, and returns the keys of all cached objects that may have changed.
   * Others may have been dropped or stripped of fields to stay within the memory limits.
   *
   * @param wasKept tests whether the allocator already knows an object
   */
  Set<K> put(Stored<K, V> object, Predicate<K> wasKept) {
    Account account = accounts.computeIfAbsent(budget.namespace(object.key()), Account::new);
    Set<K> changed = new HashSet<>(Set.of(object.key()));
    if (!account.overBudget) {
      keepWhole(account, object);
    } else if (budget.isNeeded(object.value(), wasKept.test(object.key()))) {
      keepMinimum(account, object);
      keepWholeIfItFits(account, object);
    } else {
      drop(account, object.key());
    }
    if (!account.overBudget && account.bytes > account.limit) {
      changed.addAll(reduce(account, wasKept));
    }
    for (var next = largestIfOverTotal(); next.isPresent(); next = largestIfOverTotal()) {
      Account largest = next.get();
      largest.limit =
          largest.overBudget ? Math.min(largest.limit, largest.bytes) / 2 : largest.limit;
      changed.addAll(reduce(largest, wasKept));
    }
    budget.onUse(totalBytes);
    return changed;
  }

  void remove(K key) {
    Account account = accounts.get(budget.namespace(key));
    if (account != null) {
      drop(account, key);
      if (account.objects.isEmpty() && !account.overBudget) {
        accounts.remove(account.namespace);
      }
      budget.onUse(totalBytes);
    }
  }

  Optional<Stored<K, V>> get(K key) {
    return Optional.ofNullable(accounts.get(budget.namespace(key)))
        .map(account -> account.objects.get(key));
  }

  /**
   * Returns the cached object with this key. Returns empty if its namespace exceeds its memory
   * limit, because the object may then lack fields.
   */
  Optional<Stored<K, V>> getWhole(K key) {
    return overBudget.contains(budget.namespace(key)) ? Optional.empty() : get(key);
  }

  List<Stored<K, V>> all() {
    return accounts.values().stream().flatMap(each -> each.objects.values().stream()).toList();
  }

  /** Returns a live view of the namespaces that have exceeded their memory limit. */
  Set<String> overBudget() {
    return overBudget;
  }

  private Optional<Account> largestIfOverTotal() {
    return totalBytes <= budget.totalBytes()
        ? Optional.empty()
        : accounts.values().stream()
            .filter(account -> account.reducible && account.bytes > 0)
            .max(Comparator.comparingLong(account -> account.bytes));
  }

  /**
   * Frees memory in a namespace that exceeds its limit, and returns the keys of the objects that it
   * had. Objects that {@link Budget#isNeeded} rejects are dropped. Of the others, the smallest stay
   * complete as far as they fit, and the rest keep only their essential fields.
   */
  private Set<K> reduce(Account account, Predicate<K> wasKept) {
    account.overBudget = true;
    account.reducible = false;
    overBudget.add(account.namespace);
    List<Stored<K, V>> before = List.copyOf(account.objects.values());
    List<Stored<K, V>> needed =
        before.stream()
            .filter(object -> budget.isNeeded(object.value(), wasKept.test(object.key())))
            .map(object -> Map.entry(budget.bytes(object.value()), object))
            .sorted(Map.Entry.comparingByKey())
            .map(Map.Entry::getValue)
            .toList();
    before.forEach(object -> drop(account, object.key()));
    needed.forEach(object -> keepMinimum(account, object));
    needed.forEach(object -> keepWholeIfItFits(account, object));
    return before.stream().map(Stored::key).collect(Collectors.toSet());
  }

  private void keepMinimum(Account account, Stored<K, V> object) {
    drop(account, object.key());
    budget
        .minimum(object.value())
        .map(value -> new Stored<>(object.key(), object.version(), object.uid(), value))
        .ifPresent(reduced -> keep(account, reduced));
  }

  private void keepWholeIfItFits(Account account, Stored<K, V> object) {
    Stored<K, V> minimum = account.objects.get(object.key());
    long growth =
        budget.bytes(object.value()) - (minimum == null ? 0 : budget.bytes(minimum.value()));
    if (growth <= 0) {
      keep(account, object);
    } else if (account.bytes + growth <= account.limit) {
      keepWhole(account, object);
    }
  }

  private void keepWhole(Account account, Stored<K, V> object) {
    keep(account, object);
    account.reducible = true;
  }

  private void keep(Account account, Stored<K, V> object) {
    drop(account, object.key());
    account.objects.put(object.key(), object);
    charge(account, budget.bytes(object.value()));
  }

  private void drop(Account account, K key) {
    Stored<K, V> old = account.objects.remove(key);
    if (old != null) {
      charge(account, -budget.bytes(old.value()));
    }
  }

  private void charge(Account account, long bytes) {
    totalBytes -= account.share();
    account.bytes += bytes;
    totalBytes += account.share();
  }
}
