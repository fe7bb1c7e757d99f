package io.herald.model.state;

import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.sessions.MoveEffects;
import io.herald.model.sessions.TakeoverHarm;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A {@link Plan} as the speaker's HTTP endpoint {@code /state} shows it. The components' names are
 * the JSON field names.
 */
public record PlanEntry(Version version, List<Address> assignments, List<String> pools) {

  public record Version(long term, long sequence) {}

  /**
   * One address of the plan.
   *
   * @param takeover the label of the {@link TakeoverHarm}, or an empty string without a standby
   */
  public record Address(
      String address,
      long epoch,
      List<String> services,
      List<Node> candidates,
      boolean retiring,
      List<String> formerOwners,
      String takeover) {}

  public record Node(String node, String interfaces) {}

  public static PlanEntry of(Plan plan, Map<String, SpeakerReport> reports, NodeView nodes) {
    return new PlanEntry(
        new Version(plan.version().term(), plan.version().sequence()),
        plan.assignments().values().stream()
            .map(
                planned ->
                    entry(
                        planned,
                        planned
                            .owner()
                            .flatMap(
                                owner ->
                                    MoveEffects.ofNextTakeover(
                                        planned, owner.node(), reports, nodes))))
            .toList(),
        Records.texts(plan.pools()));
  }

  private static Address entry(Assignment entry, Optional<TakeoverHarm> takeover) {
    List<Node> nodes =
        entry.candidates().stream()
            .map(candidate -> new Node(candidate.node(), candidate.links().toString()))
            .toList();
    return new Address(
        entry.address().toString(),
        entry.epoch(),
        Records.texts(entry.services()),
        nodes,
        entry.retiring(),
        entry.formerOwners(),
        takeover.map(TakeoverHarm::label).orElse(""));
  }

  /**
   * Converts this JSON form back to a plan. The result has no pools and no probe targets, and lacks
   * any assignment that cannot be parsed.
   */
  public Plan toPlan() {
    List<Assignment> readable =
        assignments.stream().flatMap(address -> assignment(address).stream()).toList();
    return Plan.of(new PlanVersion(version.term(), version.sequence()), readable, List.of());
  }

  private static Optional<Assignment> assignment(Address entry) {
    TreeSet<ServiceKey> services =
        entry.services().stream()
            .filter(text -> text.contains("/"))
            .map(ServiceKey::parse)
            .collect(Collectors.toCollection(TreeSet::new));
    List<Candidate> candidates =
        entry.candidates().stream()
            .map(node -> new Candidate(node.node(), links(node.interfaces())))
            .toList();
    return IpAddress.tryParse(entry.address())
        .filter(address -> !services.isEmpty())
        .map(
            address ->
                new Assignment(
                    address,
                    services,
                    candidates,
                    entry.epoch(),
                    entry.retiring(),
                    List.of(),
                    entry.formerOwners()));
  }

  private static LinkSelection links(String text) {
    return text.isEmpty() || text.equals(LinkSelection.ALL.toString())
        ? LinkSelection.ALL
        : LinkSelection.of(List.of(text.split(",")));
  }
}
