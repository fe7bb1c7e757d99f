package io.herald.view;

import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Describes the nodes that are being drained, and those whose speaker is down and has a stand-in.
 */
public final class DepartingNodes {

  private DepartingNodes() {}

  /**
   * A node that is being drained. It keeps its existing clients until their connections close,
   * while new clients go to other nodes.
   *
   * @param addresses the number of its addresses that will move
   * @param successors the nodes that get the new clients
   */
  public record DrainingNode(String node, int addresses, SortedSet<String> successors) {}

  /** Returns the nodes that {@code drain --wait} is draining. */
  public static List<DrainingNode> draining(Speakers speakers) {
    SortedMap<String, List<Assignment>> byOwner =
        speakers.plan().assignments().values().stream()
            .filter(planned -> planned.successor().isPresent())
            .collect(
                Collectors.groupingBy(DepartingNodes::owner, TreeMap::new, Collectors.toList()));
    return byOwner.entrySet().stream()
        .map(
            of ->
                new DrainingNode(
                    of.getKey(),
                    of.getValue().size(),
                    of.getValue().stream()
                        .flatMap(planned -> planned.successor().stream())
                        .map(Candidate::node)
                        .collect(Collectors.toCollection(TreeSet::new))))
        .toList();
  }

  /**
   * Returns a message for each node whose speaker is down while the node works. The message names
   * its stand-ins, and says what happens to its addresses if the speaker does not return.
   */
  public static SortedMap<String, String> describeStandIns(Speakers speakers) {
    SortedMap<String, String> descriptions = new TreeMap<>();
    speakers
        .standIns()
        .forEach(
            (node, others) -> descriptions.put(node, describeStandIns(speakers, node, others)));
    // Leave out the nodes that are known to be down. A speaker may still list itself as a stand-in
    // for such a node, because it only notices the failure when it probes the node.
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
    return "its speaker is missing; "
        + String.join(", ", others)
        + (others.size() == 1 ? " answers" : " answer")
        + " for its addresses until it is back. After 5 minutes they move to other nodes"
        + (bound.isEmpty() ? "" : ", except those that only this one may announce: " + bound);
  }

  private static String owner(Assignment planned) {
    return planned.candidates().get(0).node();
  }
}
