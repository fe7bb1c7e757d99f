package io.herald.cluster.week;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * Changes that happen at about the same time: at most one to each application, and at most one to
 * the cluster.
 *
 * @param calm how long clients keep arriving after the changes are complete
 */
public record WeekStep(List<Action> actions, Duration calm) {
  /**
   * The possible values of {@link #calm}, in seconds. One is long, because Herald makes some moves
   * only after the pods have been stable for a while.
   */
  private static final int[] CALM_SECONDS = {3, 3, 20};

  /**
   * One change.
   *
   * @param subject the name of the application or node
   * @param seed decides the details, such as the moment and the new pods' {@link Revision}
   */
  public record Action(Change change, String subject, long seed) {}

  /** Returns the same step for the same arguments, regardless of which steps ran before. */
  public static WeekStep of(long seed, int number, List<String> nodes, List<Change> possible) {
    var chance = new Random(seed * 1_000_003 + number);
    // The first random number is discarded, because it is similar for neighboring seeds.
    chance.nextLong();
    var small = possible.stream().filter(Change::concernsOneApplication).toList();
    var large = possible.stream().filter(change -> !small.contains(change)).toList();
    var actions = new ArrayList<Action>();
    if (!large.isEmpty() && (small.isEmpty() || chance.nextInt(5) < 2)) {
      actions.add(new Action(any(large, chance), any(nodes, chance), chance.nextLong()));
    }
    for (var application : Application.all()) {
      if (!small.isEmpty() && chance.nextInt(4) > 0) {
        actions.add(new Action(any(small, chance), application.name(), chance.nextLong()));
      }
    }
    return new WeekStep(
        actions, Duration.ofSeconds(CALM_SECONDS[chance.nextInt(CALM_SECONDS.length)]));
  }

  static <T> T any(List<T> all, Random chance) {
    return all.get(chance.nextInt(all.size()));
  }

  public String text() {
    return actions.stream()
        .map(action -> action.change().on(action.subject()))
        .collect(Collectors.joining(", "));
  }
}
