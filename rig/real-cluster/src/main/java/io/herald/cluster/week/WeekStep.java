package io.herald.cluster.week;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;

/**
 * Changes that happen at about the same time: at most one to each application, and at most one to
 * the cluster. No application changes while the API server is away.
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

  boolean has(Change change) {
    return actions.stream().anyMatch(each -> each.change() == change);
  }

  /** Returns the same step for the same arguments, regardless of which steps ran before. */
  public static WeekStep of(long seed, int number, List<String> nodes, List<Change> possible) {
    var chance = chance(seed, number);
    var large = possible.stream().filter(change -> !change.concernsOneApplication()).toList();
    var ofCluster = inTurn(large, seed, number);
    if (large.size() < possible.size()) {
      // An outage of the API server is skipped more often, because it takes several minutes.
      ofCluster = ofCluster.filter(change -> chance.nextInt(change == Change.API_AWAY ? 2 : 8) > 0);
    }
    var actions = new ArrayList<Action>();
    ofCluster.ifPresent(
        change -> actions.add(new Action(change, any(nodes, chance), chance.nextLong())));
    if (!ofCluster.equals(Optional.of(Change.API_AWAY))) {
      for (var application : Application.all()) {
        var small = possible.stream().filter(change -> change.appliesTo(application)).toList();
        if (!small.isEmpty() && chance.nextInt(4) > 0) {
          actions.add(new Action(any(small, chance), application.name(), chance.nextLong()));
        }
      }
    }
    return new WeekStep(
        actions, Duration.ofSeconds(CALM_SECONDS[chance.nextInt(CALM_SECONDS.length)]));
  }

  /** Takes the changes in a random order, so that each has had its turn before one is repeated. */
  private static Optional<Change> inTurn(List<Change> changes, long seed, int number) {
    if (changes.isEmpty()) {
      return Optional.empty();
    }
    var order = new ArrayList<>(changes);
    Collections.shuffle(order, chance(seed, -Math.floorDiv(number - 1, order.size())));
    return Optional.of(order.get(Math.floorMod(number - 1, order.size())));
  }

  private static Random chance(long seed, int number) {
    var chance = new Random(seed * 1_000_003 + number);
    // The first random number is discarded, because it is similar for neighboring seeds.
    chance.nextLong();
    return chance;
  }

  /** Returns a time between two limits, which are in seconds. */
  static Duration between(double least, double most, Random chance) {
    return Duration.ofMillis(Math.round(1000 * chance.nextDouble(least, most)));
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
