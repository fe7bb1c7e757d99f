package io.herald.commands.operator;

import io.herald.actors.watchdog.Threads;
import io.herald.commands.preview.Outlook;
import io.herald.commands.preview.PreviewSettings;
import io.herald.kubernetes.access.AccessException;
import io.herald.kubernetes.access.ClusterAccess;
import io.herald.kubernetes.access.Tree;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.kubernetes.configuration.ConfigurationReader;
import io.herald.kubernetes.documents.ClusterReading;
import io.herald.kubernetes.documents.Documents;
import io.herald.kubernetes.documents.LiveCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds Herald in a cluster, and asks its speakers and the API server. */
public final class Survey implements AutoCloseable {

  /** Where the manifests install Herald, for users who may not list the pods of all namespaces. */
  private static final List<String> USUAL = List.of("herald-system", "metallb-system");

  /** Each dead speaker occupies a thread until it is given up. */
  private static final int THREADS = 64;

  /** Users wait for the result, and a dead node never answers. */
  private static final Duration LINGER = Duration.ofSeconds(1);

  private static final Pattern DIAL =
      Pattern.compile("dial tcp (\\S+): (?:connect: )?([^\"]+?)\"?$");

  private static final String LATE = "no answer, while others answer at once";

  private final Kubeconfig kubeconfig;
  private final ClusterAccess cluster;
  private final SpeakerClient client;
  private final ExecutorService threads;
  private final RollCall rollCall;
  private final String namespace;
  private @Nullable Future<Documents> ahead;

  /** The speakers' pods, if the search for the namespace has just listed them. */
  private List<SpeakerPod> found;

  private Survey(Kubeconfig kubeconfig, ClusterAccess cluster, Optional<String> given)
      throws IOException {
    this.kubeconfig = kubeconfig;
    this.cluster = cluster;
    client = new SpeakerClient(cluster);
    found = given.isPresent() ? List.of() : everywhere();
    namespace = given.orElseGet(() -> namespaceOf(found));
    threads = Executors.newFixedThreadPool(THREADS, task -> Threads.daemon("survey", task));
    rollCall = new RollCall(threads, SpeakerClient.REQUEST_TIMEOUT, LINGER);
  }

