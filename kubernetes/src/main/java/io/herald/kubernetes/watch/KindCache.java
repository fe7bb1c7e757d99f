package io.herald.kubernetes.watch;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Caches the objects of one kind and reports only real changes. Guarded by the store's lock. */
final class KindCache<K, V> implements Sink<Stored<K, V>> {

  private final Object lock;
  private final Listener<K, V> listener;
  private final Runnable onPresence;
  private final Map<K, String> versions = new HashMap<>();
  private final Map<K, V> values = new HashMap<>();
  private boolean synced;

  /** The number of consecutive responses in which the server did not know the kind. */
  private int absences;

  private boolean blank;
  private @Nullable Map<K, V> view;

  /** {@code onPresence} runs at the first sync and when the CRD is added or removed. */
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
   * Keeps the cached objects, because the server may be missing the kind only briefly. If the CRD
   * is really deleted, the watch reports the deletion of each object; see {@link #isBlank}.
   */
  @Override
  public void absent() {
    synchronized (lock) {
      absences++;
      blank = true;
      synced = true;
      if (absences <= 2) {
        onPresence.run();
      }
    }
  }

  private void set(Stored<K, V> object) {
    K name = object.key();
    String version = object.version();
    blank = false;
    if (version.equals(versions.get(name)) && !version.isEmpty()) {
      return;
    }
    V value = object.value();
    versions.put(name, version);
    V old = values.put(name, value);
    if (!value.equals(old)) {
      view = null;
      listener.onChange(name, old, value);
    }
  }

  private void drop(K name) {
    versions.remove(name);
    V old = values.remove(name);
    if (old != null) {
      view = null;
      listener.onChange(name, old, null);
    }
  }

  /** Returns the cached value, or null. */
  @Nullable V value(K name) {
    synchronized (lock) {
      return values.get(name);
    }
  }

  boolean has(K name) {
    return value(name) != null;
  }

  /** Returns whether the cache has exactly these objects in these versions. */
  boolean isAt(Map<K, String> listed) {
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

  /** Returns whether the cache is empty because the CRD is or was missing, not by intent. */
  boolean isBlank() {
    return blank && values.isEmpty();
  }

  /** Returns whether the server has reported the kind as missing only once so far. */
  boolean isAbsentOnce() {
    return absences == 1;
  }

  /** Returns whether the kind has just gone missing although objects are cached. */
  boolean hasJustVanished() {
    return isAbsentOnce() && !values.isEmpty();
  }

  /** Returns an immutable copy, which is reused until something changes. */
  Map<K, V> view() {
    Map<K, V> current = view;
    if (current == null) {
      current = Map.copyOf(values);
      view = current;
    }
    return current;
  }

  /** Is notified of changes while the store's lock is held. */
  @FunctionalInterface
  interface Listener<K, V> {
    /** {@code from} is null for a new object, {@code to} for a deleted one. */
    void onChange(K key, @Nullable V from, @Nullable V to);
  }
}
