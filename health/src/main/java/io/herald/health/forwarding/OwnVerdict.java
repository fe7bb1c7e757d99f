package io.herald.health.forwarding;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.SilentPath;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Concludes from the findings of other speakers what this node does not forward.
 *
 * <p>A verdict needs a regression from all of the node's probers, and another node through which
 * the same target answers. If the target is the API server's Service, the node fails. Otherwise the
 * verdict concerns only that target's address. Not thread-safe.
 */
final class OwnVerdict {

  /** A verdict outlasts its evidence by this time at most, which a new prober needs to agree. */
  private static final Duration GRACE = Duration.ofSeconds(6);

  /** By then a new prober has reported it if it gets no answer. */
  private static final Duration FIRST_RESULT = Duration.ofSeconds(8);

  /** A target, as it is probed through one interface of this node. */
  private record Subject(String link, IpAddress address) {
    static Subject of(SilentPath path) {
      return new Subject(path.link(), path.address());
    }
  }

  private record Verdict(long confirmedAt, String reference, Set<IpFamily> servedFamilies) {}

  private final Findings ownProbes;
  private final Map<Subject, Long> unanimousSince = new HashMap<>();
  private final Map<Subject, Verdict> verdicts = new HashMap<>();

  /**
   * The subjects of the API server's Service that have a prober, and since when they are not
   * silent.
   */
  private final Map<Subject, Long> probedSince = new HashMap<>();

  /** Those of them for which no prober gets an answer. */
  private List<Subject> silent = List.of();

  private Map<Subject, List<SilentPath>> regressions = Map.of();
  private Topology topology;

  OwnVerdict(Topology topology, Findings ownProbes) {
    this.topology = topology;
    this.ownProbes = ownProbes;
  }

  /** Reads the findings in the speakers' reports. */
  void update(Topology next, long now) {
    topology = next;
    regressions =
        next.findings()
            .filter(path -> path.node().equals(next.self()) && path.regression())
            .collect(Collectors.groupingBy(Subject::of));
    unanimousSince.keySet().retainAll(regressions.keySet());
    verdicts.keySet().retainAll(regressions.keySet());
    for (Subject subject : regressions.keySet()) {
      if (allProbersReport(subject, true)) {
        unanimousSince.putIfAbsent(subject, now);
      } else {
        unanimousSince.remove(subject);
      }
    }
    List<Subject> probed = apiServerSubjects().filter(each -> !probers(each).isEmpty()).toList();
    probedSince.keySet().retainAll(probed);
    probed.forEach(subject -> probedSince.putIfAbsent(subject, now));
    silent = probed.stream().filter(subject -> allProbersReport(subject, false)).toList();
  }

  /** Gives, renews and ends verdicts. Call it regularly. */
  void conclude(long now) {
    silent.forEach(subject -> probedSince.put(subject, now));
    unanimousSince.forEach(
        (subject, since) ->
            reference(subject, since, now)
                .ifPresent(node -> verdicts.put(subject, new Verdict(now, node, served(subject)))));
    verdicts.values().removeIf(verdict -> now - verdict.confirmedAt() > GRACE.toNanos());
  }

  private Optional<String> reference(Subject subject, long since, long now) {
    return regressions.get(subject).stream()
        .flatMap(path -> path.reference().stream())
        .findFirst()
        .or(() -> onlyProberAsReference(subject, since, now));
  }

  /**
   * A single prober may have no third node to compare with. This node's own probes through that
   * prober serve instead, and also prove that the prober's port works.
   */
  private Optional<String> onlyProberAsReference(Subject subject, long since, long now) {
    List<String> probers = probers(subject);
    return ownProbes
        .referencesForReport(
            subject.link(), subject.address(), since - Prober.TIMEOUT.toNanos(), now)
        .filter(node -> probers.equals(List.of(node)))
        .findFirst();
  }

  private Set<IpFamily> served(Subject subject) {
    return regressions.get(subject).stream()
        .flatMap(path -> path.servedFamilies().stream())
        .collect(Collectors.toSet());
  }

  private boolean allProbersReport(Subject subject, boolean onlyRegressions) {
    List<String> probers = probers(subject);
    return !probers.isEmpty()
        && probers.stream()
            .allMatch(
                prober ->
                    topology
                        .findingsOf(prober)
                        .filter(path -> path.node().equals(topology.self()))
                        .filter(path -> path.regression() || !onlyRegressions)
                        .anyMatch(path -> Subject.of(path).equals(subject)));
  }

  private List<String> probers(Subject subject) {
    return topology
        .link(topology.self(), subject.link())
        .map(link -> topology.probers(topology.self(), link, subject.address().family()))
        .orElse(List.of());
  }

  private Stream<Subject> apiServerSubjects() {
    return topology.apiServer().stream()
        .flatMap(
            target ->
                Stream.ofNullable(topology.reports().get(topology.self()))
                    .flatMap(own -> topology.links(own, target).stream())
                    .map(link -> new Subject(link.name(), target.address())));
  }

  /** The failure of this node, in the IP families in which it has not been seen to forward. */
  Optional<NodeFailure> failure() {
    Set<IpFamily> families = EnumSet.noneOf(IpFamily.class);
    verdicts.forEach(
        (subject, verdict) -> {
          if (probedSince.containsKey(subject)) {
            Stream.of(IpFamily.values())
                .filter(family -> !verdict.servedFamilies().contains(family))
                .forEach(families::add);
          }
        });
    return families.isEmpty()
        ? Optional.empty()
        : Optional.of(new NodeFailure(NodeFailure.Check.FORWARDING, families));
  }

  /**
   * This node's addresses that do not answer through it, each with a node through which they do.
   */
  Map<IpAddress, String> servedElsewhere() {
    Map<IpAddress, String> nodes = new HashMap<>();
    verdicts.forEach(
        (subject, verdict) -> {
          if (topology.announces(topology.self(), subject.address())) {
            nodes.put(subject.address(), verdict.reference());
          }
        });
    return nodes;
  }

  Result result(long now) {
    if (failure().isPresent()) {
      return Result.BROKEN;
    }
    if (probedSince.isEmpty()) {
      return topology.plan().version().equals(PlanVersion.NONE) ? Result.PENDING : Result.UNKNOWN;
    }
    if (!silent.isEmpty() || ownProbes.lacksReference()) {
      return Result.UNKNOWN;
    }
    return probedSince.values().stream().allMatch(since -> now - since > FIRST_RESULT.toNanos())
        ? Result.WORKS
        : Result.PENDING;
  }
}
