package io.herald.commands.explain;

import io.herald.allocator.explain.ServiceAnswer;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.Service;
import io.herald.model.state.FailedNode;
import io.herald.view.DepartingNodes;
import io.herald.view.Speakers;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds out whether a Service that has addresses is announced, and if not, why. It does no I/O. */
final class AnnouncementDiagnosis {

  private final Service service;
  private final String about;
  private final ServiceAnswer decision;
  private final Speakers speakers;
  private final Plan plan;
  private final Optional<Diagnosis> refusal;

  /**
   * The nodes that own one of the Service's addresses and whose speaker is down, but on whose
   * behalf other speakers answer ARP and NDP. Each node's name maps to a description for the user.
   */
  private final SortedMap<String, String> absentOwners = new TreeMap<>();

  /**
   * The Service's addresses for which no speaker answers ARP or NDP, neither on the node that owns
   * them nor on that node's behalf.
   */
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

  /**
   * Returns the first reason that applies for why the Service is not announced, or may not be. If
   * none applies, the diagnosis says that it is announced.
   */
  Diagnosis diagnose() {
    return unknownOwner()
        .or(() -> refusal.filter(why -> !decision.unannouncedByNodes()))
        .or(this::failedCheck)
        .or(this::unknownAllocator)
        .or(this::noEligibleNode)
        .or(this::nobodyAnswers)
        .or(this::stuckOwner)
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

  /**
   * Returns the diagnosis "unknown" if no node is known to announce an address, and the allocator
   * may be on a speaker that cannot be reached. Only the allocator could then say which of the
   * unreachable nodes are eligible.
   */
  private Optional<Diagnosis> unknownAllocator() {
    boolean needsReports = !unanswered.isEmpty() && (refusal.isPresent() || !decision.routed());
    return needsReports ? Diagnosis.unknownAllocator(service, speakers) : Optional.empty();
  }

  /**
   * Returns the allocator's reason why no node may announce the Service. Returns empty if all its
   * addresses are still answered for, some by other speakers on behalf of an owner whose speaker is
   * down. That owner only looks ineligible, because nothing reports its interfaces.
   */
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
                about + "no speaker runs the allocator, so no node is chosen to announce it",
                "check in the speakers' logs whether they reach the API server")
            : new Diagnosis(
                "NobodyAnswers",
                about + "no speaker answers for " + Diagnosis.join(unanswered),
                "if that lasts longer than a few seconds, run \"doctor\" to find the reason"));
  }

  /**
   * Returns a diagnosis if an address's owner may no longer announce it, and no allocator runs that
   * would move it.
   */
  private Optional<Diagnosis> stuckOwner() {
    return service.ingress().stream()
        .filter(address -> speakers.statuses().lacksAllocator())
        .flatMap(
            address ->
                owner(address)
                    .filter(node -> !absentOwners.containsKey(node))
                    .flatMap(node -> decision.refusal(address, node))
                    .stream())
        .findFirst()
        .map(
            refused ->
                Diagnosis.noAllocator(
                    about,
                    "its address stays on %s, which may not announce it: %s"
                        .formatted(refused.node(), refused.reason()),
                    speakers));
  }

  private Diagnosis announced() {
    StringBuilder message = new StringBuilder(service.key() + " is announced at " + places());
    absentOwners.forEach((node, standIns) -> message.append("; " + node + ": " + standIns));
    return new Diagnosis(Diagnosis.ANNOUNCED, message.toString(), "");
  }

  /** Returns the addresses with the nodes that announce them, such as "192.0.2.1 by n1". */
  private String places() {
    var announcers = speakers.announcers();
    Map<Set<String>, List<IpAddress>> byNodes =
        service.ingress().stream()
            .collect(
                Collectors.groupingBy(
                    address -> announcers.getOrDefault(address.toString(), Set.of()),
                    LinkedHashMap::new,
                    Collectors.toList()));
    return byNodes.entrySet().stream()
        .map(
            place ->
                Diagnosis.join(place.getValue())
                    + (place.getKey().isEmpty()
                        ? ""
                        : " by " + String.join(" and ", place.getKey())))
        .collect(Collectors.joining(", and at "));
  }

  /**
   * Returns the nodes that announce the address or could do so, if every one of them fails a health
   * check. If at least one is healthy, it returns an empty list.
   */
  private List<FailedNode> failedServers(IpAddress address) {
    Set<String> servers = servers(address);
    List<FailedNode> failed =
        speakers.failedNodes().values().stream()
            .filter(node -> servers.contains(node.node()) && node.affects(address))
            .toList();
    return failed.size() == servers.size() ? failed : List.of();
  }

  /**
   * Returns the nodes that traffic for an address can use: its owner, the nodes that announce it,
   * and with BGP the nodes that have a router. If a layer 2 address has no owner or announcer, it
   * returns the nodes that would be eligible if they were healthy.
   */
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
      // Also count the nodes that fail a health check, if an L2Advertisement selects them, because
      // they could announce the address if they were healthy. The lines above omit them, since the
      // allocator rejects them or their speaker does not report.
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
