package io.herald.commands.client;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.kubernetes.pods.PodList;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import io.herald.model.state.StateDocument;
import io.herald.runtime.threads.Threads;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerStatuses;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds Herald in a cluster, and queries its speakers and the API server. */
public final class HeraldClient implements AutoCloseable {

  /**
   * The namespaces in which to search for Herald if the user may not list the pods of all
   * namespaces.
   */
  private static final List<String> DEFAULT_NAMESPACES = List.of("herald-system", "metallb-system");

  /**
   * The number of concurrent requests to speakers. It is generous because each speaker on a dead
   * node blocks a thread until its request is cancelled.
   */
  private static final int THREADS = 64;

  /**
   * How long to keep waiting for a speaker that is probably dead, after the last response from
   * another one. The time is short because a user is waiting, and a dead node never responds.
   */
  private static final Duration LINGER = Duration.ofSeconds(1);

  private static final Pattern DIAL =
      Pattern.compile("dial tcp (\\S+): (?:connect: )?([^\"]+?)\"?$");

  private static final String TIMED_OUT = "no answer in time";

  private final Kubeconfig kubeconfig;
  private final ClusterAccess cluster;
  private final SpeakerClient client;
  private final ExecutorService threads;
  private final ScatterGather scatterGather;
  private final String namespace;

  /**
   * The speakers' pods that were listed while searching for Herald's namespace. The first request
   * for the speakers' state uses and clears this list, which saves listing the pods again.
   */
  private List<SpeakerPod> discoveredPods;

  /**
   * The name of the pod that last served a file of the status page for {@code herald ui}. That pod
   * is asked first, so that a dead node delays only one request.
   */
  private volatile String pagePod = "";

  private HeraldClient(Kubeconfig kubeconfig, ClusterAccess cluster, Optional<String> given)
      throws IOException {
    this.kubeconfig = kubeconfig;
    this.cluster = cluster;
    client = new SpeakerClient(cluster);
    discoveredPods = given.isPresent() ? List.of() : podsInAllNamespaces();
    namespace = given.or(() -> namespaceOf(discoveredPods)).orElseGet(this::namespaceOfDaemonSet);
    threads = Executors.newFixedThreadPool(THREADS, task -> Threads.daemon("survey", task));
    scatterGather = new ScatterGather(threads, SpeakerClient.REQUEST_TIMEOUT, LINGER);
  }

  /** Connects to the cluster, and searches for Herald's namespace unless it is given. */
  public static HeraldClient open(Kubeconfig kubeconfig, Optional<String> namespace)
      throws IOException {
    return open(kubeconfig, ClusterAccess.open(kubeconfig), namespace);
  }

