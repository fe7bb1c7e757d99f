package io.herald.speaker.startup;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import com.google.gson.JsonObject;
import io.herald.bgp.node.NodeBgp;
import io.herald.bootstrap.connections.PeerHttpClient;
import io.herald.bootstrap.keys.SpeakerKey;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.datapath.NodeRules;
import io.herald.kubernetes.AllocatorAccess;
import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.kubernetes.pods.PodUpdate;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.RouterReport.SessionState;
import io.herald.model.state.NodeProblems;
import io.herald.model.state.StateDocument;
import io.herald.model.state.StateSection;
import io.herald.speaker.allocation.AllocatorWiring;
import io.herald.speaker.http.StateRegistry;
import io.herald.speaker.settings.Settings;
import io.herald.speaker.startup.SpeakerPart.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the parts of a speaker that an update can break although the speaker is ready: FRR and its
 * sessions, Herald's nftables rules, and the allocator's access to the API server. A part that
 * another speaker does not report counts as unknown. Not thread-safe.
 */
public final class TrialChecks {
  private static final Logger log = LoggerFactory.getLogger(TrialChecks.class);

  private static final Set<String> ALLOCATOR_FAULTS =
      Set.of(ProblemCode.ALLOCATOR_FAILED.label(), ProblemCode.TOKEN_REJECTED.label());

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int MAX_RESPONSE_BYTES = 256 * 1024;

  private final Settings settings;
  private final StateRegistry state;
  private final SpeakerKeys keys;
  private final Optional<NodeBgp> bgp;
  private final Optional<NodeRules> nodeRules;

  private final Supplier<Optional<? extends ActorSystem<?>>> system;
  private boolean allocatorWorks;
  private Map<SpeakerPart, PartState> allocatorFaults = Map.of();
  private Map<Pod, Map<SpeakerPart, PartState>> answers = Map.of();

  /** The records of the other nodes on which a BGP session is down, by node name. */
  private final Map<String, TrialRecord> records = new ConcurrentHashMap<>();

  public TrialChecks(
      Settings settings,
      StateRegistry state,
      SpeakerKeys keys,
      Optional<NodeBgp> bgp,
      Optional<NodeRules> nodeRules,
      Supplier<Optional<? extends ActorSystem<?>>> system) {
    this.system = system;
    this.settings = settings;
    this.state = state;
    this.keys = keys;
    this.bgp = bgp;
    this.nodeRules = nodeRules;
  }

  /**
   * Repeats those checks of an updated speaker that need the network. The allocator's access to the
   * API server is tested only until this revision of the DaemonSet is known to work, because the
   * API client costs memory. If this speaker has a fault outside BGP, the other speakers are asked
   * whether they have it too.
   *
   * @param listed whether the API server has just listed the pods. If it has not, an allocator that
   *     cannot reach it is not at fault.
   */
  void refresh(PodUpdate update, boolean listed) {
    allocatorFaults = Map.of();
    boolean unproven = !update.isLast() && !update.isProven();
    if (listed && !allocatorWorks && unproven && settings.kubernetes().enabled()) {
      allocatorFaults = testAllocator();
      allocatorWorks = allocatorFaults.isEmpty();
    }
    boolean faulty =
        !allocatorFaults.isEmpty()
            || ownRules().values().stream().anyMatch(PartState.Fails.class::isInstance);
    answers =
        faulty && !update.isLast()
            ? system.get().map(running -> ask(running, update.others())).orElse(answers)
            : Map.of();
    system.get().ifPresent(running -> readRecords(running, update.others()));
  }

  /** Reads, once, the record of each node with a BGP session that is down. */
  private void readRecords(ActorSystem<?> running, List<Pod> pods) {
    CompletableFuture.allOf(
            pods.stream()
                .map(Pod::node)
                .filter(node -> !records.containsKey(node) && hasSessionDown(node))
                .map(
                    node ->
                        TrialReplica.RECORDS
                            .read(running, node)
                            .thenAccept(
                                found -> found.ifPresent(trial -> records.put(node, trial))))
                .toArray(CompletableFuture<?>[]::new))
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(unanswered -> null)
        .join();
  }

  private boolean hasSessionDown(String node) {
    return bgp.flatMap(router -> router.reportOf(node)).stream()
        .flatMap(report -> report.sessions().stream())
        .anyMatch(session -> !session.established());
  }