  /**
   * Finds Herald.
   *
   * @param namespace where it is installed; searched for when empty
   */
  public static Survey open(Kubeconfig kubeconfig, Optional<String> namespace) throws IOException {
    ClusterAccess cluster = ClusterAccess.open(kubeconfig);
    try {
      return new Survey(kubeconfig, cluster, namespace);
    } catch (IOException | RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private List<SpeakerPod> everywhere() throws AccessException {
    try {
      return pods("/api/v1/pods");
    } catch (AccessException e) {
      if (!e.isForbidden()) {
        throw e;
      }
      List<SpeakerPod> pods = new ArrayList<>();
      for (String usual : USUAL) {
        pods.addAll(pods("/api/v1/namespaces/" + usual + "/pods"));
      }
      return pods;
    }
  }

  /** Where most speakers are. */
  private static String namespaceOf(List<SpeakerPod> pods) {
    return pods.stream()
        .collect(Collectors.groupingBy(SpeakerPod::namespace, Collectors.counting()))
        .entrySet()
        .stream()
        .max(Map.Entry.<String, Long>comparingByValue().thenComparing(Map.Entry.comparingByKey()))
        .map(Map.Entry::getKey)
        .orElse(USUAL.get(0));
  }

  private List<SpeakerPod> pods() throws AccessException {
    return pods("/api/v1/namespaces/" + namespace + "/pods");
  }

  private List<SpeakerPod> pods(String path) throws AccessException {
    List<Tree> pods = cluster.list(path, Map.of("labelSelector", SpeakerPod.LABELS));
    pods.forEach(client::remember);
    return pods.stream().map(SpeakerPod::of).toList();
  }

  /** Herald's namespace. */
  public String namespace() {
    return namespace;
  }

  /**
   * The token for requests to a speaker's management port.
   *
   * @throws IOException saying why there is none, or why this user may not have it
   */
  public String token() throws IOException {
    try {
      if (found.isEmpty()) {
        pods();
      }
    } catch (AccessException e) {
      // The pods only tell the Secret's name, and there is a default for it.
      if (!e.isForbidden()) {
        throw e;
      }
    }
    return client.readToken(namespace);
  }

  /** The API server. */
  public ClusterAccess cluster() {
    return cluster;
  }

  /**
   * Asks every speaker for its state.
   *
   * @throws IOException when the user may not ask them, which says nothing about their health
   */
  public Speakers speakers() throws IOException {
    Speakers speakers = speakersEvenIfForbidden();
    Optional<String> refusal =
        speakers.all().stream()
            .map(SpeakerView::silence)
            .filter(SpeakerClient::isRefusal)
            .findFirst();
    // A single speaker that rejects a token which the others accept is a fault of that speaker.
    if (refusal.isPresent() && (speakers.answering().isEmpty() || !client.hasToken(namespace))) {
      throw new IOException(client.explainRefusal(namespace, refusal.get()));
    }
    return speakers;
  }

  /** The same, but a speaker that the user may not ask counts as silent. */
  Speakers speakersEvenIfForbidden() throws IOException {
    List<SpeakerPod> pods =
        found.isEmpty()
            ? pods()
            : found.stream().filter(pod -> pod.namespace().equals(namespace)).toList();
    found = List.of();
    Map<SpeakerPod, SpeakerView> views = rollCall.ask(pods, this::view, SpeakerView::answers);
    return new Speakers(
        pods.stream()
            .map(pod -> views.getOrDefault(pod, new SpeakerView(pod, Tree.EMPTY, LATE)))
            .toList());
  }

  /** How many connections go through a speaker's node; empty when nobody can tell. */
  public OptionalLong connections(SpeakerPod pod) {
    try {
      return client.connections(pod);
    } catch (AccessException | IllegalArgumentException e) {
      return OptionalLong.empty();
    }
  }

  /** Asks one speaker for its state. */
  public SpeakerView view(SpeakerPod pod) {
    if (!pod.trouble().isEmpty()) {
      return new SpeakerView(pod, Tree.EMPTY, pod.trouble());
    }
    try {
      return new SpeakerView(pod, client.state(pod), "");
    } catch (AccessException e) {
      return new SpeakerView(pod, Tree.EMPTY, silence(e.reason()));
    } catch (IllegalArgumentException e) {
      return new SpeakerView(pod, Tree.EMPTY, "its answer is " + e.getMessage());
    }
  }

  /** Why the API server cannot reach a speaker, without what its libraries add. */
  static String silence(String reason) {
    Matcher dial = DIAL.matcher(reason);
    return dial.find()
        ? "the API server cannot reach %s: %s"
            .formatted(dial.group(1), dial.group(2).replace("i/o timeout", "no answer"))
        : reason;
  }

  /** The metrics of each speaker that answers, by node. */
  public Map<String, Metrics> metrics(Speakers speakers) throws IOException {
    return answers(speakers, pod -> new Metrics(client.metrics(pod)));
  }

  /** The Akka cluster as each speaker sees it, by node. */
  public Map<String, Tree> members(Speakers speakers) throws IOException {
    return answers(speakers, client::members);
  }

  private <T> Map<String, T> answers(Speakers speakers, Question<T> question) throws IOException {
    Map<String, T> byNode = new TreeMap<>();
    rollCall
        .ask(
            speakers.answering().stream().map(SpeakerView::pod).toList(),
            pod -> {
              try {
                return Optional.of(question.ask(pod));
              } catch (AccessException | IllegalArgumentException e) {
                return Optional.<T>empty();
              }
            },
            Optional::isPresent)
        .forEach((pod, answer) -> answer.ifPresent(one -> byNode.put(pod.node(), one)));
    return byNode;
  }

  /** A file of the page that speakers serve, from the first one that answers. */
  public String page(String path) throws IOException {
    List<SpeakerPod> pods = new ArrayList<>(pods());
    pods.sort(Comparator.comparing(SpeakerPod::ready).reversed());
    IOException failure = new IOException("no speaker runs in namespace " + namespace);
    for (SpeakerPod pod : pods) {
      try {
        return client.page(pod, path);
      } catch (AccessException e) {
        failure =
            new IOException(
                SpeakerClient.isRefusal(e.reason())
                    ? client.explainRefusal(namespace, e.reason())
                    : "no speaker answers: " + silence(e.reason()),
                e);
      }
    }
    throw failure;
  }

  /** What the allocator decides at present, from what the API server and the speakers say. */
  public Outlook outlook(Speakers speakers) throws IOException {
    Tree own =
        speakers
            .allocator()
            .or(() -> speakers.answering().stream().findFirst())
            .map(view -> view.state().at("speaker"))
            .orElse(Tree.EMPTY);
    String configMap =
        own.text("configMap").isEmpty() ? ConfigurationReader.CONFIG_MAP : own.text("configMap");
    return new Outlook(
        new Outlook.Facts(
            new ClusterReading(namespace, configMap).read(documents(configMap)).snapshot(),
            speakers.reports(),
            speakers.plan(),
            speakers.quarantined(),
            Optional.of(speakers.routers()),
            new PreviewSettings(
                Optional.of(own.text("loadBalancerClass")).filter(text -> !text.isEmpty()),
                own.flag("ignoreExcludeLabel"),
                own.flag("honourExcludeLabelStrictly"))));
  }

  /** Begins to read what {@link #outlook} needs, while the speakers are asked. */
  public void readAhead() {
    ahead = threads.submit(() -> read(ConfigurationReader.CONFIG_MAP));
  }

  private Documents documents(String configMap) throws IOException {
    if (ahead == null || !configMap.equals(ConfigurationReader.CONFIG_MAP)) {
      return read(configMap);
    }
    try {
      return ahead.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  /** On a connection of its own, so that a long list does not delay the speakers' answers. */
  private Documents read(String configMap) throws IOException {
    return LiveCluster.read(kubeconfig, namespace, configMap).documents();
  }

  @Override
  public void close() {
    threads.shutdownNow();
    cluster.close();
  }

  @FunctionalInterface
  private interface Question<T> {
    T ask(SpeakerPod pod) throws AccessException;
  }
}
