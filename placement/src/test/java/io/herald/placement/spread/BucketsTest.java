package io.herald.placement.spread;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.herald.model.spread.SpreadAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class BucketsTest {
  private static Map<String, Long> owners(List<List<String>> buckets) {
    return buckets.stream()
        .collect(Collectors.groupingBy(nodes -> nodes.get(0), Collectors.counting()));
  }

  private static List<List<String>> assign(
      List<List<String>> previous, Map<String, Integer> weights) {
    return Buckets.assign(previous, weights, Set.of("a", "b", "c", "d"));
  }

  @Test
  void shares_followTheWeights() {
    assertThat(owners(assign(Buckets.UNASSIGNED, Map.of("a", 1, "b", 1, "c", 2))))
        .isEqualTo(Map.of("a", 32L, "b", 32L, "c", 64L));
  }

  @Test
  void newNode_takesOnlyItsShare_andEachBucketListsItsFormerNode() {
    var before = assign(Buckets.UNASSIGNED, Map.of("a", 1, "b", 1, "c", 1));
    var after = assign(before, Map.of("a", 1, "b", 1, "c", 1, "d", 1));

    var moved =
        IntStream.range(0, SpreadAddress.BUCKETS)
            .filter(i -> !before.get(i).equals(after.get(i)))
            .boxed()
            .toList();
    assertThat(moved)
        .hasSize(32)
        .allMatch(i -> after.get(i).equals(List.of("d", before.get(i).get(0))));
  }

  @Test
  void drainedNode_staysListed_andGetsItsOwnBucketsBack() {
    var all = Map.of("a", 1, "b", 1, "c", 1, "d", 1);
    var before = assign(Buckets.UNASSIGNED, all);
    var drained = assign(before, Map.of("a", 1, "b", 1, "c", 1));

    assertThat(owners(drained)).doesNotContainKey("d");
    assertThat(drained.stream().filter(nodes -> nodes.contains("d"))).hasSize(32);
    assertThat(assign(drained, all).stream().map(nodes -> nodes.get(0)))
        .isEqualTo(before.stream().map(nodes -> nodes.get(0)).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 5, 8, 30})
  void anySeriesOfChanges_isStableAndBalanced_andForgetsNoNodeWithConnections(int count) {
    Random random = new Random(count);
    var buckets = Buckets.UNASSIGNED;
    Map<String, Integer> pods = new TreeMap<>(Map.of("always", 1));
    for (int step = 0; step < 300; step++) {
      int change = random.nextInt(5) - 1;
      pods.compute("n" + random.nextInt(count - 1), (node, was) -> change < 0 ? null : change);
      Map<String, Integer> weights = new HashMap<>(pods);
      weights.values().removeIf(weight -> weight == 0);
      var next = Buckets.assign(buckets, weights, pods.keySet());

      assertThat(Buckets.assign(next, weights, pods.keySet())).isEqualTo(next);
      int total = weights.values().stream().mapToInt(Integer::intValue).sum();
      assertThat(weights.keySet()).containsAll(owners(next).keySet());
      weights.forEach(
          (node, weight) ->
              assertThat((double) owners(next).getOrDefault(node, 0L))
                  .isCloseTo(128.0 * weight / total, within(1.0)));
      for (int i = 0; i < next.size(); i++) {
        assertThat(next.get(i))
            .containsAll(buckets.get(i).stream().filter(pods::containsKey).toList());
      }
      buckets = next;
    }
  }
}
