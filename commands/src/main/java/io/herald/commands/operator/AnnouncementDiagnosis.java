package io.herald.commands.operator;

import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.Candidate;
import io.herald.actors.plan.Plan;
import io.herald.actors.snapshot.Service;
import io.herald.actors.state.FailedNode;
import io.herald.allocator.placement.Refusal;
import io.herald.allocator.placement.Unannounced;
import io.herald.commands.preview.AllocatorDecisions;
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

  /** These causes may only be the effect of a failed check, or of a speaker that is down. */
  private static final Set<Unannounced.Cause> INDIRECT =
      Set.of(Unannounced.Cause.NO_ELIGIBLE_NODE, Unannounced.Cause.NODE_CHECK_FAILED);

  private final Service service;
  private final String about;
  private final AllocatorDecisions cluster;
  private final Speakers speakers;
  private final Plan plan;
  private final Optional<Unannounced> refusal;

  /** The owners for which other speakers stand in, each with a description. */
  private final SortedMap<String, String> absentOwners = new TreeMap<>();

  /** The addresses for which neither their owner nor a stand-in answers. */
  private final List<IpAddress> unanswered = new ArrayList<>();

  AnnouncementDiagnosis(
      Service service, String about, AllocatorDecisions cluster, Speakers speakers) {
    this.service = service;
    this.about = about;
    this.cluster = cluster;
    this.speakers = speakers;
    plan = speakers.plan();
    refusal = cluster.unannounced(service.key());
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
        .or(() -> refusal.filter(why -> !INDIRECT.contains(why.cause())).map(this::refused))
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
        .filter(speakers.attendance()::isUnknown)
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
    boolean needsReports =
        !unanswered.isEmpty() && (refusal.isPresent() || !cluster.isRouted(service.key()));
    return needsReports ? Diagnosis.unknownAllocator(service, speakers) : Optional.empty();
  }

  /** An owner whose speaker is down may have no report, and then only appears ineligible. */
  private Optional<Diagnosis> noEligibleNode() {
    boolean standInsAnswerAll = !absentOwners.isEmpty() && unanswered.isEmpty();
    return standInsAnswerAll ? Optional.empty() : refusal.map(this::refused);
  }

  private Optional<Diagnosis> nobodyAnswers() {
    if (unanswered.isEmpty() || cluster.isRouted(service.key())) {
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
            .filter(one -> servers.contains(one.node()) && one.affects(address))
            .toList();
    return failed.size() == servers.size() ? failed : List.of();
  }

  /** Returns the nodes that announce an address, or else the nodes that could. */
  private Set<String> servers(IpAddress address) {
    Set<String> servers =
        new TreeSet<>(speakers.announcers().getOrDefault(address.toString(), Set.of()));
    owner(address).ifPresent(servers::add);
    Set<String> possible = new TreeSet<>();
    if (cluster.isRouted(service.key())) {
      possible.addAll(speakers.routers());
    } else if (servers.isEmpty()) {
      speakers.reports().forEach(report -> possible.add(report.node()));
      Map<String, Refusal> refusals = cluster.refusals(address);
      possible.removeAll(refusals.keySet());
      // A failed node is rejected because of the failure itself, or has no report.
      speakers.failedNodes().keySet().stream()
          .filter(node -> refusals.get(node) != Refusal.NOT_SELECTED)
          .forEach(possible::add);
    }
    if (service.localTrafficOnly()) {
      possible.retainAll(cluster.facts().snapshot().endpointsOf(service.key()).readyNodes());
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
                .map(one -> "; " + one.node() + ": " + one.message())
                .collect(Collectors.joining()),
        failed.stream().map(FailedNode::fix).distinct().collect(Collectors.joining("; ")));
  }

  /** If all nodes are rejected for the same reason, reports that reason as the cause. */
  private Diagnosis refused(Unannounced why) {
    String cause = why.cause().toString();
    String fix = why.cause().fix();
    if (why.cause() == Unannounced.Cause.NO_ELIGIBLE_NODE) {
      Set<Refusal> refusals = new TreeSet<>();
      service.ingress().forEach(at -> refusals.addAll(cluster.refusals(at).values()));
      if (refusals.equals(Set.of(Refusal.NO_LOCAL_ENDPOINT))) {
        cause = "NoLocalEndpoint";
        fix = "run its pods on a node that may announce it, or set externalTrafficPolicy: Cluster";
        if (why.message().contains(Refusal.NO_SPEAKER.toString())) {
          fix = "\"doctor\" finds what keeps that speaker from working; otherwise " + fix;
        }
      } else if (refusals.equals(Set.of(Refusal.NOT_SELECTED))) {
        cause = "NoNodeSelected";
        fix = "correct spec.nodeSelectors of the L2Advertisement, or label a node accordingly";
      } else if (refusals.equals(Set.of(Refusal.EXCLUDED))) {
        cause = "NodesExcluded";
        fix = "remove the label from a node: drain NODE --undo";
      }
    }
    // A single address does not need to be named.
    String message =
        service.ingress().size() == 1
            ? why.message().replaceFirst("^nobody announces IP \"\\S+\": ", "")
            : why.message();
    return new Diagnosis(cause, about + message, fix);
  }
}
