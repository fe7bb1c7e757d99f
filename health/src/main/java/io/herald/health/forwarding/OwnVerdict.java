package io.herald.health.forwarding;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.noderules.ClientAnswer;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.SilentPath;
import io.herald.model.snapshot.NodeFailure;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether this speaker's own node has stopped forwarding a Service. Other speakers probe
 * the node by sending TCP SYNs for Services to it, and report which probes go unanswered. Not
 * thread-safe.
 *
 * <p>A <i>verdict</i> is the decision that one Service does not work through one interface of this
 * node. It has two conditions. First, all speakers that probe the interface report a
 * <i>regression</i>: the Service used to answer there and has stopped. Second, the Service still
 * answers through another node, the <i>reference</i>, which shows that the Service itself works.
 *
 * <p>Only a verdict on the API server's Service, {@code default/kubernetes}, can fail the whole
 * node, because no user of the cluster controls that Service. A verdict on any other Service can
 * move only that Service's address to another node, and the allocator moves it only once.
 *
 * <p>A verdict ends when no speaker reports the regression any more, or when its conditions have
 * not held for {@link #GRACE}. It also ends if real clients complete connections through the
 * interface, because a firewall may be dropping only the probes. See {@link #isOverruled}.
 */
final class OwnVerdict {

  /**
   * How long a verdict against this node remains after the probing speakers have last confirmed it.
   * A speaker that newly starts to probe this node needs that time to report the same failure.
   */
  private static final Duration GRACE = Duration.ofSeconds(6);

  /**
   * How long this node must have been probed without a reported failure before its result changes
   * from pending to working. A speaker whose probes get no answer reports that within this time.
   */
  private static final Duration FIRST_RESULT = Duration.ofSeconds(8);

  /**
   * How recent a client's connection must be to prove that this node works although all probing
   * speakers report a failure. The client's SYN may precede their reports by at most this time. The
   * speakers take longer than this to report a failure, so a connection from before the failure
   * never counts.
   */
  private static final Duration CLIENT_MARGIN = Duration.ofMillis(1200);

  /**
   * How long to wait before a Service counts as broken through an interface on which a firewall
   * seems to drop the probes. The firewall is confirmed once a Service that clients do reach is
   * reported as silent too. That report may come late, because the Services are probed in turn.
   */
  private static final Duration FILTER_DELAY = Duration.ofMinutes(2);

  /**
   * A Service address, together with the interface of this node through which other speakers probe
   * it.
   */
  private record Subject(String link, IpAddress address) {
    static Subject of(SilentPath path) {
      return new Subject(path.link(), path.address());
    }
  }

  /**
   * The decision that a Service does not work through an interface of this node.
   *
   * @param confirmedAt when the conditions for the verdict last held
   * @param reference another node through which the Service answers
   * @param servedFamilies the IP families in which the interface still forwards other traffic
   */
  private record Verdict(long confirmedAt, String reference, Set<IpFamily> servedFamilies) {}

  private final Findings ownProbes;
  private final Supplier<List<ClientAnswer>> clientAnswers;

  /**
   * For each Service and interface of this node whose probes go unanswered, the Service addresses
   * to which clients have connected through that interface in the meantime. Such connections show
   * that only the probes are dropped. They are remembered until the probes are answered again,
   * because clients may connect rarely.
   */
  private final Map<Subject, Set<IpAddress>> answeredClients = new HashMap<>();

  /**
   * The time since which all probing speakers have reported that a Service has stopped answering
   * through an interface of this node.
   */
  private final Map<Subject, Long> unanimousSince = new HashMap<>();

  private final Map<Subject, Verdict> verdicts = new HashMap<>();

  /**
   * The interfaces of this node through which other speakers probe the API server's Service. Each
   * maps to the time when the probing began, or when all of those speakers last reported no answer.
   */
  private final Map<Subject, Long> probedSince = new HashMap<>();

  /**
   * The interfaces of this node through which none of the probing speakers gets an answer from the
   * API server's Service.
   */
  private List<Subject> silent = List.of();

  private Map<Subject, List<SilentPath>> regressions = Map.of();
  private Topology topology;

  OwnVerdict(Topology topology, Findings ownProbes, Supplier<List<ClientAnswer>> clientAnswers) {
    this.clientAnswers = clientAnswers;
    this.topology = topology;
    this.ownProbes = ownProbes;
  }

  /**
   * Reads from the speakers' reports which Services have stopped answering through this node, and
   * whether all speakers that probe it agree.
   */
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
    List<Subject> probed =
        apiServerSubjects().filter(subject -> !probers(subject).isEmpty()).toList();
    probedSince.keySet().retainAll(probed);
    probed.forEach(subject -> probedSince.putIfAbsent(subject, now));
    silent = probed.stream().filter(subject -> allProbersReport(subject, false)).toList();
    answeredClients
        .keySet()
        .removeIf(subject -> !regressions.containsKey(subject) && !silent.contains(subject));
  }

  /**
   * Creates or renews a verdict for each Service that has stopped answering through this node but
   * answers through another, and removes expired verdicts. Call this method regularly.
   */
  void conclude(long now) {
    silent.forEach(subject -> probedSince.put(subject, now));
    unanimousSince.forEach(this::recordClients);
    List<String> filtered = filteredLinks();
    unanimousSince.forEach(
        (subject, since) -> {
          if (!filtered.contains(subject.link()) || now - since > FILTER_DELAY.toNanos()) {
            reference(subject, since, now)
                .ifPresent(node -> verdicts.put(subject, new Verdict(now, node, served(subject))));
          }
        });
    verdicts.values().removeIf(verdict -> now - verdict.confirmedAt() > GRACE.toNanos());
    verdicts.keySet().removeIf(this::isOverruled);
  }

  private void recordClients(Subject subject, long since) {
    clientAnswers.get().stream()
        .filter(answer -> answer.link().equals(subject.link()))
        .filter(answer -> since - answer.at() < CLIENT_MARGIN.toNanos())
        .forEach(
            answer ->
                answeredClients
                    .computeIfAbsent(subject, unused -> new HashSet<>())
                    .add(answer.address()));
  }

  /**
   * Returns whether successful client connections show that a Service works through an interface,
   * although its probes go unanswered. Only connections through that interface count.
   *
   * <p>For the API server's Service, a connection to any Service of the same IP family is enough.
   *
   * <p>For any other Service, a client must normally have connected to that same Service, because a
   * different one may answer from a local pod while the pod network is broken. The exception is an
   * interface in {@link #filteredLinks}. There, it is enough that clients reach some other Service
   * whose probes also go unanswered, because that shows that only probes are dropped.
   */
  private boolean isOverruled(Subject subject) {
    if (probedSince.containsKey(subject)) {
      return clientFamilies(subject).anyMatch(subject.address().family()::equals);
    }
    return hasOwnClients(subject)
        || (filteredLinks().contains(subject.link())
            && answeredClients.keySet().stream()
                .anyMatch(other -> other.link().equals(subject.link()) && hasOwnClients(other)));
  }

  private boolean hasOwnClients(Subject subject) {
    return answeredClients.getOrDefault(subject, Set.of()).contains(subject.address());
  }

  private Stream<IpFamily> clientFamilies(Subject subject) {
    return answeredClients.getOrDefault(subject, Set.of()).stream().map(IpAddress::family);
  }

  /**
   * Returns the interfaces of this node on which a firewall seems to drop the forwarding probes:
   * clients get answers there, although no probe of the API server's Service does.
   */
  List<String> filteredLinks() {
    return probedSince.keySet().stream()
        .filter(this::isOverruled)
        .map(Subject::link)
        .sorted()
        .toList();
  }

  /**
   * Returns whether the API server's Service stopped answering through this node more than {@link
   * #FILTER_DELAY} ago, and there is still no verdict, because no other node proves that the
   * Service itself works.
   */
  boolean isUndecided(long now) {
    return unanimousSince.keySet().stream()
        .filter(
            subject ->
                probedSince.containsKey(subject)
                    && !verdicts.containsKey(subject)
                    && !isOverruled(subject))
        .anyMatch(subject -> now - unanimousSince.get(subject) > FILTER_DELAY.toNanos());
  }

  private Optional<String> reference(Subject subject, long since, long now) {
    return regressions.get(subject).stream()
        .flatMap(path -> path.reference().stream())
        .findFirst()
        .or(() -> onlyProberAsReference(subject, since, now));
  }

  /**
   * Returns a node that proves that a Service works although it is silent through this node, for
   * the case that only one speaker probes this node. In a cluster of two, that speaker has no third
   * node to compare with, so this speaker's own probes are used instead. If the Service answers
   * them through that speaker's node, both the Service and that node's network interface work, and
   * that node is returned.
   */
  private Optional<String> onlyProberAsReference(Subject subject, long since, long now) {
    List<String> probers = probers(subject);
    return ownProbes
        .referencesForReport(
            subject.link(), subject.address(), since - ForwardingProber.TIMEOUT.toNanos(), now)
        .filter(node -> probers.equals(List.of(node)))
        .findFirst();
  }

  private Set<IpFamily> served(Subject subject) {
    return Stream.concat(
            regressions.get(subject).stream().flatMap(path -> path.servedFamilies().stream()),
            clientFamilies(subject))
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

  /** Returns whether another speaker is in a position to probe this node. */
  boolean canBeProbed() {
    return apiServerSubjects().anyMatch(subject -> !assignedProbers(subject).isEmpty());
  }

  /** Leaves out the speakers that skip the Service, whose silence would look like a success. */
  private List<String> probers(Subject subject) {
    boolean apiServer =
        topology.apiServer().filter(api -> api.address().equals(subject.address())).isPresent();
    return assignedProbers(subject).stream()
        .filter(prober -> !apiServer || topology.probesApiServer(prober))
        .toList();
  }

  private List<String> assignedProbers(Subject subject) {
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

  /**
   * Returns the suspected failure of this node if the API server's Service has stopped answering
   * through it. The failure excludes the IP families in which the node still forwards another
   * Service.
   */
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
   * Returns whether the API server's Service is known to work at the time {@code now}, because it
   * still answers through the reference of a verdict. Call {@link #conclude} first.
   */
  boolean hasReference(long now) {
    return verdicts.entrySet().stream()
        .filter(entry -> probedSince.containsKey(entry.getKey()))
        .anyMatch(entry -> entry.getValue().confirmedAt() == now);
  }

  /**
   * Returns the addresses that this node owns and whose Services have stopped answering through it.
   * Each maps to another node through which the Service does answer.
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

  /** Returns the result for a node that has not failed the check. */
  Result result(long now) {
    if (failure().isPresent()) {
      return Result.UNKNOWN;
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
