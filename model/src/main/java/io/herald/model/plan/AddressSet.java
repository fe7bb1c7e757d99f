package io.herald.model.plan;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, sorted set of IP addresses in one array. Two sets are compared in a single pass,
 * which takes microseconds for thousands of addresses if they share most of their objects.
 */
public final class AddressSet extends AbstractSet<IpAddress> {

  public static final AddressSet EMPTY = new AddressSet(new IpAddress[0]);

  private final IpAddress[] sorted;

  AddressSet(IpAddress[] sorted) {
    this.sorted = sorted;
  }

  /** Returns a set of these addresses, which is the argument itself if that is such a set. */
  public static AddressSet copyOf(Collection<IpAddress> addresses) {
    if (addresses instanceof AddressSet set) {
      return set;
    }
    IpAddress[] all = addresses.toArray(IpAddress[]::new);
    Arrays.sort(all);
    int size = 0;
    for (IpAddress address : all) {
      if (size == 0 || !address.equals(all[size - 1])) {
        all[size++] = address;
      }
    }
    return new AddressSet(size == all.length ? all : Arrays.copyOf(all, size));
  }

  /** Returns the addresses that {@code other} lacks, which is this set itself if it lacks all. */
  public AddressSet minus(AddressSet other) {
    BitSet left = new BitSet(sorted.length);
    int j = 0;
    for (int i = 0; i < sorted.length; i++) {
      int order = 1;
      while (j < other.sorted.length && (order = compare(sorted[i], other.sorted[j])) > 0) {
        j++;
      }
      if (order == 0) {
        j++;
      } else {
        left.set(i);
      }
    }
    return select(left);
  }

  /** Returns the addresses of one IP family. */
  public AddressSet of(IpFamily family) {
    return range(countBelow(IpAddress.first(family)), countUpTo(IpAddress.last(family)));
  }

  /** Returns the lowest {@code count} addresses, or all if there are fewer. */
  public AddressSet limit(int count) {
    return range(0, Math.min(count, size()));
  }

  /** Returns the addresses at these positions. */
  AddressSet select(BitSet positions) {
    if (positions.cardinality() == sorted.length) {
      return this;
    }
    IpAddress[] selected = new IpAddress[positions.cardinality()];
    int position = -1;
    for (int i = 0; i < selected.length; i++) {
      position = positions.nextSetBit(position + 1);
      selected[i] = sorted[position];
    }
    return new AddressSet(selected);
  }

  int countBelow(IpAddress address) {
    int index = indexOf(address);
    return index < 0 ? -index - 1 : index;
  }

  private int countUpTo(IpAddress address) {
    return countBelow(address) + (contains(address) ? 1 : 0);
  }

  /** Returns the addresses that are in either set. */
  public AddressSet plus(AddressSet other) {
    if (other.isEmpty()) {
      return this;
    }
    IpAddress[] both = Arrays.copyOf(sorted, sorted.length + other.sorted.length);
    System.arraycopy(other.sorted, 0, both, sorted.length, other.sorted.length);
    return copyOf(Arrays.asList(both));
  }

  @SuppressWarnings("ReferenceEquality")
  static int compare(IpAddress first, IpAddress second) {
    return first == second ? 0 : first.compareTo(second);
  }

  IpAddress get(int index) {
    return sorted[index];
  }

  /** Returns the position of an address, as {@link Arrays#binarySearch} does. */
  int indexOf(@Nullable Object address) {
    return address instanceof IpAddress ? Arrays.binarySearch(sorted, address) : -1;
  }

  AddressSet range(int from, int to) {
    return to - from == size() ? this : new AddressSet(Arrays.copyOfRange(sorted, from, to));
  }

  @Override
  public boolean contains(@Nullable Object address) {
    return indexOf(address) >= 0;
  }

  @Override
  public int size() {
    return sorted.length;
  }

  @Override
  public Iterator<IpAddress> iterator() {
    return Collections.unmodifiableList(Arrays.asList(sorted)).iterator();
  }

  @Override
  public Spliterator<IpAddress> spliterator() {
    return Spliterators.spliterator(sorted, Spliterator.ORDERED | Spliterator.DISTINCT);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof AddressSet set
        ? Arrays.equals(sorted, set.sorted)
        : super.equals(other);
  }

  @Override
  public int hashCode() {
    return Arrays.stream(sorted).mapToInt(IpAddress::hashCode).sum();
  }
}
