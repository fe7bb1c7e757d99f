package io.herald.speaker.startup;

import com.google.gson.JsonObject;
import io.herald.bgp.node.NodeBgp;
import io.herald.bootstrap.keys.SpeakerKey;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.bootstrap.settings.Settings;
import io.herald.kubernetes.AllocatorAccess;
import io.herald.kubernetes.access.Tree;
import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.kubernetes.pods.PodUpdate;
import io.herald.model.net.Hosts;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.RouterReport.SessionState;
import io.herald.model.state.StateDocument;
import io.herald.model.state.StateSection;
import io.herald.model.threads.Threads;
import io.herald.speaker.allocation.AllocatorWiring;
import io.herald.speaker.http.StateRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the parts of a speaker that an update can break although the speaker is ready: FRR and its
 * sessions, Herald's nftables rules, and the allocator's access to the API server. A result maps
 * the name of each part that a speaker uses to its fault, or to an empty string if it works. The
 * results for other speakers use only data that earlier releases also report, because those
 * speakers may not be updated yet. Not thread-safe.
 */
final class TrialChecks {
  private static final Logger log = LoggerFactory.getLogger(TrialChecks.class);

  private static final String FRR = "FRR";
  private static final String ALLOCATOR = "the allocator";
  private static final Set<String> ALLOCATOR_FAULTS =
      Set.of(
          ProblemCode.ALLOCATOR_FAILED.label(),
          ProblemCode.PERMISSION_MISSING.label(),
          ProblemCode.TOKEN_REJECTED.label());

  private static final int TIMEOUT_MILLIS = 3000;
  private static final int MAX_RESPONSE_BYTES = 256 * 1024;

  private final Settings settings;
  private final StateRegistry state;
  private final SpeakerKeys keys;
  private final Optional<NodeBgp> bgp;

  private boolean allocatorWorks;
  private String allocatorFault = "";
  private Map<Pod, Map<String, String>> answers = Map.of();

  TrialChecks(Settings settings, StateRegistry state, SpeakerKeys keys, Optional<NodeBgp> bgp) {
    this.settings = settings;
    this.state = state;
    this.keys = keys;
    this.bgp = bgp;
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
    allocatorFault = "";
    if (listed && !allocatorWorks && !update.isProven() && settings.kubernetes().enabled()) {
      allocatorFault = AllocatorAccess.problem(AllocatorWiring.kubernetesSettings(settings));
      allocatorWorks = allocatorFault.isEmpty();
    }
    boolean faulty = !ownWithoutBgp().values().stream().allMatch(String::isEmpty);
    answers = faulty ? ask(update.others()) : Map.of();
  }

  /**
   * Returns the faults that this updated speaker has and the other speakers do not, without
   * blocking.
   */
  TrialFaults faults(PodUpdate update) {
    Map<String, String> own = ownWithoutBgp();
    bgp.ifPresent(router -> own.putAll(ownBgp(router)));
    Map<Pod, Map<String, String>> others = new HashMap<>();
    for (Pod pod : update.others()) {
      Map<String, String> results = new HashMap<>(answers.getOrDefault(pod, Map.of()));
      bgp.flatMap(router -> router.reportOf(pod.node()))
          .ifPresent(report -> results.putAll(ofRouter(report, List.of())));
      others.put(pod, results);
    }
    return TrialFaults.of(update, own, others);
  }

  private Map<String, String> ownWithoutBgp() {
    JsonObject sections = new JsonObject();
    state.state(Set.of(StateSection.RINGS, StateSection.RULES)).forEach(sections::add);
    Map<String, String> own = ofState(StateDocument.read(Tree.of(sections).fields()));
    own.put(ALLOCATOR, allocatorFault);
    return own;
  }

  private Map<String, String> ownBgp(NodeBgp router) {
    Map<String, String> own =
        ofRouter(
            router.report(), router.nodeRouting().peers().stream().map(p -> p.name()).toList());
    // Look for the socket of the FRR in this pod, because a node without BGP peers reports no
    // problem with FRR.
    Path socket = Path.of(settings.bgp().frrSockets(), "bgpd.vty");
    if (settings.bgp().exclusive() && !Files.exists(socket)) {
      own.put(FRR, "its socket " + socket + " does not exist");
    }
    return own;
  }

