package io.herald.commands.explain;

import io.herald.allocator.explain.ServiceAnswer;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.Service;
import io.herald.model.state.FailedNode;
import io.herald.speaker.status.DepartingNodes;
import io.herald.speaker.status.Speakers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out whether a Service that has addresses is announced, and why not. Pure. */
final class AnnouncementDiagnosis {

  private final Service service;
  private final String about;
  private final ServiceAnswer decision;
  private final Speakers speakers;
  private final Plan plan;
  private final Optional<Diagnosis> refusal;

  /** The owners for which other speakers stand in, each with a description. */
  private final SortedMap<String, String> absentOwners = new TreeMap<>();

  /** The addresses for which neither their owner nor a stand-in answers. */
  private final List<IpAddress> unanswered = new ArrayList<>();

  AnnouncementDiagnosis(Service service, String about, ServiceAnswer decision, Speakers speakers) {
    this.service = service;
    this.about = about;
    this.decision = decision;
    this.speakers = speakers;
    plan = speakers.plan();
    refusal =
        Optional.of(decision.unannounced())
            .filter(ServiceAnswer.Reason::exists)
            .map(why -> Diagnosis.because(about, why));
    Map<String, String> absent = DepartingNodes.describeStandIns(speakers);
    withoutAnnouncer()
        .forEach(
            address ->
                owner(address)
                    .filter(absent::containsKey)
                    .ifPresentOrElse(
                        node -> absentOwners.put(node, absent.get(node)),
                        () -> unanswered.add(address)));
  }

  /** Returns the first explanation that applies. */
  Diagnosis diagnose() {
    return unknownOwner()
        .or(() -> refusal.filter(why -> !decision.unannouncedByNodes()))
        .or(this::failedCheck)
        .or(this::unknownAllocator)
        .or(this::noEligibleNode)
        .or(this::nobodyAnswers)
        .orElseGet(this::announced);
  }

  private Stream<IpAddress> withoutAnnouncer() {
    Set<String> answered = speakers.announcers().keySet();
    return service.ingress().stream().filter(address -> !answered.contains(address.toString()));
  }

  private Optional<String> owner(IpAddress address) {
    return plan.assignment(address).flatMap(Assignment::owner).map(Candidate::node);
  }

  private Optional<Diagnosis> unknownOwner() {
    return withoutAnnouncer()
        .flatMap(address -> owner(address).stream())
        .filter(node -> !speakers.failedNodes().containsKey(node))
        .filter(speakers.statuses()::isUnknown)
        .flatMap(node -> speakers.on(node).stream())
        .findFirst()
        .map(view -> Diagnosis.unknown(service, "the speaker of its node cannot be reached", view));
  }

  private Optional<Diagnosis> failedCheck() {
    return service.ingress().stream()
        .filter(address -> !failedServers(address).isEmpty())
        .findFirst()
        .map(address -> checkFailed(address, failedServers(address)));
  }

  /** The reports of the nodes that cannot be reached come from the allocator. */
  private Optional<Diagnosis> unknownAllocator() {
    boolean needsReports = !unanswered.isEmpty() && (refusal.isPresent() || !decision.routed());
    return needsReports ? Diagnosis.unknownAllocator(service, speakers) : Optional.empty();
  }

  /** An owner whose speaker is down may have no report, and then only appears ineligible. */
  private Optional<Diagnosis> noEligibleNode() {
    boolean standInsAnswerAll = !absentOwners.isEmpty() && unanswered.isEmpty();
    return standInsAnswerAll ? Optional.empty() : refusal;
  }

  private Optional<Diagnosis> nobodyAnswers() {
    if (unanswered.isEmpty() || decision.routed()) {
      return Optional.empty();
    }
    return Optional.of(
        speakers.allocator().isEmpty()
            ? new Diagnosis(
                "NoAllocator",
                about + "no speaker's allocator is active, so no node is chosen",
                "see in the speakers' logs whether they reach the API server")
            : new Diagnosis(
                "NobodyAnswers",
                about + "no speaker answers for " + Diagnosis.join(unanswered),
                "if that lasts longer than a few seconds, \"doctor\" finds the reason"));
  }

  private Diagnosis announced() {
    StringBuilder message =
        new StringBuilder(service.key() + " is announced at " + Diagnosis.join(service.ingress()));
    absentOwners.forEach((node, standIns) -> message.append("; " + node + ": " + standIns));
    return new Diagnosis(Diagnosis.ANNOUNCED, message.toString(), "");
  }

  /** Returns the nodes that serve the address if all of them fail a check, or else none. */
  private List<FailedNode> failedServers(IpAddress address) {
    Set<String> servers = servers(address);
    List<FailedNode> failed =
        speakers.failedNodes().values().stream()
            .filter(node -> servers.contains(node.node()) && node.affects(address))
            .toList();
    return failed.size() == servers.size() ? failed : List.of();
  }

  /** Returns the nodes that announce an address, or else the nodes that could. */
  private Set<String> servers(IpAddress address) {
    Set<String> servers =
        new TreeSet<>(speakers.announcers().getOrDefault(address.toString(), Set.of()));
    owner(address).ifPresent(servers::add);
    Set<String> possible = new TreeSet<>();
    if (decision.routed()) {
      possible.addAll(speakers.routers());
    } else if (servers.isEmpty()) {
      speakers.reports().forEach(report -> possible.add(report.node()));
      possible.removeIf(node -> decision.refusal(address, node).isPresent());
      // A failed node is rejected because of the failure itself, or has no report.
      speakers.failedNodes().keySet().stream()
          .filter(
              node ->
                  decision.refusal(address, node).map(ServiceAnswer.Refused::selected).orElse(true))
          .forEach(possible::add);
    }
    if (service.localTrafficOnly()) {
      possible.retainAll(decision.readyNodes());
    }
    servers.addAll(possible);
    return servers;
  }

  private Diagnosis checkFailed(IpAddress address, List<FailedNode> failed) {
    return new Diagnosis(
        "NodeCheckFailed",
        about
            + "no healthy node serves "
            + address
            + failed.stream()
                .map(node -> "; " + node.node() + ": " + node.message())
                .collect(Collectors.joining()),
        failed.stream().map(FailedNode::fix).distinct().collect(Collectors.joining("; ")));
  }
}
