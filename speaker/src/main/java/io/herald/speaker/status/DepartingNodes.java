package io.herald.speaker.status;

import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Describes nodes that are being drained or whose speaker is down. Pure. */
public final class DepartingNodes {

  private DepartingNodes() {}

  /**
   * A node that keeps its clients until their connections close.
   *
   * @param addresses the number of addresses that will move
   * @param successors the nodes that get the new clients
   */
  public record Retiring(String node, int addresses, SortedSet<String> successors) {}

  /** Returns the nodes that {@code drain --wait} is draining. */
  public static List<Retiring> retiring(Speakers speakers) {
    SortedMap<String, List<Assignment>> byOwner =
        speakers.plan().assignments().values().stream()
            .filter(planned -> planned.successor().isPresent())
            .collect(
                Collectors.groupingBy(DepartingNodes::owner, TreeMap::new, Collectors.toList()));
    return byOwner.entrySet().stream()
        .map(
            of ->
                new Retiring(
                    of.getKey(),
                    of.getValue().size(),
                    of.getValue().stream()
                        .flatMap(planned -> planned.successor().stream())
                        .map(Candidate::node)
                        .collect(Collectors.toCollection(TreeSet::new))))
        .toList();
  }

  /** Describes, for each node whose speaker is down, which nodes stand in for it. */
  public static SortedMap<String, String> describeStandIns(Speakers speakers) {
    SortedMap<String, String> descriptions = new TreeMap<>();
    speakers
        .standIns()
        .forEach(
            (node, others) -> descriptions.put(node, describeStandIns(speakers, node, others)));
    // A speaker stops standing in only when it probes the node, which it may have no reason to do.
    descriptions.keySet().removeAll(speakers.statuses().down().keySet());
    return descriptions;
  }

  private static String describeStandIns(Speakers speakers, String node, Set<String> others) {
    List<Assignment> owned =
        speakers.plan().assignments().values().stream()
            .filter(planned -> planned.isOwnedBy(node))
            .toList();
    String bound =
        owned.stream()
            .filter(planned -> planned.candidates().size() == 1)
            .map(planned -> planned.address().toString())
            .collect(Collectors.joining(", "));
    return "its speaker is away; "
        + String.join(", ", others)
        + (others.size() == 1 ? " answers" : " answer")
        + " for its addresses until it is back. After 5 minutes they move to other nodes"
        + (bound.isEmpty() ? "" : ", except those that only this one may announce: " + bound);
  }

  private static String owner(Assignment planned) {
    return planned.candidates().get(0).node();
  }
}
