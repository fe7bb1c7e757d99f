package io.herald.model.snapshot;

import io.herald.model.net.Hashes;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map whose versions share their unchanged buckets. Changing a few entries, and
 * finding out which entries two versions differ in, therefore visits only the buckets concerned.
 */
public final class PersistentMap<K, V> extends AbstractMap<K, V> {
  private static final int BUCKET_BITS = 7;
  private static final int BUCKETS = 1 << BUCKET_BITS;

  private final List<Map<K, V>> buckets;
  private final int size;

  private PersistentMap(List<Map<K, V>> buckets, int size) {
    this.buckets = buckets;
    this.size = size;
  }

  public static <K, V> PersistentMap<K, V> empty() {
    return new PersistentMap<>(Collections.nCopies(BUCKETS, Map.of()), 0);
  }

  /** Returns a map with the same entries, which is the argument itself if that is persistent. */
  public static <K, V> PersistentMap<K, V> copyOf(Map<K, V> map) {
    return map instanceof PersistentMap<K, V> persistent
        ? persistent
        : PersistentMap.<K, V>empty().updated(map.keySet(), map::get);
  }

  /**
   * Returns a version in which each of the keys has the value that the function returns for it, or
   * none if that is null. A value stays the same object if the new one is equal, and so does the
   * map if all are.
   */
  public PersistentMap<K, V> updated(Collection<K> keys, Function<K, @Nullable V> values) {
    Map<Integer, Map<K, V>> edited = new HashMap<>();
    for (K key : keys) {
      V value = values.apply(key);
      if (!Objects.equals(value, get(key))) {
        edited
            .computeIfAbsent(bucketOf(key), index -> new HashMap<>(buckets.get(index)))
            .compute(key, (same, old) -> value);
      }
    }
    if (edited.isEmpty()) {
      return this;
    }
    List<Map<K, V>> next = new ArrayList<>(buckets);
    edited.forEach((index, bucket) -> next.set(index, Map.copyOf(bucket)));
    return new PersistentMap<>(next, next.stream().mapToInt(Map::size).sum());
  }

  /** Returns the keys that only one of the maps has, or whose values differ. */
  @SuppressWarnings("ReferenceEquality") // A shared bucket needs no comparison.
  public static <K, V> Set<K> changedKeys(Map<K, V> earlier, Map<K, V> later) {
    List<Map<K, V>> before = copyOf(earlier).buckets;
    List<Map<K, V>> after = copyOf(later).buckets;
    Set<K> changed = new HashSet<>();
    for (int index = 0; index < BUCKETS; index++) {
      if (before.get(index) != after.get(index)) {
        addMissing(before.get(index), after.get(index), changed);
        addMissing(after.get(index), before.get(index), changed);
      }
    }
    return changed;
  }

  private static <K, V> void addMissing(Map<K, V> from, Map<K, V> in, Set<K> missing) {
    from.forEach(
        (key, value) -> {
          if (!Objects.equals(value, in.get(key))) {
            missing.add(key);
          }
        });
  }

  private static int bucketOf(Object key) {
    return Hashes.spread(key.hashCode()) >>> (Integer.SIZE - BUCKET_BITS);
  }

  @Override
  public @Nullable V get(Object key) {
    return buckets.get(bucketOf(key)).get(key);
  }

  @Override
  public V getOrDefault(Object key, V absent) {
    return buckets.get(bucketOf(key)).getOrDefault(key, absent);
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<K, V>> iterator() {
        return buckets.stream().flatMap(bucket -> bucket.entrySet().stream()).iterator();
      }

      @Override
      public int size() {
        return size;
      }
    };
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PersistentMap<?, ?> map
        ? size == map.size && buckets.equals(map.buckets)
        : super.equals(other);
  }

  @Override
  public int hashCode() {
    return buckets.stream().mapToInt(Map::hashCode).sum();
  }
}
