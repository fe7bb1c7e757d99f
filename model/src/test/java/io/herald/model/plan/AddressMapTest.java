package io.herald.model.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Holds {@link AddressMap} and {@link AddressSet} against the JDK's sorted collections. */
class AddressMapTest {

  private static final int ROUNDS = 300;

  private record Value(IpAddress address, int number) {}

  private final Random random = new Random(1);

  private IpAddress address() {
    IpFamily family = IpFamily.values()[random.nextInt(2)];
    return random.nextInt(10) == 0
        ? IpAddress.last(family)
        : new IpAddress(family, 0, random.nextInt(8));
  }

  private List<Value> values() {
    return Stream.generate(() -> new Value(address(), random.nextInt(2)))
        .limit(random.nextInt(16))
        .toList();
  }

  private static TreeMap<IpAddress, Value> tree(List<Value> values) {
    TreeMap<IpAddress, Value> tree = new TreeMap<>();
    values.forEach(value -> tree.put(value.address(), value));
    return tree;
  }

  @Test
  void map_behavesLikeATreeMap() {
    for (int i = 0; i < ROUNDS; i++) {
      List<Value> values = values();
      AddressMap<Value> map = AddressMap.of(values, Value::address);
      TreeMap<IpAddress, Value> tree = tree(values);
      IpAddress address = address();

      assertThat(List.copyOf(map.entrySet())).isEqualTo(List.copyOf(tree.entrySet()));
      assertThat(List.<Map<IpAddress, Value>>of(tree, AddressMap.copyOf(tree)))
          .allMatch(
              other ->
                  map.equals(other) && other.equals(map) && other.hashCode() == map.hashCode());
      assertThat(map.get(address)).isEqualTo(tree.get(address));
      assertThat(map.headMap(address)).isEqualTo(tree.headMap(address));
      assertThat(map.tailMap(address)).isEqualTo(tree.tailMap(address));
      tree.values().removeIf(value -> value.number() == 0);
      assertThat(map.addressesWhere(value -> value.number() > 0))
          .containsExactlyElementsOf(tree.keySet());
    }
  }

  @Test
  void changesSince_listsEveryAddressWhoseValueDiffers() {
    for (int i = 0; i < ROUNDS; i++) {
      TreeMap<IpAddress, Value> before = tree(values());
      TreeMap<IpAddress, Value> after = tree(values());
      List<AddressMap.Change<Value>> expected = new ArrayList<>();
      Stream.concat(before.keySet().stream(), after.keySet().stream())
          .distinct()
          .sorted()
          .filter(address -> !Objects.equals(before.get(address), after.get(address)))
          .forEach(
              address ->
                  expected.add(
                      new AddressMap.Change<>(address, before.get(address), after.get(address))));

      assertThat(AddressMap.copyOf(after).changesSince(AddressMap.copyOf(before)))
          .isEqualTo(expected);
    }
  }

  @Test
  void set_behavesLikeATreeSet() {
    for (int i = 0; i < ROUNDS; i++) {
      List<IpAddress> first = values().stream().map(Value::address).toList();
      List<IpAddress> second = values().stream().map(Value::address).toList();
      AddressSet set = AddressSet.copyOf(first);
      TreeSet<IpAddress> tree = new TreeSet<>(first);

      assertThat(set).isEqualTo(tree).hasSameHashCodeAs(tree);
      assertThat(set.limit(3)).containsExactlyElementsOf(tree.stream().limit(3).toList());
      for (IpFamily family : IpFamily.values()) {
        assertThat(set.of(family))
            .containsExactlyElementsOf(
                tree.stream().filter(each -> each.family() == family).toList());
      }
      second.forEach(tree::remove);
      assertThat(set.minus(AddressSet.copyOf(second))).containsExactlyElementsOf(tree);
      tree.addAll(second);
      assertThat(set.plus(AddressSet.copyOf(second))).containsExactlyElementsOf(tree);
    }
  }
}