  /** Takes over an open connection, which it also closes after a failure. */
  static HeraldClient open(Kubeconfig kubeconfig, ClusterAccess cluster, Optional<String> namespace)
      throws IOException {
    try {
      return new HeraldClient(kubeconfig, cluster, namespace);
    } catch (IOException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private List<SpeakerPod> podsInAllNamespaces() throws IOException {
    try {
      return pods("/api/v1/pods");
    } catch (AccessException e) {
      if (!e.isDenied()) {
        throw e;
      }
      return podsInDefaultNamespaces();
    }
  }

  /**
   * Lists the speakers' pods in herald-system and metallb-system. This is the fallback for a user
   * with the Role herald-viewer, who may list pods only in Herald's namespace.
   *
   * @throws IOException if the user may list neither
   */
  private List<SpeakerPod> podsInDefaultNamespaces() throws IOException {
    List<SpeakerPod> pods = new ArrayList<>();
    List<AccessException> refusals = new ArrayList<>();
    for (String candidate : DEFAULT_NAMESPACES) {
      try {
        pods.addAll(pods("/api/v1/namespaces/" + candidate + "/pods"));
      } catch (AccessException e) {
        if (!e.isDenied()) {
          throw e;
        }
        refusals.add(e);
      }
    }
    if (refusals.size() == DEFAULT_NAMESPACES.size()) {
      throw new IOException(
          ("you lack the permission to list pods in namespace %s; ask for the Role herald-viewer,"
                  + " or name Herald's namespace with --herald-namespace")
              .formatted(String.join(" or ", DEFAULT_NAMESPACES)),
          refusals.get(0));
    }
    return pods;
  }

  /** Returns the namespace with the most speakers. */
  private static Optional<String> namespaceOf(List<SpeakerPod> pods) {
    return pods.stream()
        .collect(Collectors.groupingBy(SpeakerPod::namespace, Collectors.counting()))
        .entrySet()
        .stream()
        .max(Map.Entry.<String, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
        .map(Map.Entry::getKey);
  }

  /**
   * Returns the namespace of the speakers' DaemonSet, for an installation that has no pods. It
   * searches the whole cluster, and then the default namespaces for users who may not do that. If
   * it finds nothing, it returns herald-system.
   */
  private String namespaceOfDaemonSet() {
    return Stream.concat(Stream.of(""), DEFAULT_NAMESPACES.stream())
        .flatMap(candidate -> visibleDaemonSets(candidate).stream())
        .map(daemonSet -> Json.text(daemonSet, "metadata", "namespace"))
        .findFirst()
        .orElse(DEFAULT_NAMESPACES.get(0));
  }

  private List<JsonObject> visibleDaemonSets(String where) {
    try {
      return daemonSets(where);
    } catch (AccessException e) {
      // Ignore the error, since the search for Herald's namespace has a default. If pods are
      // missing, refusedPods() later tells the user that the DaemonSets cannot be read.
      return List.of();
    }
  }

  /**
   * Lists the speakers' DaemonSets in the namespace {@code where}, or in all namespaces if it is
   * empty.
   */
  private List<JsonObject> daemonSets(String where) throws AccessException {
    return cluster.list(
        "/apis/apps/v1" + (where.isEmpty() ? "" : "/namespaces/" + where) + "/daemonsets",
        Map.of("labelSelector", SpeakerPod.LABELS));
  }

  /**
   * Returns an error if the API server refuses to create the pods of the speakers' DaemonSet, for
   * example because of Pod Security admission.
   *
   * @param note receives a message if a speaker is missing, and the DaemonSet or its events cannot
   *     be read
   */
  public Optional<Problem> refusedPods(Speakers speakers, Consumer<String> note) {
    boolean missing =
        speakers.all().isEmpty()
            || speakers.standIns().keySet().stream().anyMatch(node -> speakers.on(node).isEmpty());
    try {
      Optional<JsonObject> daemonSet =
          daemonSets(namespace).stream()
              .filter(found -> PodCreationFailures.mayLackPods(found, speakers))
              .findFirst();
      if (daemonSet.isEmpty()) {
        return Optional.empty();
      }
      missing = true;
      List<JsonObject> events =
          cluster.list(
              "/api/v1/namespaces/" + namespace + "/events",
              Map.of("fieldSelector", "involvedObject.kind=DaemonSet"));
      return PodCreationFailures.finding(daemonSet.get(), events, speakers, Instant.now());
    } catch (AccessException e) {
      if (missing) {
        note.accept(
            "skipped the check of why speaker pods are missing; it needs the permission to list DaemonSets and events in namespace %s (%s)"
                .formatted(namespace, e.reason()));
      }
      return Optional.empty();
    }
  }

  private List<SpeakerPod> pods() throws AccessException {
    return pods("/api/v1/namespaces/" + namespace + "/pods");
  }

  private List<SpeakerPod> pods(String path) throws AccessException {
    List<JsonObject> pods = cluster.list(path, Map.of("labelSelector", SpeakerPod.LABELS));
    pods.forEach(client::cachePod);
    return pods.stream().map(SpeakerPod::of).toList();
  }

  /** Returns the speakers' DaemonSet in Herald's namespace. */
  public Optional<JsonObject> daemonSet() throws AccessException {
    return daemonSets(namespace).stream().findFirst();
  }

  /** Lists the speakers' pods with their revisions. */
  public PodList podList() throws AccessException {
    List<JsonObject> pods =
        cluster.list(
            "/api/v1/namespaces/" + namespace + "/pods",
            Map.of("labelSelector", SpeakerPod.LABELS));
    pods.forEach(client::cachePod);
    return new PodList(pods.stream().map(PodList.Pod::of).toList());
  }

  /**
   * Asks a speaker for the environment variables of all its settings. Each maps to the value with
   * which the speaker started, or to null if it was not set. Returns empty if the speaker does not
   * respond, or is too old to report them.
   */
  public Optional<JsonObject> variables(SpeakerPod pod) {
    try {
      return Optional.of(Json.child(Json.parse(client.variables(pod)), "variables"))
          .filter(variables -> !variables.isEmpty());
    } catch (AccessException | JsonParseException e) {
      return Optional.empty();
    }
  }

  public String namespace() {
    return namespace;
  }

  /**
   * Returns the token for requests to a speaker's management port.
   *
   * @throws IOException if there is none, or if the user may not read it
   */
  public String token() throws IOException {
    try {
      if (discoveredPods.isEmpty()) {
        pods();
      }
    } catch (AccessException e) {
      // Continue if the user may not list pods. Their spec only supplies the name of the Secret
      // with the speakers' key, and that name has a default.
      if (!e.isDenied()) {
        throw e;
      }
    }
    return client.readToken(namespace);
  }

  public ClusterAccess cluster() {
    return cluster;
  }

  /**
   * Requests {@code /state} from every speaker in parallel. The result includes the speakers that
   * did not respond, each with the error.
   *
   * @throws IOException if the user lacks the permission, so that this is not reported as an outage
   *     of the speakers
   */
  public Speakers speakers() throws IOException {
    Speakers speakers = speakersEvenIfForbidden((pod, state) -> {});
    Optional<String> refusal =
        speakers.all().stream().filter(SpeakerView::denied).map(SpeakerView::error).findFirst();
    // Treat a 403 as a missing permission only if no speaker responded or there is no token. If one
    // speaker rejects a token that the others accept, that speaker is at fault.
    if (refusal.isPresent() && (speakers.answering().isEmpty() || !client.hasToken(namespace))) {
      throw new IOException(client.explainForbidden(namespace, refusal.get()));
    }
    return speakers;
  }

  /**
   * Requests every speaker's state, as {@link #speakers} does. If a speaker does not respond or a
   * node is reported as down, it also reads the Nodes, whose Ready condition helps to tell a dead
   * node from a failed speaker.
   */
  public Speakers speakersAndNodes() throws IOException {
    Speakers speakers = speakers();
    if (!speakers.needsNodes()) {
      return speakers;
    }
    try {
      return speakers.withNodes(cluster.list("/api/v1/nodes"));
    } catch (AccessException e) {
      if (!e.isDenied()) {
        throw e;
      }
      return speakers;
    }
  }

  public ApiRecords records() {
    return ApiRecords.read(cluster, namespace, client.leaseName(namespace));
  }

  /**
   * Requests every speaker's state. Unlike {@link #speakers}, it does not throw if the user lacks
   * the permission, but lists the speakers as not responding.
   *
   * @param onState receives each speaker's complete {@code /state}, including the fields that this
   *     release does not know. Several threads call it concurrently.
   */
  public Speakers speakersEvenIfForbidden(BiConsumer<SpeakerPod, JsonObject> onState)
      throws IOException {
    List<SpeakerPod> pods =
        discoveredPods.isEmpty()
            ? pods()
            : discoveredPods.stream().filter(pod -> pod.namespace().equals(namespace)).toList();
    discoveredPods = List.of();
    // Read the token from its Secret before the timeout for the speakers' responses starts, so that
    // a slow API server does not use up that time.
    if (pods.stream().anyMatch(pod -> pod.notRunningReason().isEmpty())) {
      client.loadToken(namespace);
    }
    return asSpeakers(
        pods,
        scatterGather.ask(
            pods, pod -> view(pod, client::state, onState), views -> expectsMore(pods, views)));
  }

  /**
   * Returns whether more speakers are likely to respond, so that the command should wait for the
   * full timeout. That is the case if none has responded yet, or if other speakers receive
   * heartbeats from one that has not. Such a speaker is slow rather than dead, which is typical of
   * the one that runs the allocator, because its state grows with the number of Services.
   */
  static boolean expectsMore(List<SpeakerPod> pods, Map<SpeakerPod, SpeakerView> views) {
    Speakers known = asSpeakers(pods, views);
    SpeakerStatuses statuses = known.statuses();
    return known.answering().isEmpty()
        || pods.stream().anyMatch(pod -> !views.containsKey(pod) && statuses.isRunning(pod.node()));
  }

  private static Speakers asSpeakers(List<SpeakerPod> pods, Map<SpeakerPod, SpeakerView> views) {
    return new Speakers(
        pods.stream()
            .map(pod -> views.getOrDefault(pod, SpeakerView.failed(pod, TIMED_OUT)))
            .toList());
  }

  /**
   * Returns the number of open connections through a speaker's node, not counting those to the
   * {@code ignored} addresses. Returns empty if the speaker does not respond or cannot count them.
   */
  public OptionalLong connections(SpeakerPod pod, Set<String> ignored) {
    try {
      return client.connections(pod, ignored);
    } catch (AccessException | JsonParseException e) {
      return OptionalLong.empty();
    }
  }

  /**
   * Requests only what one speaker announces, routes and spreads. This is for polling, because it
   * spares the speaker the rendering of the whole plan.
   */
  public SpeakerView announcements(SpeakerPod pod) {
    return view(pod, client::announcements, (unused, state) -> {});
  }

  private SpeakerView view(
      SpeakerPod pod, Query<JsonObject> query, BiConsumer<SpeakerPod, JsonObject> onState) {
    if (!pod.notRunningReason().isEmpty()) {
      return SpeakerView.failed(pod, pod.notRunningReason());
    }
    try {
      JsonObject state = query.ask(pod);
      onState.accept(pod, state);
      return SpeakerView.answered(pod, StateDocument.read(state));
    } catch (AccessException e) {
      return new SpeakerView(pod, StateDocument.EMPTY, describeError(e.reason()), e.isDenied());
    } catch (JsonParseException e) {
      return SpeakerView.failed(pod, "its answer is not a JSON object");
    } catch (IllegalArgumentException e) {
      return SpeakerView.failed(pod, "its answer is " + e.getMessage());
    }
  }

  /**
   * Shortens the API server's "dial tcp" error to a message that names the speaker's address and
   * the cause. Other errors are returned unchanged.
   */
  static String describeError(String reason) {
    Matcher dial = DIAL.matcher(reason);
    return dial.find()
        ? "the API server cannot reach %s: %s"
            .formatted(dial.group(1), dial.group(2).replace("i/o timeout", "no answer"))
        : reason;
  }

  /** Returns the metrics of each responding speaker, by node. */
  public Map<String, ScrapedMetrics> metrics(Speakers speakers) throws IOException {
    return queryAll(speakers, pod -> new ScrapedMetrics(client.metrics(pod)));
  }

  /** Returns the open connections by address, for each node whose speaker counts them. */
  public Map<String, JsonObject> connectionsByAddress(Speakers speakers) throws IOException {
    Map<String, JsonObject> byNode = new TreeMap<>();
    queryAll(speakers, client::connectionsByAddress)
        .forEach((node, counts) -> counts.ifPresent(found -> byNode.put(node, found)));
    return byNode;
  }

  /** Returns the Akka cluster as each speaker sees it, by node. */
  public Map<String, JsonObject> members(Speakers speakers) throws IOException {
    return queryAll(speakers, client::members);
  }

  private <T> Map<String, T> queryAll(Speakers speakers, Query<T> query) throws IOException {
    Map<String, T> byNode = new TreeMap<>();
    scatterGather
        .ask(
            speakers.answering().stream().map(SpeakerView::pod).toList(),
            pod -> {
              try {
                return Optional.of(query.ask(pod));
              } catch (AccessException | JsonParseException e) {
                return Optional.<T>empty();
              }
            },
            // Always wait for the full timeout, because all of these speakers have just responded
            // to another request.
            unused -> true)
        .forEach((pod, answer) -> answer.ifPresent(value -> byNode.put(pod.node(), value)));
    return byNode;
  }

  /** Returns a file of the status page from the first speaker that responds. */
  public String page(String path) throws IOException {
    List<SpeakerPod> pods = new ArrayList<>(pods());
    String last = pagePod;
    pods.sort(
        Comparator.comparing((SpeakerPod pod) -> pod.name().equals(last))
            .thenComparing(SpeakerPod::ready)
            .reversed());
    if (pods.isEmpty()) {
      throw new IOException("no speaker runs in namespace " + namespace);
    }
    PageReply reply = scatterGather.askInTurn(pods, pod -> page(pod, path), PageReply::served);
    if (!reply.served()) {
      throw new IOException(
          reply.denied()
              ? client.explainForbidden(namespace, reply.text())
              : "no speaker can be reached: " + describeError(reply.text()));
    }
    pagePod = reply.pod();
    return reply.text();
  }

  private PageReply page(SpeakerPod pod, String path) {
    try {
      return new PageReply(pod.name(), true, client.page(pod, path), false);
    } catch (AccessException e) {
      return new PageReply(pod.name(), false, e.reason(), e.isDenied());
    }
  }

  /**
   * The result of asking one speaker's pod for a file of the status page.
   *
   * @param text the file if {@code served} is true, and otherwise the error message
   * @param denied whether the request failed with 403
   */
  private record PageReply(String pod, boolean served, String text, boolean denied) {}

  /**
   * Returns a client that queries the allocator's decisions.
   *
   * @param note receives a message if the allocator does not answer and its decisions are estimated
   */
  public AllocatorClient allocator(Speakers speakers, Consumer<String> note) {
    return new AllocatorClient(client, speakers, kubeconfig, namespace, note);
  }

  /** Returns a client that has speakers test a Service. */
  public TestClient tester(Speakers speakers) {
    return new TestClient(client, scatterGather, speakers);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    cluster.close();
  }

  @FunctionalInterface
  private interface Query<T> {
    T ask(SpeakerPod pod) throws AccessException;
  }
}