  /**
   * Returns another speaker's parts, with those marked that its record shows never to have worked.
   */
  static Map<SpeakerPart, PartState> withHistory(
      Map<SpeakerPart, PartState> parts, TrialRecord trial) {
    Map<SpeakerPart, PartState> marked = new HashMap<>(parts);
    marked.replaceAll(
        (part, state) ->
            state instanceof PartState.Fails && trial.hasNeverWorked(part)
                ? PartState.NEVER_WORKED
                : state);
    return marked;
  }

  private Map<SpeakerPart, PartState> testAllocator() {
    try {
      return AllocatorAccess.missingPermission(AllocatorWiring.kubernetesSettings(settings))
          .map(missing -> fault(Kind.PERMISSIONS, "it has no permission to " + missing))
          .orElse(Map.of());
    } catch (IOException e) {
      return fault(Kind.ALLOCATOR, String.valueOf(e.getMessage()));
    }
  }

  private static Map<SpeakerPart, PartState> fault(Kind kind, String reason) {
    return Map.of(kind.part(), new PartState.Fails(reason));
  }

  /** Returns the faults of this speaker that the update may have caused, without blocking. */
  TrialFaults faults(PodUpdate update, TrialRecord.Parts baseline) {
    Map<SpeakerPart, PartState> own = parts();
    own.putAll(allocatorFaults);
    Map<Pod, Map<SpeakerPart, PartState>> others = new HashMap<>();
    for (Pod pod : update.others()) {
      Map<SpeakerPart, PartState> results = new HashMap<>(answers.getOrDefault(pod, Map.of()));
      bgp.flatMap(router -> router.reportOf(pod.node()))
          .ifPresent(report -> results.putAll(ofRouter(report, List.of())));
      TrialRecord trial = records.get(pod.node());
      others.put(pod, trial == null ? results : withHistory(results, trial));
    }
    return TrialFaults.of(update, baseline, own, others);
  }

  /** Returns the state of this speaker's parts for its {@link TrialRecord}, without blocking. */
  Map<SpeakerPart, PartState> own() {
    return recorded(parts(), nodeRules.map(rules -> rules.status().problem()).orElse(""));
  }

  /**
   * Records the node rules as failing on a kernel without {@code dup}, even if the eBPF program
   * runs. A successor without the program or its privileges would otherwise fail its trial, which
   * would stop a rollback.
   */
  static Map<SpeakerPart, PartState> recorded(Map<SpeakerPart, PartState> parts, String problem) {
    Map<SpeakerPart, PartState> all = new HashMap<>(parts);
    if (problem.equals(NodeProblems.NO_DUP_MODULE)) {
      all.putAll(fault(Kind.NODE_RULES, problem));
    }
    return all;
  }

  private Map<SpeakerPart, PartState> parts() {
    Map<SpeakerPart, PartState> own = ownRules();
    bgp.ifPresent(router -> own.putAll(ownBgp(router)));
    return own;
  }

  private Map<SpeakerPart, PartState> ownRules() {
    JsonObject sections = new JsonObject();
    state.state(Set.of(StateSection.RINGS, StateSection.RULES)).forEach(sections::add);
    Map<SpeakerPart, PartState> own = ofState(sections);
    // The rules report no problem before the first attempts to load them have failed.
    if (nodeRules.filter(rules -> !rules.status().settled()).isPresent()) {
      own.replace(Kind.NODE_RULES.part(), PartState.WORKS, PartState.STARTS);
    }
    if (own.containsKey(Kind.NODE_RULES.part())) {
      own.putIfAbsent(Kind.FAILOVER_RULES.part(), PartState.STARTS);
    }
    return own;
  }

  private Map<SpeakerPart, PartState> ownBgp(NodeBgp router) {
    Map<SpeakerPart, PartState> own =
        ofRouter(
            router.report(), router.nodeRouting().peers().stream().map(p -> p.name()).toList());
    // The BGP peers may not have arrived from the allocator yet.
    own.putIfAbsent(Kind.BGP.part(), PartState.STARTS);
    // Look for the socket of Herald's own FRR, because a node without BGP peers reports no
    // problem with FRR.
    Path socket = Path.of(settings.bgp().frrSockets(), "bgpd.vty");
    if (settings.bgp().exclusive() && !Files.exists(socket)) {
      own.putAll(fault(Kind.FRR, "its socket " + socket + " does not exist"));
    }
    return own;
  }

