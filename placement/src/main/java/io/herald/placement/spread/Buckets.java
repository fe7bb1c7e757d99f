package io.herald.placement.spread;

import io.herald.model.spread.SpreadAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Assigns the buckets of a spread address to nodes in proportion to their weights, and moves as few
 * buckets as possible.
 *
 * <p>Herald's nftables rules hash each connection into one of {@link SpreadAddress#BUCKETS}
 * buckets. Each bucket has a list of nodes: first its owner, which gets the new connections, and
 * then its former owners, which may still have open ones. A former owner stays listed as long as it
 * has pods, so nobody has to count connections. A bucket whose list is full moves only if its owner
 * gets no new connections any more.
 */
final class Buckets {
  /**
   * The most nodes that a bucket lists as its owner and former owners. A bucket with a full list is
   * not moved merely to improve the balance, since that would drop a node that may have
   * connections.
   */
  static final int MAX_NODES = SpreadAddress.MAX_LISTED;

  /** The buckets of a newly spread address, none of which has a node yet. */
  static final List<List<String>> UNASSIGNED =
      Collections.nCopies(SpreadAddress.BUCKETS, List.of());

  private final List<List<String>> lists;

  /**
   * For each node that gets new connections, how many more buckets it should own. The number is
   * negative if the node owns too many.
   */
  private final SortedMap<String, Integer> bucketDeficits = new TreeMap<>();

  private Buckets(List<List<String>> previous, Set<String> withConnections) {
    lists = new ArrayList<>(previous);
    lists.replaceAll(
        nodes ->
            withConnections.containsAll(nodes)
                ? nodes
                : nodes.stream().filter(withConnections::contains).toList());
  }

  /**
   * Returns the new list of nodes for each bucket, with the bucket's owner first and its former
   * owners after it. Calling the method again with its own result changes nothing.
   *
   * @param previous the current list of each bucket
   * @param weights a positive weight for each node that is to get new connections
   * @param withConnections the nodes that may have connections; all other nodes are removed from
   *     the lists
   */
  static List<List<String>> assign(
      List<List<String>> previous, Map<String, Integer> weights, Set<String> withConnections) {
    Buckets buckets = new Buckets(previous, withConnections);
    if (!weights.isEmpty()) {
      buckets.setQuotas(weights);
      buckets.balance();
    }
    if (buckets.lists.equals(previous)) {
      return previous;
    }
    Map<List<String>, List<String>> shared = new HashMap<>();
    return buckets.lists.stream()
        .map(nodes -> shared.computeIfAbsent(nodes, same -> same))
        .toList();
  }

  /**
   * Computes how many buckets each node has to gain or lose to match its weight. The buckets that
   * remain after rounding down go first to nodes that already own more than their rounded share,
   * which avoids moves.
   */
  private void setQuotas(Map<String, Integer> weights) {
    long total = weights.values().stream().mapToLong(Integer::longValue).sum();
    weights.forEach(
        (node, weight) -> bucketDeficits.put(node, (int) ((long) weight * lists.size() / total)));
    int left = lists.size() - bucketDeficits.values().stream().mapToInt(Integer::intValue).sum();
    lists.forEach(
        nodes -> bucketDeficits.computeIfPresent(owner(nodes), (node, count) -> count - 1));
    ToLongFunction<String> remainder = node -> (long) weights.get(node) * lists.size() % total;
    List<String> roundedUp =
        bucketDeficits.keySet().stream()
            .filter(node -> remainder.applyAsLong(node) > 0)
            .sorted(
                Comparator.comparing((String node) -> bucketDeficits.get(node) >= 0)
                    .thenComparingLong(node -> -remainder.applyAsLong(node)))
            .limit(left)
            .toList();
    roundedUp.forEach(node -> bucketDeficits.merge(node, 1, Integer::sum));
  }

  private void balance() {
    // Return early if every node owns the right number of buckets. The planner calls this for every
    // spread address on each update, and nearly all of them are balanced already.
    if (bucketDeficits.values().stream().allMatch(deficit -> deficit == 0)) {
      return;
    }

    // First try to move each bucket back to one of its former owners, because that does not
    // lengthen the bucket's list of nodes.
    for (int bucket = 0; bucket < lists.size(); bucket++) {
      offer(bucket, lists.get(bucket));
    }
    List<Integer> shortestFirst =
        IntStream.range(0, lists.size())
            .boxed()
            .sorted(Comparator.comparingInt(bucket -> lists.get(bucket).size()))
            .toList();
    for (int bucket : shortestFirst) {
      List<String> nodes = lists.get(bucket);
      if (nodes.size() < MAX_NODES) {
        offer(bucket, bucketDeficits.keySet());
      } else if (!bucketDeficits.containsKey(owner(nodes))) {
        List<String> listed = nodes.stream().filter(bucketDeficits::containsKey).toList();
        move(bucket, neediest(listed.isEmpty() ? bucketDeficits.keySet() : listed).orElseThrow());
      }
    }
  }

  /**
   * Moves a hash bucket to the candidate node that is furthest below its share of the buckets. Does
   * nothing if no candidate is below its share, or if the bucket has an owner that is not above its
   * own share.
   */
  private void offer(int bucket, Collection<String> candidates) {
    if (bucketDeficits.getOrDefault(owner(lists.get(bucket)), -1) < 0) {
      neediest(candidates)
          .filter(node -> bucketDeficits.get(node) > 0)
          .ifPresent(node -> move(bucket, node));
    }
  }

  private Optional<String> neediest(Collection<String> candidates) {
    return candidates.stream()
        .filter(bucketDeficits::containsKey)
        .max(Comparator.comparingInt(bucketDeficits::get));
  }

  private void move(int bucket, String node) {
    List<String> nodes = lists.get(bucket);
    bucketDeficits.computeIfPresent(owner(nodes), (former, count) -> count + 1);
    bucketDeficits.merge(node, -1, Integer::sum);
    lists.set(
        bucket,
        Stream.concat(Stream.of(node), nodes.stream()).distinct().limit(MAX_NODES).toList());
  }

  private static String owner(List<String> nodes) {
    return nodes.isEmpty() ? "" : nodes.get(0);
  }
}
