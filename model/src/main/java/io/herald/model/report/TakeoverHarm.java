package io.herald.model.report;

import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What a takeover does to the open connections of an address. A standby takes over on a mere
 * suspicion only if that cuts none. Otherwise it waits for proof that the owner has failed.
 */
public enum TakeoverHarm {
  /** No connection depends on the owner. */
  NO_CONNECTIONS,
  /** The standby has verified that it can pass packets to the nodes that have the connections. */
  CONNECTIONS_SURVIVE,
  CUTS_TCP,
  CUTS_SCTP;

  /** Returns the name in JSON, such as {@code cuts-tcp}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public boolean cutsConnections() {
    return this == CUTS_TCP || this == CUTS_SCTP;
  }

  /**
   * Returns what happens if {@code standby} takes an address from its owner.
   *
   * @param reports the speakers' reports by node name, from before the owner fell silent
   * @param isUp tests whether a node runs. A former owner that does may still have connections
   */
  public static TakeoverHarm of(
      Assignment planned,
      Candidate standby,
      Map<String, SpeakerReport> reports,
      Predicate<String> isUp) {
    return switch (planned.connections()) {
      case NONE -> NO_CONNECTIONS;
      case SCTP -> CUTS_SCTP;
      case TCP -> {
        List<RingReport> rings = rings(standby.node(), reports);
        Stream<String> formerOwners =
            planned.formerOwners().stream()
                .filter(node -> !node.equals(standby.node()) && isUp.test(node))
                .filter(node -> !rings(node, reports).isEmpty());
        boolean reachesAll =
            Stream.concat(planned.owner().map(Candidate::node).stream(), formerOwners)
                .allMatch(
                    node ->
                        RingReport.allReach(
                            rings, standby.links(), planned.address().family(), node));
        yield reachesAll ? CONNECTIONS_SURVIVE : CUTS_TCP;
      }
    };
  }

  /** Returns what happens if the first standby that is up takes over; empty if there is none. */
  public static Optional<TakeoverHarm> ofFirstStandby(
      Assignment planned, Map<String, SpeakerReport> reports, Predicate<String> isUp) {
    return planned.candidates().stream()
        .skip(1)
        .filter(standby -> isUp.test(standby.node()))
        .findFirst()
        .map(standby -> of(planned, standby, reports, isUp));
  }

  /**
   * Returns whether a connection would be cut if each address of {@code owner} went to its first
   * standby that is up.
   */
  public static boolean cutsAnyOf(
      String owner, Plan plan, Map<String, SpeakerReport> reports, Predicate<String> isUp) {
    return plan.assignments().values().stream()
        .filter(planned -> planned.isOwnedBy(owner))
        .flatMap(planned -> ofFirstStandby(planned, reports, isUp).stream())
        .anyMatch(TakeoverHarm::cutsConnections);
  }

  private static List<RingReport> rings(String node, Map<String, SpeakerReport> reports) {
    SpeakerReport report = reports.get(node);
    return report == null ? List.of() : report.rings();
  }
}