  /**
   * Returns the parts that the last reports of a stopped speaker show. A problem with FRR is left
   * out, because FRR may have stopped before the speaker.
   */
  static Map<SpeakerPart, PartState> ofReports(
      SpeakerReport speaker, Optional<RouterReport> router) {
    Map<SpeakerPart, PartState> results = new HashMap<>();
    router
        .filter(report -> report.problem().isEmpty())
        .ifPresent(report -> results.putAll(ofRouter(report, List.of())));
    // Rules that are settled work, and their problem then concerns only spread addresses.
    speaker
        .nodeRules()
        .filter(rules -> rules.settled() || !rules.problem().isEmpty())
        .filter(rules -> !rules.problem().equals(KubeProxy.REPLACED))
        .map(rules -> rules.settled() ? PartState.WORKS : new PartState.Fails(rules.problem()))
        .ifPresent(rules -> results.put(Kind.NODE_RULES.part(), rules));
    return results;
  }

  /**
   * Returns the state of FRR, of the session with each BGP peer, and of BGP as a whole.
   *
   * @param expected the peers that count as down if the report lacks them
   */
  static Map<SpeakerPart, PartState> ofRouter(RouterReport report, Collection<String> expected) {
    Map<String, Boolean> established = new TreeMap<>();
    expected.forEach(peer -> established.put(peer, false));
    for (SessionState session : report.sessions()) {
      established.merge(session.peer(), session.established(), Boolean::logicalOr);
    }
    Map<SpeakerPart, PartState> results = new HashMap<>();
    results.put(Kind.FRR.part(), PartState.ofReported(report.problem()));
    established.forEach(
        (peer, up) ->
            results.put(
                Kind.BGP_SESSION.named(peer),
                up ? PartState.WORKS : new PartState.Fails("the session is down")));
    if (!established.isEmpty()) {
      results.put(
          Kind.BGP.part(),
          established.containsValue(true)
              ? PartState.WORKS
              : new PartState.Fails("no session is established"));
    }
    return results;
  }

  /**
   * Returns the state of the nftables rules and the allocator that a speaker's {@code /state}
   * shows.
   */
  static Map<SpeakerPart, PartState> ofState(JsonObject sections) {
    StateDocument document = StateDocument.read(sections);
    Map<SpeakerPart, PartState> results = new HashMap<>();
    // Leave out the rules of a node without kube-proxy. Releases differ in how they detect that and
    // in which rules they load there, so a comparison would blame the update.
    if (document.rings().enabled() && !document.rings().problem().startsWith(KubeProxy.REPLACED)) {
      results.put(Kind.NODE_RULES.part(), PartState.ofReported(document.rings().problem()));
      results.put(Kind.RULE_FEATURES.part(), ofFailures(document.rules().failures()));
    }
    if (document.rules().selfTest().done()) {
      results.put(Kind.FAILOVER_RULES.part(), ofFailures(document.rules().selfTest().failures()));
    }
    if (sections.has("problems")) {
      results.put(
          Kind.ALLOCATOR.part(),
          PartState.of(
              document.problems().stream()
                  .filter(problem -> ALLOCATOR_FAULTS.contains(problem.code()))
                  .map(Problem::message)
                  .findFirst()));
    }
    return results;
  }

  private static PartState ofFailures(List<StateDocument.Failure> failures) {
    // A feature that needs kube-proxy is a limit of the node, and no fault of the update.
    return PartState.of(
        failures.stream()
            .filter(failure -> !failure.error().equals(KubeProxy.REPLACED))
            .map(StateDocument.Failure::message)
            .findFirst());
  }

  /**
   * Requests the {@code /state} of these speakers in parallel, and returns the state of each one's
   * parts. A speaker that does not respond within {@link #TIMEOUT} is left out.
   */
  private Map<Pod, Map<SpeakerPart, PartState>> ask(ActorSystem<?> running, List<Pod> pods) {
    var http =
        new PeerHttpClient(
            running.classicSystem(), settings.network().managementPort(), TIMEOUT, Set.of());
    HttpRequest request = HttpRequest.GET("/state?section=rings&section=rules&section=problems");
    if (keys.areUsed()) {
      request =
          request.addHeader(RawHeader.create(SpeakerKey.TOKEN_HEADER, keys.current().token()));
    }
    List<String> hosts = pods.stream().map(Pod::address).filter(host -> !host.isEmpty()).toList();
    Map<String, PeerHttpClient.Response> responses = http.fetch(hosts, request, MAX_RESPONSE_BYTES);
    return pods.stream()
        .filter(pod -> responses.containsKey(pod.address()))
        .collect(Collectors.toMap(pod -> pod, pod -> read(responses.get(pod.address()))));
  }

  private static Map<SpeakerPart, PartState> read(PeerHttpClient.Response response) {
    try {
      return ofState(Json.parse(response.body()));
    } catch (RuntimeException e) {
      log.debug("another speaker's state cannot be read", e);
      return Map.of();
    }
  }
}
