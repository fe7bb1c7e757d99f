package io.herald.commands.client;

import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.access.Tree;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.model.problem.Problem;
import io.herald.model.state.StateDocument;
import io.herald.model.threads.Threads;
import io.herald.speaker.status.SpeakerPod;
import io.herald.speaker.status.SpeakerStatuses;
import io.herald.speaker.status.SpeakerView;
import io.herald.speaker.status.Speakers;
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

  /** These namespaces are searched if the user may not list the pods of all namespaces. */
  private static final List<String> DEFAULT_NAMESPACES = List.of("herald-system", "metallb-system");

  /** Each dead speaker occupies a thread until its request is cancelled. */
  private static final int THREADS = 64;

  /** This is short because users wait for the result and a dead node never responds. */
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

  /** The speakers' pods, if the search for the namespace has just listed them. */
  private List<SpeakerPod> discoveredPods;

  /**
   * The pod that last served the page. It is asked first, so that a dead node delays one request
   * only.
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
    ClusterAccess cluster = ClusterAccess.open(kubeconfig);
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
      if (!e.isForbidden()) {
        throw e;
      }
      return podsInDefaultNamespaces();
    }
  }

  /** A viewer may list pods only in the namespace where Herald runs. */
  private List<SpeakerPod> podsInDefaultNamespaces() throws IOException {
    List<SpeakerPod> pods = new ArrayList<>();
    List<AccessException> refusals = new ArrayList<>();
    for (String candidate : DEFAULT_NAMESPACES) {
      try {
        pods.addAll(pods("/api/v1/namespaces/" + candidate + "/pods"));
      } catch (AccessException e) {
        if (!e.isForbidden()) {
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

  /** Finds an installation that has no pods. A viewer may search only the usual namespaces. */
  private String namespaceOfDaemonSet() {
    return Stream.concat(Stream.of(""), DEFAULT_NAMESPACES.stream())
        .flatMap(candidate -> visibleDaemonSets(candidate).stream())
        .map(daemonSet -> daemonSet.at("metadata").text("namespace"))
        .findFirst()
        .orElse(DEFAULT_NAMESPACES.get(0));
  }

  private List<Tree> visibleDaemonSets(String where) {
    try {
      return daemonSets(where);
    } catch (AccessException e) {
      // The caller has a default, and refusedPods() tells the user what it cannot read.
      return List.of();
    }
  }

  /** Lists the speakers' DaemonSets in a namespace, or in all if the name is empty. */
  private List<Tree> daemonSets(String where) throws AccessException {
    return cluster.list(
        "/apis/apps/v1" + (where.isEmpty() ? "" : "/namespaces/" + where) + "/daemonsets",
        Map.of("labelSelector", SpeakerPod.LABELS));
  }

  /**
   * Returns why the DaemonSet cannot create its pods, if that is so. {@code note} is told if a
   * speaker is missing and the reason cannot be read.
   */
  public Optional<Problem> refusedPods(Speakers speakers, Consumer<String> note) {
    boolean missing =
        speakers.all().isEmpty()
            || speakers.standIns().keySet().stream().anyMatch(node -> speakers.on(node).isEmpty());
    try {
      Optional<Tree> daemonSet =
          daemonSets(namespace).stream()
              .filter(found -> RefusedPods.mayLackPods(found, speakers))
              .findFirst();
      if (daemonSet.isEmpty()) {
        return Optional.empty();
      }
      missing = true;
      List<Tree> events =
          cluster.list(
              "/api/v1/namespaces/" + namespace + "/events",
              Map.of("fieldSelector", "involvedObject.kind=DaemonSet"));
      return RefusedPods.finding(daemonSet.get(), events, speakers, Instant.now());
    } catch (AccessException e) {
      if (missing) {
        note.accept(
            "not checked: why speaker pods are missing; that needs the permission to list DaemonSets and events in namespace %s (%s)"
                .formatted(namespace, e.reason()));
      }
      return Optional.empty();
    }
  }

  private List<SpeakerPod> pods() throws AccessException {
    return pods("/api/v1/namespaces/" + namespace + "/pods");
  }

  private List<SpeakerPod> pods(String path) throws AccessException {
    List<Tree> pods = cluster.list(path, Map.of("labelSelector", SpeakerPod.LABELS));
    pods.forEach(client::remember);
    return pods.stream().map(SpeakerPod::of).toList();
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
      // The pods are only needed for the Secret's name, which has a default.
      if (!e.isForbidden()) {
        throw e;
      }
    }
    return client.readToken(namespace);
  }

  public ClusterAccess cluster() {
    return cluster;
  }

  /**
   * Requests every speaker's state.
   *
   * @throws IOException if the user lacks the permission, which must not look like an outage
   */
  public Speakers speakers() throws IOException {
    Speakers speakers = speakersEvenIfForbidden((pod, state) -> {});
    Optional<String> refusal =
        speakers.all().stream().filter(SpeakerView::denied).map(SpeakerView::error).findFirst();
    // A single speaker that rejects a token which the others accept is a fault of that speaker.
    if (refusal.isPresent() && (speakers.answering().isEmpty() || !client.hasToken(namespace))) {
      throw new IOException(client.explainForbidden(namespace, refusal.get()));
    }
    return speakers;
  }

  /** Works like {@link #speakers}, and also reads the Nodes if one of them may be down. */
  public Speakers speakersAndNodes() throws IOException {
    Speakers speakers = speakers();
    if (speakers.answering().size() == speakers.all().size()
        && speakers.statuses().down().isEmpty()) {
      return speakers;
    }
    try {
      return speakers.withNodes(cluster.list("/api/v1/nodes"));
    } catch (AccessException e) {
      if (!e.isForbidden()) {
        throw e;
      }
      return speakers;
    }
  }

  public ApiRecords records() {
    return ApiRecords.read(cluster, namespace, client.leaseName(namespace));
  }

  /**
   * Works like {@link #speakers}, but treats a forbidden request as no response.
   *
   * @param onState receives each speaker's complete {@code /state}, including the fields that this
   *     release does not know. Several threads call it concurrently.
   */
  public Speakers speakersEvenIfForbidden(BiConsumer<SpeakerPod, Tree> onState) throws IOException {
    List<SpeakerPod> pods =
        discoveredPods.isEmpty()
            ? pods()
            : discoveredPods.stream().filter(pod -> pod.namespace().equals(namespace)).toList();
    discoveredPods = List.of();
    // A slow API server must not use up the time that the speakers have for their responses.
    if (pods.stream().anyMatch(pod -> pod.notRunningReason().isEmpty())) {
      client.loadToken(namespace);
    }
    return asSpeakers(
        pods,
        scatterGather.ask(pods, pod -> view(pod, onState), views -> expectsMore(pods, views)));
  }

  /**
   * A speaker that the others hear is slow rather than dead. This is typical of the allocator,
   * whose state grows with the number of Services.
   */
  static boolean expectsMore(List<SpeakerPod> pods, Map<SpeakerPod, SpeakerView> views) {
    Speakers known = asSpeakers(pods, views);
    SpeakerStatuses statuses = known.statuses();
    return known.answering().isEmpty()
        || pods.stream().anyMatch(pod -> !views.containsKey(pod) && statuses.isHeard(pod.node()));
  }

  private static Speakers asSpeakers(List<SpeakerPod> pods, Map<SpeakerPod, SpeakerView> views) {
    return new Speakers(
        pods.stream()
            .map(pod -> views.getOrDefault(pod, SpeakerView.failed(pod, TIMED_OUT)))
            .toList());
  }

  /**
   * Returns the number of connections through a speaker's node, apart from those to the {@code
   * ignored} addresses. It is empty if the number is unknown.
   */
  public OptionalLong connections(SpeakerPod pod, Set<String> ignored) {
    try {
      return client.connections(pod, ignored);
    } catch (AccessException | IllegalArgumentException e) {
      return OptionalLong.empty();
    }
  }

  /** Requests one speaker's state. */
  public SpeakerView view(SpeakerPod pod) {
    return view(pod, (unused, state) -> {});
  }

  private SpeakerView view(SpeakerPod pod, BiConsumer<SpeakerPod, Tree> onState) {
    if (!pod.notRunningReason().isEmpty()) {
      return SpeakerView.failed(pod, pod.notRunningReason());
    }
    try {
      Tree state = client.state(pod);
      onState.accept(pod, state);
      return SpeakerView.answered(pod, StateDocument.read(state.fields()));
    } catch (AccessException e) {
      return new SpeakerView(pod, StateDocument.EMPTY, describeError(e.reason()), e.isDenied());
    } catch (IllegalArgumentException e) {
      return SpeakerView.failed(pod, "its answer is " + e.getMessage());
    }
  }

  /** Extracts the cause from the API server's dial error. */
  static String describeError(String reason) {
    Matcher dial = DIAL.matcher(reason);
    return dial.find()
        ? "the API server cannot reach %s: %s"
            .formatted(dial.group(1), dial.group(2).replace("i/o timeout", "no answer"))
        : reason;
  }

  /** Returns the metrics of each responding speaker, by node. */
  public Map<String, Metrics> metrics(Speakers speakers) throws IOException {
    return queryAll(speakers, pod -> new Metrics(client.metrics(pod)));
  }

  /** Returns the Akka cluster as each speaker sees it, by node. */
  public Map<String, Tree> members(Speakers speakers) throws IOException {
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
              } catch (AccessException | IllegalArgumentException e) {
                return Optional.<T>empty();
              }
            },
            // All of these speakers have just responded.
            unused -> true)
        .forEach((pod, answer) -> answer.ifPresent(one -> byNode.put(pod.node(), one)));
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

  /** A file of the page, or the reason why a pod did not serve it. */
  private record PageReply(String pod, boolean served, String text, boolean denied) {}

  /**
   * Returns what answers questions about the allocator's decisions. {@code note} is told if they
   * are only estimated.
   */
  public AllocatorClient allocator(Speakers speakers, Consumer<String> note) {
    return new AllocatorClient(client, speakers, kubeconfig, namespace, note);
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
