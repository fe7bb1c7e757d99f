package io.herald.speaker.status;

import io.herald.kubernetes.access.Tree;
import java.time.Duration;
import java.time.Instant;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A speaker's pod.
 *
 * @param node empty until the pod is scheduled
 * @param port the management port
 * @param notRunningReason why it is not running, such as {@code CrashLoopBackOff}; empty if it is
 * @param beingReplaced whether it is stopping or starting, as in a rollout
 * @param history what has happened to the pod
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
   * The past of a pod.
   *
   * @param outOfMemory whether the kernel has recently killed its speaker for lack of memory
   * @param memoryLimit the speaker's memory limit; empty if it has none
   */
  public record History(Instant created, boolean outOfMemory, String memoryLimit) {
    static final History UNKNOWN = new History(Instant.EPOCH, false, "");
  }

  /** Selects the speakers' pods. */
  public static final String LABELS =
      "app.kubernetes.io/name=herald,app.kubernetes.io/component=speaker";

  private static final long MANAGEMENT_PORT = 8558;
  private static final String CONTAINER = "speaker";

  /** A new pod that is not ready after this time is stuck. */
  static final Duration START_TIME = Duration.ofMinutes(2);

  /** The kubelet, too, forgets a container's crashes after this time. */
  private static final Duration CRASH_MEMORY = Duration.ofMinutes(10);

  /** The kubelet's reasons for a container that it cannot create or start. */
  private static final Pattern STUCK = Pattern.compile(".*BackOff|Err[A-Z].*|.+Error|Invalid.*");

  /** Creates a pod whose history is unknown. */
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

  /** Stands for the pod of a cluster member, where the API server is not asked. */
  public static SpeakerPod running(String node, long port, boolean ready) {
    return new SpeakerPod("", node, node, port, ready, "", "", false);
  }

  /** Parses a Pod object. */
  public static SpeakerPod of(Tree pod) {
    Tree status = pod.at("status");
    Tree container = named(pod.at("spec").objects("containers").stream(), CONTAINER);
    Tree running = named(status.objects("containerStatuses").stream(), CONTAINER);
    long port = named(container.objects("ports").stream(), "management").number("containerPort");
    boolean ready =
        status.objects("conditions").stream()
            .anyMatch(c -> c.text("type").equals("Ready") && c.text("status").equals("True"));
    Instant created = time(pod.at("metadata"), "creationTimestamp");
    boolean outOfMemory =
        Stream.of(running.at("state", "terminated"), running.at("lastState", "terminated"))
            .anyMatch(
                end ->
                    end.text("reason").equals("OOMKilled")
                        && isWithin(time(end, "finishedAt"), CRASH_MEMORY));
    return new SpeakerPod(
        pod.at("metadata").text("namespace"),
        pod.at("metadata").text("name"),
        pod.at("spec").text("nodeName"),
        port == 0 ? MANAGEMENT_PORT : port,
        ready,
        running.at("state").has("running") ? "" : notRunningReason(status, running),
        container.text("image"),
        isWithin(time(pod.at("metadata"), "deletionTimestamp"), START_TIME)
            || (!ready
                && running.number("restartCount") == 0
                && !outOfMemory
                && isWithin(created, START_TIME)),
        new History(created, outOfMemory, container.at("resources", "limits").text("memory")));
  }

  /** Returns a time of a Kubernetes object, or the epoch if the field is missing. */
  public static Instant time(Tree object, String field) {
    String time = object.text(field);
    return time.isEmpty() ? Instant.EPOCH : Instant.parse(time);
  }

  private static boolean isWithin(Instant time, Duration age) {
    return time.plus(age).isAfter(Instant.now());
  }

  /** Returns whether the pod was read from the API server. */
  boolean isKnown() {
    return !namespace.isEmpty();
  }

  boolean isStuck() {
    return STUCK.matcher(notRunningReason).matches();
  }

  public boolean isYoungerThan(Duration age) {
    return isWithin(history.created(), age);
  }

  private static Tree named(Stream<Tree> objects, String name) {
    return objects.filter(one -> one.text("name").equals(name)).findFirst().orElse(Tree.EMPTY);
  }

  private static String notRunningReason(Tree status, Tree container) {
    return Stream.of(
            container.at("state", "waiting").text("reason"),
            container.at("state", "terminated").text("reason"),
            status.text("reason"),
            status.text("phase"))
        .filter(text -> !text.isEmpty())
        .findFirst()
        .orElse("not started");
  }

  /** Returns the image tag, which is the version for a release. */
  String tag() {
    String file = image.substring(image.lastIndexOf('/') + 1).replaceAll("@.*", "");
    int colon = file.indexOf(':');
    return colon < 0 ? "" : file.substring(colon + 1);
  }

  /** Returns the API server's proxy path for this pod. */
  public String proxyPath() {
    return "/api/v1/namespaces/%s/pods/%s:%d/proxy".formatted(namespace, name, port);
  }
}
