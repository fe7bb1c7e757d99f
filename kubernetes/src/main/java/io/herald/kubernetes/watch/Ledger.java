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
 * Decides which objects of one kind the allocator keeps, so that they stay within a {@link Budget}.
 * It does no I/O, and is not thread-safe.
 *
 * <p>All objects are kept until their namespace is <em>over budget</em>. A namespace is over budget
 * once it has exceeded its own limit, or has been the largest when all namespaces together exceeded
 * theirs. From then on, the ledger keeps only those objects of the namespace that {@link
 * Budget#isNeeded} selects. They are kept whole while they fit, and otherwise in the form that
 * {@link Budget#minimum} returns. The namespace stays over budget for the life of the ledger,
 * because the objects that were left out are unknown.
 */
final class Ledger<K, V> {
  /** The objects of one namespace. */
  private final class Account {
    final String namespace;
    final Map<K, Stored<K, V>> objects = new HashMap<>();
    long bytes;
    long limit = budget.bytesPerNamespace();
    boolean overBudget;

    /** Whether the account has a whole object, which could be reduced or left out. */
    boolean reducible;

    Account(String namespace) {
      this.namespace = namespace;
    }

    /**
     * Returns the bytes that count toward the total. Objects that must be kept can take a namespace
     * above its own limit. The bytes above that limit are not counted, because they would put other
     * namespaces over budget.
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
   * Adds or replaces an object, and returns the keys whose kept object may have changed.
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

  /** Returns the kept object with this key, unless it may have been reduced. */
  Optional<Stored<K, V>> getWhole(K key) {
    return overBudget.contains(budget.namespace(key)) ? Optional.empty() : get(key);
  }

  List<Stored<K, V>> all() {
    return accounts.values().stream().flatMap(each -> each.objects.values().stream()).toList();
  }

  /** Returns the namespaces that are over budget, as a view that only grows. */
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
   * Puts a namespace over budget, chooses its objects again, and returns their keys. The smallest
   * objects stay whole, so that ordinary ones do not suffer for oversized ones.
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
