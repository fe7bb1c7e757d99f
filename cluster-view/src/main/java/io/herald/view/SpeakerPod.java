package io.herald.view;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The pod of a speaker, as the API server describes it.
 *
 * @param node the name of the pod's node; empty until the pod is scheduled
 * @param port the speaker's management port
 * @param notRunningReason why the speaker's container is not running, such as {@code
 *     CrashLoopBackOff}; empty if it is running
 * @param beingReplaced whether the pod has been stopping or starting for less than {@link
 *     #START_TIME}, as in a rolling update
 */
public record SpeakerPod(
    String namespace,
    String name,
    String node,
    long port,
    boolean ready,
    String notRunningReason,
    String image,
    boolean beingReplaced,
    History history) {

  /**
   * When a speaker's pod was created, and whether it has run out of memory.
   *
   * @param outOfMemory whether the kernel has killed the speaker for lack of memory in the last
   *     {@link #CRASH_RETENTION}
   * @param memoryLimit the memory limit of the speaker's container; empty if it has none
   * @param starting whether the kubelet reports that the container runs, but is not ready
   * @param restarts how often the container has restarted
   */
  public record History(
      Instant created, boolean outOfMemory, String memoryLimit, boolean starting, long restarts) {
    static final History UNKNOWN = new History(Instant.EPOCH, false, "", false, 0);
  }

  /** The label selector that matches the speakers' pods. */
  public static final String LABELS =
      "app.kubernetes.io/name=herald,app.kubernetes.io/component=speaker";

  static final String NO_POD = "there is no pod";

  private static final long MANAGEMENT_PORT = 8558;
  private static final String CONTAINER = "speaker";

  /**
   * How long stopping or starting a speaker's pod may take in a rolling update. A speaker that is
   * missing for longer is reported as failed.
   */
  public static final Duration START_TIME = Duration.ofMinutes(2);

  /**
   * How long an out-of-memory kill of a speaker is reported. The kubelet resets a container's
   * restart back-off after the same time.
   */
  private static final Duration CRASH_RETENTION = Duration.ofMinutes(10);

  /**
   * Matches the reasons that the kubelet gives for a container that it cannot create or start, such
   * as {@code ImagePullBackOff}.
   */
  private static final Pattern STUCK = Pattern.compile(".*BackOff|Err[A-Z].*|.+Error|Invalid.*");

  /** Creates a pod with an unknown creation time and no record of running out of memory. */
  public SpeakerPod(
      String namespace,
      String name,
      String node,
      long port,
      boolean ready,
      String notRunningReason,
      String image,
      boolean beingReplaced) {
    this(
        namespace,
        name,
        node,
        port,
        ready,
        notRunningReason,
        image,
        beingReplaced,
        History.UNKNOWN);
  }

  /**
   * Returns a placeholder for the pod of a running cluster member. The metrics use it, and so does
   * the status page while it cannot read the pods from the API server.
   */
  public static SpeakerPod running(String node, long port, boolean ready) {
    return new SpeakerPod("", node, node, port, ready, "", "", false);
  }

  /** Returns a placeholder for the pod of a node that should have a speaker, but has none. */
  static SpeakerPod missing(String node) {
    return new SpeakerPod("", node, node, MANAGEMENT_PORT, false, NO_POD, "", false);
  }

  public static SpeakerPod of(JsonObject pod) {
    JsonObject status = Json.child(pod, "status");
    JsonObject container = named(Json.objects(pod, "spec", "containers").stream(), CONTAINER);
    JsonObject running = named(Json.objects(status, "containerStatuses").stream(), CONTAINER);
    long port =
        Json.number(
            named(Json.objects(container, "ports").stream(), "management"), "containerPort");
    boolean ready =
        Json.objects(status, "conditions").stream()
            .anyMatch(
                c -> Json.text(c, "type").equals("Ready") && Json.text(c, "status").equals("True"));
    Instant created = time(Json.child(pod, "metadata"), "creationTimestamp");
    boolean outOfMemory =
        Stream.of(
                Json.child(running, "state", "terminated"),
                Json.child(running, "lastState", "terminated"))
            .anyMatch(
                end ->
                    Json.text(end, "reason").equals("OOMKilled")
                        && isWithin(time(end, "finishedAt"), CRASH_RETENTION));
    return new SpeakerPod(
        Json.text(pod, "metadata", "namespace"),
        Json.text(pod, "metadata", "name"),
        Json.text(pod, "spec", "nodeName"),
        port == 0 ? MANAGEMENT_PORT : port,
        ready,
        Json.has(running, "state", "running") ? "" : notRunningReason(status, running),
        Json.text(container, "image"),
        isWithin(time(Json.child(pod, "metadata"), "deletionTimestamp"), START_TIME)
            || (!ready
                && Json.number(running, "restartCount") == 0
                && !outOfMemory
                && isWithin(created, START_TIME)),
        new History(
            created,
            outOfMemory,
            Json.text(container, "resources", "limits", "memory"),
            Json.has(running, "state", "running") && Json.text(running, "ready").equals("false"),
            Json.number(running, "restartCount")));
  }

  /**
   * Returns a timestamp field of a Kubernetes object, or {@link Instant#EPOCH} if the field is
   * missing.
   */
  public static Instant time(JsonObject object, String field) {
    String time = Json.text(object, field);
    return time.isEmpty() ? Instant.EPOCH : Instant.parse(time);
  }

  private static boolean isWithin(Instant time, Duration age) {
    return time.plus(age).isAfter(Instant.now());
  }

  /**
   * Returns whether this pod was read from the API server, and is not a placeholder from {@link
   * #running}.
   */
  boolean isKnown() {
    return !namespace.isEmpty();
  }

  /** Returns whether the kubelet cannot start the speaker's container, or keep it running. */
  public boolean isStuck() {
    return STUCK.matcher(notRunningReason).matches();
  }

  public boolean isYoungerThan(Duration age) {
    return isWithin(history.created(), age);
  }

  private static JsonObject named(Stream<JsonObject> objects, String name) {
    return objects
        .filter(object -> Json.text(object, "name").equals(name))
        .findFirst()
        .orElse(new JsonObject());
  }

  private static String notRunningReason(JsonObject status, JsonObject container) {
    return Stream.of(
            Json.text(container, "state", "waiting", "reason"),
            Json.text(container, "state", "terminated", "reason"),
            Json.text(status, "reason"),
            Json.text(status, "phase"))
        .filter(text -> !text.isEmpty())
        .findFirst()
        .orElse("not started");
  }

  /**
   * Returns the tag of the speaker's image, which for a release is Herald's version, or an empty
   * string if there is no tag.
   */
  String tag() {
    String file = image.substring(image.lastIndexOf('/') + 1).replaceAll("@.*", "");
    int colon = file.indexOf(':');
    return colon < 0 ? "" : file.substring(colon + 1);
  }

  /** Returns the path under which the API server proxies requests to this pod's management port. */
  public String proxyPath() {
    return "/api/v1/namespaces/%s/pods/%s:%d/proxy".formatted(namespace, name, port);
  }
}
