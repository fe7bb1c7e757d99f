package io.herald.kubernetes.watch;

import io.herald.model.snapshot.PersistentMap;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Caches the objects of one kind. It notifies its listener only if the cached value changes, so an
 * update of fields that Herald does not use has no effect. Guarded by the lock of the {@link
 * ClusterStore}.
 */
final class KindCache<K, V> implements Sink<Stored<K, V>> {

  private final Object lock;
  private final Listener<K, V> listener;
  private final Runnable onPresence;
  private final Map<K, String> versions = new HashMap<>();
  private final Map<K, V> values = new HashMap<>();
  private boolean synced;

  /**
   * The number of consecutive 404 responses for the whole kind, which mean that its CRD is missing.
   */
  private int absences;

  private boolean noObjectSinceCrdWasMissing;
  private PersistentMap<K, V> view = PersistentMap.empty();

  /** The keys whose values have changed since {@link #view} was made. */
  private Set<K> stale = new HashSet<>();

  /**
   * Creates an empty cache.
   *
   * @param onPresence called when the kind has been listed for the first time or has reappeared,
   *     and after each of the first two consecutive responses that the kind does not exist
   */
  KindCache(Object lock, Listener<K, V> listener, Runnable onPresence) {
    this.lock = lock;
    this.listener = listener;
    this.onPresence = onPresence;
  }

  @Override
  public void replaceAll(List<Stored<K, V>> all) {
    synchronized (lock) {
      Set<K> seen = new HashSet<>();
      for (Stored<K, V> object : all) {
        seen.add(object.key());
        set(object);
      }
      for (K gone : values.keySet().stream().filter(k -> !seen.contains(k)).toList()) {
        drop(gone);
      }
      boolean presenceChanged = !synced || absences > 0;
      synced = true;
      absences = 0;
      if (presenceChanged) {
        onPresence.run();
      }
    }
  }

  @Override
  public void put(Stored<K, V> object) {
    synchronized (lock) {
      set(object);
    }
  }

  /** Adds or updates objects atomically. */
  void putAll(Collection<Stored<K, V>> objects) {
    synchronized (lock) {
      objects.forEach(this::set);
    }
  }

  @Override
  public void remove(Stored<K, V> object) {
    synchronized (lock) {
      drop(object.key());
    }
  }

  /**
   * Records that the server does not know the kind. The cached objects are kept, because the kind
   * may be missing only briefly. If the CRD is really deleted, the watch reports the deletion of
   * each object.
   */
  @Override
  public void absent() {
    synchronized (lock) {
      absences++;
      noObjectSinceCrdWasMissing = true;
      synced = true;
      if (absences <= 2) {
        onPresence.run();
      }
    }
  }

  private void set(Stored<K, V> object) {
    K name = object.key();
    String version = object.version();
    noObjectSinceCrdWasMissing = false;
    V value = object.value();
    // Compare the values as well as the resource versions. When a namespace exceeds its memory
    // limit, an object can arrive again with the same version but only its essential fields.
    if (version.equals(versions.get(name)) && value.equals(values.get(name))) {
      return;
    }
    versions.put(name, version);
    V old = values.put(name, value);
    if (!value.equals(old)) {
      stale.add(name);
      listener.onChange(name, old, value);
    }
  }

  private void drop(K name) {
    versions.remove(name);
    V old = values.remove(name);
    if (old != null) {
      stale.add(name);
      listener.onChange(name, old, null);
    }
  }

  @Nullable V value(K name) {
    synchronized (lock) {
      return values.get(name);
    }
  }

  boolean has(K name) {
    return value(name) != null;
  }

  /**
   * Returns whether the cache holds exactly the objects in {@code listed}, which maps each key to a
   * resource version, and holds them in those versions.
   */
  boolean hasVersions(Map<K, String> listed) {
    synchronized (lock) {
      return versions.equals(listed);
    }
  }

  boolean isSynced() {
    return synced;
  }

  boolean isPresent() {
    return absences == 0;
  }

  /**
   * Returns whether the cache is empty and no object has arrived since the server last reported the
   * CRD as missing. Deleting a CRD also deletes its objects, so the empty cache then does not mean
   * that the operator wanted to remove them.
   */
  boolean isEmptySinceCrdWasMissing() {
    return noObjectSinceCrdWasMissing && values.isEmpty();
  }

  /**
   * Returns whether the latest response said that the kind does not exist, and was the first in a
   * row to say so.
   */
  boolean isAbsentOnce() {
    return absences == 1;
  }

  /**
   * Returns whether the server has just begun to report the kind as missing, although objects of
   * that kind are still cached.
   */
  boolean hasJustVanished() {
    return isAbsentOnce() && !values.isEmpty();
  }

  /** Returns an immutable copy of the cached values, which is reused until something changes. */
  Map<K, V> view() {
    view = view.updated(stale, values::get);
    stale = new HashSet<>();
    return view;
  }

  /** Receives the changes of cached values. It is called while the cache's lock is held. */
  @FunctionalInterface
  interface Listener<K, V> {
    /**
     * Reports that the value for {@code key} has changed. {@code from} is null for a new object,
     * and {@code to} is null for a deleted one.
     */
    void onChange(K key, @Nullable V from, @Nullable V to);
  }
}
