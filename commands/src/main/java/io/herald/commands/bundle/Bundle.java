package io.herald.commands.bundle;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.commands.client.HeraldClient;
import io.herald.commands.client.ScrapedMetrics;
import io.herald.commands.documents.TreeWriter;
import io.herald.model.json.Json;
import io.herald.view.SpeakerPod;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Collects the files that {@code herald bundle} archives for a bug report: the speakers' state,
 * metrics and logs, and the Kubernetes objects that Herald uses. If an object or a log cannot be
 * read, its file contains the error message instead.
 */
public final class Bundle {

  /** The query parameters that request the last 50,000 lines of a speaker's log, up to 10 MB. */
  private static final Map<String, String> LOG_QUERY =
      Map.of("container", "speaker", "limitBytes", "10000000", "tailLines", "50000");

  private static final Duration LOG_TIMEOUT = Duration.ofSeconds(30);
  private static final String RESOURCES = "/apis/metallb.io/";

  /**
   * The size after which a file with a list of objects only counts the remaining ones. The limit is
   * needed because the cluster's users can create any number of Services and events.
   */
  private static final int MAX_FILE_CHARACTERS = 20_000_000;

  private final HeraldClient client;
  private final Redaction redaction = new Redaction();
  private final Map<String, String> files = new LinkedHashMap<>();

  private Bundle(HeraldClient client) {
    this.client = client;
  }

  /**
   * Collects all files of the bundle, and returns their redacted text by path.
   *
   * @param progress receives a description of each step
   */
  public static Map<String, String> gather(HeraldClient client, Consumer<String> progress)
      throws IOException {
    Bundle bundle = new Bundle(client);
    progress.accept("reading the speakers' state");
    Map<SpeakerPod, JsonObject> states = new ConcurrentHashMap<>();
    // Continue even if the user may not query the speakers, because the logs and the Kubernetes
    // objects are still useful.
    Speakers speakers = client.speakersEvenIfForbidden(states::put);
    bundle.speakers(speakers, states);
    progress.accept("reading objects");
    bundle.objects();
    for (SpeakerView view : speakers.all()) {
      progress.accept("reading the log of " + view.pod().name());
      bundle.log(view.pod());
    }
    return bundle.files;
  }

  private void speakers(Speakers speakers, Map<SpeakerPod, JsonObject> states) throws IOException {
    Map<String, ScrapedMetrics> metrics = client.metrics(speakers);
    Map<String, JsonObject> members = client.members(speakers);
    for (SpeakerView view : speakers.all()) {
      String folder = folder(view.pod());
      if (!view.answers()) {
        files.put(folder + "silent.txt", redaction.text(view.error()) + "\n");
        continue;
      }
      JsonObject state = states.getOrDefault(view.pod(), new JsonObject());
      add(folder + "state.json", TreeWriter.json(redaction.state(state)));
      if (members.get(view.node()) != null) {
        add(folder + "members.json", TreeWriter.json(redaction.state(members.get(view.node()))));
      }
      if (metrics.get(view.node()) != null) {
        add(folder + "metrics.txt", metrics.get(view.node()).text());
      }
    }
  }

  private static String folder(SpeakerPod pod) {
    return "speakers/" + (pod.node().isEmpty() ? pod.name() : pod.node()) + "/";
  }

  private void add(String name, String text) {
    redaction.allowAddressesIn(text);
    files.put(name, text);
  }

  private void objects() {
    String own = "/namespaces/" + client.namespace() + "/";
    object("versions/kubernetes", "/version");
    list("objects/nodes", "/api/v1/nodes", node -> true);
    list("objects/services", "/api/v1/services", Bundle::isLoadBalancer);
    list("objects/pods", "/api/v1" + own + "pods", pod -> true);
    list("objects/daemonsets", "/apis/apps/v1" + own + "daemonsets", set -> true);
    list("objects/events", "/api/v1/events", Bundle::isFromHerald);
    list("objects/configmaps", "/api/v1" + own + "configmaps", Bundle::isConfiguration);
    list("objects/leases", "/apis/coordination.k8s.io/v1" + own + "leases", lease -> true);
    for (String kind :
        List.of(
            "ipaddresspools",
            "l2advertisements",
            "bgpadvertisements",
            "bfdprofiles",
            "communities",
            "servicel2statuses",
            "servicebgpstatuses",
            "configurationstates")) {
      list("objects/" + kind, RESOURCES + "v1beta1" + own + kind, resource -> true);
    }
    list("objects/bgppeers", RESOURCES + "v1beta2" + own + "bgppeers", resource -> true);
  }

  private static boolean isLoadBalancer(JsonObject service) {
    return Json.text(service, "spec", "type").equals("LoadBalancer");
  }

  private static boolean isFromHerald(JsonObject event) {
    return Json.text(event, "source", "component").startsWith("herald")
        || Json.text(event, "reportingComponent").startsWith("herald");
  }

  /**
   * Returns false for the ConfigMap with the cluster's CA certificate, which Kubernetes puts in
   * every namespace, and true for all others.
   */
  private static boolean isConfiguration(JsonObject configMap) {
    return !Json.text(configMap, "metadata", "name").equals("kube-root-ca.crt");
  }

  private void object(String name, String path) {
    try {
      add(name + ".yaml", TreeWriter.yaml(redaction.object(client.cluster().get(path))));
    } catch (AccessException e) {
      files.put(name + ".txt", e.getMessage() + "\n");
    }
  }

  private void list(String name, String path, Predicate<JsonObject> filter) {
    try {
      StringBuilder file = new StringBuilder();
      AtomicInteger more = new AtomicInteger();
      client
          .cluster()
          .each(
              path,
              Map.of(),
              object -> {
                if (filter.test(object) && file.length() >= MAX_FILE_CHARACTERS) {
                  more.incrementAndGet();
                } else if (filter.test(object)) {
                  file.append(TreeWriter.yamlDocuments(List.of(redaction.object(object))));
                }
              });
      if (more.get() > 0) {
        file.append("# and %d more%n".formatted(more.get()));
      }
      if (!file.isEmpty()) {
        add(name + ".yaml", file.toString());
      }
    } catch (AccessException e) {
      if (!e.isNotFound()) {
        files.put(name + ".txt", e.getMessage() + "\n");
      }
    }
  }

  /**
   * Adds a speaker's log to the bundle. If its container has restarted, also adds the log of the
   * previous container.
   */
  private void log(SpeakerPod pod) {
    ClusterAccess cluster = client.cluster();
    String path = "/api/v1/namespaces/%s/pods/%s/log".formatted(pod.namespace(), pod.name());
    String name = folder(pod) + "log";
    try {
      files.put(name + ".txt", redaction.log(cluster.text(path, LOG_QUERY, Map.of(), LOG_TIMEOUT)));
      Map<String, String> previous = new HashMap<>(LOG_QUERY);
      previous.put("previous", "true");
      String before = cluster.text(path, previous, Map.of(), LOG_TIMEOUT);
      files.put(name + "-before.txt", redaction.log(before));
    } catch (AccessException e) {
      // Record the error only if the current log is missing. The request for the previous log
      // normally fails, because most containers have never restarted.
      files.putIfAbsent(name + ".txt", e.getMessage() + "\n");
    }
  }
}
