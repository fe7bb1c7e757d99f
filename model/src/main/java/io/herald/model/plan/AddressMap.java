package io.herald.model.plan;

import io.herald.model.net.IpAddress;
import java.util.AbstractList;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, sorted map from IP addresses to values, in two arrays. It holds the plan and the
 * tables, which have thousands of entries of which few change at a time. Each reader keeps the map
 * that it has seen last, and asks the next one for its {@linkplain #changesSince changes}. That
 * takes microseconds if the unchanged values are the same objects in both.
 */
public final class AddressMap<V> extends AbstractMap<IpAddress, V>
    implements SortedMap<IpAddress, V> {

  /**
   * An address whose value differs between two maps. A value is null if that map lacks the address.
   */
  public record Change<V>(IpAddress address, @Nullable V before, @Nullable V after) {}

  private final AddressSet keys;
  private final List<V> values;

  private AddressMap(AddressSet keys, List<V> values) {
    this.keys = keys;
    this.values = values;
  }

  public static <V> AddressMap<V> empty() {
    return new AddressMap<>(AddressSet.EMPTY, List.of());
  }

  /**
   * Returns a map of these values. If several have the same address, the last one counts. The
   * method is fastest if the values come in a few sorted runs.
   */
  public static <V> AddressMap<V> of(Collection<V> values, Function<V, IpAddress> addressOf) {
    List<V> sorted = new ArrayList<>(values);
    sorted.sort((first, second) -> addressOf.apply(first).compareTo(addressOf.apply(second)));
    IpAddress[] keys = new IpAddress[sorted.size()];
    int size = 0;
    for (int i = 0; i < keys.length; i++) {
      V value = sorted.get(i);
      IpAddress address = addressOf.apply(value);
      if (size == 0 || !address.equals(keys[size - 1])) {
        size++;
      }
      keys[size - 1] = address;
      sorted.set(size - 1, value);
    }
    sorted.subList(size, keys.length).clear();
    return new AddressMap<>(
        new AddressSet(size == keys.length ? keys : Arrays.copyOf(keys, size)), sorted);
  }

  /** Returns a map with these entries, which is the argument itself if that is such a map. */
  public static <V> AddressMap<V> copyOf(Map<IpAddress, V> map) {
    if (map instanceof AddressMap<V> same) {
      return same;
    }
    AddressMap<Entry<IpAddress, V>> entries = of(map.entrySet(), Entry::getKey);
    return entries.mapValues(Entry::getValue);
  }

  /** Returns a map with the same addresses, in which the function has replaced each value. */
  public <W> AddressMap<W> mapValues(Function<V, W> function) {
    List<W> mapped = new ArrayList<>(size());
    values.forEach(value -> mapped.add(function.apply(value)));
    return new AddressMap<>(keys, mapped);
  }

  /** Returns the addresses whose values match. */
  public AddressSet addressesWhere(Predicate<V> wanted) {
    BitSet found = new BitSet(size());
    for (int i = 0; i < size(); i++) {
      if (wanted.test(values.get(i))) {
        found.set(i);
      }
    }
    return keys.select(found);
  }

  /** Returns the addresses that were added, removed or changed since an earlier map, in order. */
  @SuppressWarnings("ReferenceEquality")
  public List<Change<V>> changesSince(AddressMap<V> earlier) {
    List<Change<V>> changes = new ArrayList<>();
    int i = 0;
    int j = 0;
    while (earlier != this && (i < earlier.size() || j < size())) {
      int order;
      if (i == earlier.size() || j == size()) {
        order = j == size() ? -1 : 1;
      } else {
        order = AddressSet.compare(earlier.keys.get(i), keys.get(j));
      }
      IpAddress address = order < 0 ? earlier.keys.get(i) : keys.get(j);
      V before = order <= 0 ? earlier.values.get(i++) : null;
      V after = order >= 0 ? values.get(j++) : null;
      if (!Objects.equals(before, after)) {
        changes.add(new Change<>(address, before, after));
      }
    }
    return changes;
  }

  @Override
  public @Nullable V get(@Nullable Object address) {
    int index = keys.indexOf(address);
    return index < 0 ? null : values.get(index);
  }

  @Override
  public boolean containsKey(@Nullable Object address) {
    return keys.contains(address);
  }

  @Override
  public int size() {
    return keys.size();
  }

  @Override
  public AddressSet keySet() {
    return keys;
  }

  @Override
  public List<V> values() {
    return Collections.unmodifiableList(values);
  }

  @Override
  public Set<Entry<IpAddress, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<IpAddress, V>> iterator() {
        return new AbstractList<Entry<IpAddress, V>>() {
          @Override
          public Entry<IpAddress, V> get(int index) {
            return Map.entry(keys.get(index), values.get(index));
          }

          @Override
          public int size() {
            return keys.size();
          }
        }.iterator();
      }

      @Override
      public Spliterator<Entry<IpAddress, V>> spliterator() {
        return Spliterators.spliterator(this, Spliterator.ORDERED | Spliterator.DISTINCT);
      }

      @Override
      public int size() {
        return keys.size();
      }
    };
  }

  @Override
  public @Nullable Comparator<? super IpAddress> comparator() {
    return null;
  }

  @Override
  public AddressMap<V> subMap(IpAddress from, IpAddress to) {
    return range(keys.countBelow(from), keys.countBelow(to));
  }

  @Override
  public AddressMap<V> headMap(IpAddress to) {
    return range(0, keys.countBelow(to));
  }

  @Override
  public AddressMap<V> tailMap(IpAddress from) {
    return range(keys.countBelow(from), size());
  }

  private AddressMap<V> range(int from, int to) {
    return to - from == size()
        ? this
        : new AddressMap<>(keys.range(from, to), values.subList(from, to));
  }

  @Override
  public IpAddress firstKey() {
    return keyAt(0);
  }

  @Override
  public IpAddress lastKey() {
    return keyAt(size() - 1);
  }

  private IpAddress keyAt(int index) {
    if (isEmpty()) {
      throw new NoSuchElementException();
    }
    return keys.get(index);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof AddressMap<?> map
        ? keys.equals(map.keys) && values.equals(map.values)
        : super.equals(other);
  }

  @Override
  public int hashCode() {
    return entrySet().hashCode();
  }
}
