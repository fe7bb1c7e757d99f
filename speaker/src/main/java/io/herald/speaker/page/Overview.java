package io.herald.speaker.page;

import akka.actor.ActorSystem;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import com.google.gson.JsonObject;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.connections.PeerHttpClient;
import io.herald.bootstrap.keys.SpeakerKey;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.bootstrap.merge.ClusterView;
import io.herald.model.json.Json;
import io.herald.model.json.Records;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.state.StateDocument;
import io.herald.model.state.StateSection;
import io.herald.speaker.http.StateRegistry;
import io.herald.view.ClusterProblems;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerStatuses;
import io.herald.view.SpeakerUpdate;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the JSON document that the status page shows, by requesting {@code /state} from every
 * speaker of the {@link Roster} and every cluster member. It does that only when a browser asks,
 * and at most once per {@link #CACHE_NANOS}. Thread-safe.
 */
final class Overview {
  /** The sections of {@code /state} that are requested from each speaker. */
  private static final Set<StateSection> MEMBER_SECTIONS =
      Set.of(
          StateSection.SPEAKER,
          StateSection.ANNOUNCED,
          StateSection.ALLOCATOR,
          StateSection.API_WRITES,
          StateSection.WIRE,
          StateSection.BGP,
          StateSection.SPREAD,
          StateSection.READY,
          StateSection.DOWN_NODES,
          StateSection.FAILED_NODES,
          StateSection.STANDS_IN_FOR,
          StateSection.REPLACED_SPEAKERS,
          StateSection.DEAD_NODES,
          StateSection.PEERS,
          StateSection.CLUSTER,
          StateSection.UNREACHABLE,
          StateSection.PROBLEMS);

  /**
   * The sections of {@code /state} that are the same on all speakers. The page gets one copy of
   * them, from this speaker.
   */
  private static final Set<StateSection> SHARED_SECTIONS =
      Set.of(StateSection.PLAN, StateSection.SPEAKERS, StateSection.DEAD_NODES);

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(2);
  private static final long CACHE_NANOS = Duration.ofSeconds(1).toNanos();

  /**
   * The size limit of all other speakers' responses together, which take about ten times as much
   * heap once they are parsed.
   */
  private static final long MAX_RESPONSE_BYTES = 6 << 20;

  private static final String SILENT = "it does not answer";

  private final Executor executor;
  private final PeerHttpClient http;
  private final BootstrapSettings.Network network;
  private final ClusterView cluster;
  private final StateRegistry registry;
  private final SpeakerKeys keys;
  private final RosterCache rosters;
  private volatile boolean needsNodes = true;
  private @Nullable CompletableFuture<JsonObject> lastResult;
  private long lastFetched;

  Overview(
      ActorSystem system,
      BootstrapSettings.Network network,
      ClusterView cluster,
      StateRegistry registry,
      SpeakerKeys keys,
      RosterCache rosters) {
    this.http = new PeerHttpClient(system, network.managementPort(), REQUEST_TIMEOUT, Set.of());
    this.executor = system.dispatcher();
    this.network = network;
    this.cluster = cluster;
    this.registry = registry;
    this.keys = keys;
    this.rosters = rosters;
  }

  /**
   * Returns the document for the status page. Callers share the previous result while it is still
   * being fetched or is more recent than {@link #CACHE_NANOS}.
   */
  synchronized CompletionStage<JsonObject> snapshot() {
    long now = System.nanoTime();
    CompletableFuture<JsonObject> answer = lastResult;
    if (answer == null || (answer.isDone() && now - lastFetched > CACHE_NANOS)) {
      answer = rosters.get(needsNodes).thenComposeAsync(this::fetch, executor);
      lastResult = answer;
      lastFetched = now;
    }
    return answer;
  }

  private CompletableFuture<JsonObject> fetch(RosterCache.Known known) {
    String own = normalize(network.host());
    JsonObject ownState = sections(MEMBER_SECTIONS);
    List<CompletableFuture<JsonObject>> answers = new ArrayList<>();
    answers.add(CompletableFuture.completedFuture(member(own, "state", ownState)));
    AtomicLong allowedBytes = new AtomicLong(MAX_RESPONSE_BYTES);
    for (String host : hosts(known.roster())) {
      if (!host.equals(own)) {
        answers.add(fetch(host, allowedBytes));
      }
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(
            all -> {
              JsonObject document = sections(SHARED_SECTIONS);
              document.add("members", Json.array(answers, CompletableFuture::join));
              if (isStarting(document, cluster.own().identity().isPresent())) {
                throw new StartingException();
              }
              needsNodes =
                  addProblemsAndStatuses(document, known, network.managementPort()).needsNodes();
              return document;
            });
  }

  /**
   * Returns whether this speaker, which is the document's first member, knows too little to show
   * the cluster. A speaker that stays alone does show it, because the page then says why.
   */
  static boolean isStarting(JsonObject document, boolean joined) {
    List<JsonObject> states =
        Json.objects(document, "members").stream()
            .map(member -> Json.child(member, "state"))
            .toList();
    JsonObject own = states.get(0);
    boolean hasPlan = !Json.objects(document, "plan", "assignments").isEmpty();
    if (isReady(own) || (joined && hasPlan)) {
      return false;
    }
    return Json.text(own, "speaker", "justStarted").equals("true")
        || (!joined && states.stream().anyMatch(Overview::isReady));
  }

  private static boolean isReady(JsonObject state) {
    return Json.text(state, "ready").equals("true");
  }

  /**
   * Adds the fields {@code problems}, {@code statuses} (such as "ready" or "down" for each node)
   * and {@code notes} to the document for the status page, and gives each member its node's name.
   * The code that derives them is the same as for the command {@code status}.
   */
  static Speakers addProblemsAndStatuses(
      JsonObject cluster, RosterCache.Known known, int managementPort) {
    Speakers speakers =
        new Speakers(
            views(cluster, known, managementPort),
            known.current() ? known.roster().nodeReadiness() : Map.of());
    SpeakerStatuses speakerStatuses = speakers.statuses();
    JsonObject statuses = new JsonObject();
    speakers.expected().stream()
        .filter(view -> !view.node().isEmpty())
        .forEach(view -> statuses.addProperty(view.node(), speakerStatuses.status(view).label()));
    cluster.add("statuses", statuses);
    cluster.add("problems", Records.write(ClusterProblems.of(speakers)));
    List<String> notes = new ArrayList<>(new SpeakerUpdate(speakers).note().stream().toList());
    if (!known.current()) {
      notes.add(
          "Note: the API server does not list the speakers' pods, so nodes may be missing here.");
    }
    cluster.add("notes", Json.array(notes, note -> note));
    return speakers;
  }

  /**
   * Returns a view for each pod of a current roster. Without one, it returns a view for each
   * speaker that was asked, with a placeholder for its pod.
   */
  private static List<SpeakerView> views(
      JsonObject cluster, RosterCache.Known known, int managementPort) {
    Map<String, String> names = new HashMap<>();
    for (JsonObject report : Json.objects(cluster, "speakers")) {
      names.put(
          normalize(new MemberId(Json.text(report, "lane")).host()), Json.text(report, "node"));
    }
    known.roster().hosts().forEach((pod, host) -> names.put(normalize(host), pod.node()));
    Map<String, SpeakerView> asked = new HashMap<>();
    for (JsonObject member : Json.objects(cluster, "members")) {
      JsonObject state = Json.child(member, "state");
      String host = Json.text(member, "host");
      String node =
          state.has("speaker")
              ? Json.text(state, "speaker", "node")
              : names.getOrDefault(host, host);
      member.addProperty("node", node);
      asked.merge(
          node,
          new SpeakerView(
              SpeakerPod.running(node, managementPort, !Json.text(state, "ready").equals("false")),
              abridge(state, cluster),
              Json.text(member, "silence"),
              false),
          (first, second) -> first.answers() ? first : second);
    }
    if (!known.current() || known.roster().hosts().isEmpty()) {
      return List.copyOf(asked.values());
    }
    return known.roster().hosts().keySet().stream()
        .map(pod -> withPod(pod, asked.getOrDefault(pod.node(), SpeakerView.failed(pod, SILENT))))
        .toList();
  }

  private static SpeakerView withPod(SpeakerPod pod, SpeakerView view) {
    return view.answers()
        ? SpeakerView.answered(pod, view.document())
        : SpeakerView.failed(
            pod, pod.notRunningReason().isEmpty() ? view.error() : pod.notRunningReason());
  }

  /**
   * Converts a member's {@code /state} to the typed document from which problems are derived. A
   * speaker's heap is small, so the lists that grow with the number of Services are left out.
   */
  private static StateDocument abridge(JsonObject state, JsonObject cluster) {
    JsonObject abridged = new JsonObject();
    abridged.asMap().putAll(state.asMap());
    abridged.add("speakers", cluster.get("speakers"));
    abridged.remove("announced");
    JsonObject allocator = new JsonObject();
    Stream.of("holding", "planning", "term")
        .forEach(name -> allocator.add(name, Json.child(state, "allocator").get(name)));
    abridged.add("allocator", allocator);
    abridged.remove("bgp");
    abridged.remove("spread");
    return StateDocument.read(abridged);
  }

  private Set<String> hosts(Roster roster) {
    return Stream.concat(
            cluster.own().members().stream().map(member -> new MemberId(member).host()),
            roster.hosts().values().stream().filter(host -> !host.isEmpty()))
        .map(Overview::normalize)
        .collect(Collectors.toSet());
  }

  /** Returns one spelling of a host, because an IPv6 address has several. */
  private static String normalize(String host) {
    return IpAddress.tryParse(host).map(IpAddress::toString).orElse(host);
  }

  private JsonObject sections(Set<StateSection> wanted) {
    JsonObject sections = new JsonObject();
    registry.state(wanted).forEach(sections::add);
    return sections;
  }

  private CompletableFuture<JsonObject> fetch(String host, AtomicLong allowedBytes) {
    String sections =
        MEMBER_SECTIONS.stream()
            .map(StateSection::label)
            .sorted()
            .collect(Collectors.joining("&section="));
    HttpRequest unauthenticated = HttpRequest.GET("/state?section=" + sections);
    HttpRequest request =
        keys.areUsed()
            ? unauthenticated.addHeader(
                RawHeader.create(SpeakerKey.TOKEN_HEADER, keys.current().token()))
            : unauthenticated;
    return http.send(host, request, allowedBytes)
        .thenApply(Overview::read)
        .toCompletableFuture()
        .handle(
            (state, failure) ->
                failure == null
                    ? member(host, "state", state)
                    : member(host, "silence", reason(failure)));
  }

  /**
   * Returns the short text that the status page shows for a failed request to a speaker. Every
   * failure other than an HTTP error status or an oversized response reads "it does not answer",
   * because Akka's own messages would mean nothing to the user.
   */
  static String reason(Throwable failure) {
    Throwable cause = failure.getCause() == null ? failure : failure.getCause();
    return cause instanceof RefusedException || cause instanceof PeerHttpClient.TooLargeException
        ? String.valueOf(cause.getMessage())
        : SILENT;
  }

  /** Signals that this speaker has not yet learned enough to show the cluster. */
  static final class StartingException extends RuntimeException {
    StartingException() {
      super("this speaker is starting");
    }
  }

  /** Signals that another speaker responded with an HTTP error status. */
  static final class RefusedException extends RuntimeException {
    RefusedException(String message) {
      super(message);
    }
  }

  private static JsonObject read(PeerHttpClient.Response response) {
    if (response.message().status().isFailure()) {
      throw new RefusedException("it answers " + response.message().status().intValue());
    }
    return Json.parse(response.body());
  }

  private static JsonObject member(String host, String name, Object value) {
    return Json.object(Json.field("host", host), Json.field(name, value));
  }
}