  /**
   * Returns the fault of FRR, of the session with each BGP peer, and of BGP as a whole, by name. An
   * empty string means that the part works. The entry for BGP as a whole says whether any session
   * is established, so that nodes with different peers can be compared.
   *
   * @param expected the peers that count as down if the report lacks them
   */
  static Map<String, String> ofRouter(RouterReport report, Collection<String> expected) {
    Map<String, Boolean> established = new TreeMap<>();
    expected.forEach(peer -> established.put(peer, false));
    for (SessionState session : report.sessions()) {
      established.merge(session.peer(), session.established(), Boolean::logicalOr);
    }
    Map<String, String> results = new TreeMap<>(Map.of(FRR, report.problem()));
    established.forEach(
        (peer, up) -> results.put("BGPPeer " + peer, up ? "" : "the session is down"));
    if (!established.isEmpty()) {
      results.put("BGP", established.containsValue(true) ? "" : "no session is established");
    }
    return results;
  }

  /**
   * Returns the faults of the nftables rules and the allocator that a speaker's {@code /state}
   * shows, by the name of the part. An empty string means that the part works.
   */
  static Map<String, String> ofState(StateDocument document) {
    Map<String, String> results = new TreeMap<>();
    if (document.rings().enabled()) {
      results.put("the node rules", document.rings().problem());
      results.put(
          "a feature of the node rules",
          document.rules().failures().stream()
              .map(failure -> "it cannot " + failure.purpose() + ": " + failure.error())
              .findFirst()
              .orElse(""));
    }
    document
        .problems()
        .ifPresent(
            problems ->
                results.put(
                    ALLOCATOR,
                    problems.stream()
                        .filter(problem -> ALLOCATOR_FAULTS.contains(problem.code()))
                        .map(Problem::message)
                        .findFirst()
                        .orElse("")));
    return results;
  }

  /**
   * Requests the {@code /state} of these speakers in parallel, and returns the faults of each one's
   * parts. The map of a speaker that does not respond within {@link #TIMEOUT_MILLIS} is empty.
   */
  private Map<Pod, Map<String, String>> ask(List<Pod> pods) {
    Map<Pod, CompletableFuture<Map<String, String>>> requests = new HashMap<>();
    for (Pod pod : pods) {
      if (!pod.address().isEmpty()) {
        requests.put(
            pod,
            CompletableFuture.supplyAsync(
                    () -> ask(pod), task -> Threads.start("herald-update-trial", task))
                .completeOnTimeout(Map.of(), TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
      }
    }
    Map<Pod, Map<String, String>> results = new HashMap<>();
    requests.forEach((pod, request) -> results.put(pod, request.join()));
    return results;
  }

  private Map<String, String> ask(Pod pod) {
    try {
      URI uri =
          URI.create(
              "http://%s:%d/state?section=rings&section=rules&section=problems"
                  .formatted(Hosts.inUrl(pod.address()), settings.network().managementPort()));
      var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      connection.setInstanceFollowRedirects(false);
      connection.setConnectTimeout(TIMEOUT_MILLIS);
      connection.setReadTimeout(TIMEOUT_MILLIS);
      connection.setRequestProperty("Connection", "close");
      if (keys.areUsed()) {
        connection.setRequestProperty(SpeakerKey.TOKEN_HEADER, keys.current().token());
      }
      try (InputStream in = connection.getInputStream()) {
        String body = new String(in.readNBytes(MAX_RESPONSE_BYTES), StandardCharsets.UTF_8);
        return ofState(StateDocument.read(Tree.parse(body).fields()));
      } finally {
        connection.disconnect();
      }
    } catch (IOException | RuntimeException e) {
      log.debug("cannot ask the speaker on {} about its faults", pod.node(), e);
      return Map.of();
    }
  }
}
