package io.herald.bootstrap.survey;

import io.herald.kubernetes.access.Tree;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Stream;

/**
 * A speaker's pod.
 *
 * @param node empty until the pod is scheduled
 * @param port the management port
 * @param notRunningReason why it is not running, such as {@code CrashLoopBackOff}; empty if it is
 * @param beingReplaced whether it is stopping or starting, as in a rollout
 */
public record SpeakerPod(
    String namespace,
    String name,
    String node,
    long port,
    boolean ready,
    String notRunningReason,
    String image,
    boolean beingReplaced) {

  /** Selects the speakers' pods. */
  public static final String LABELS =
      "app.kubernetes.io/name=herald,app.kubernetes.io/component=speaker";

  private static final long MANAGEMENT_PORT = 8558;
  private static final String CONTAINER = "speaker";

  /** A new pod that is not ready after this time is stuck. */
  private static final Duration START_TIME = Duration.ofMinutes(2);

  /** Stands for the pod of a cluster member, where the API server is not asked. */
  public static SpeakerPod running(String node, boolean ready) {
    return new SpeakerPod("", node, node, MANAGEMENT_PORT, ready, "", "", false);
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
    return new SpeakerPod(
        pod.at("metadata").text("namespace"),
        pod.at("metadata").text("name"),
        pod.at("spec").text("nodeName"),
        port == 0 ? MANAGEMENT_PORT : port,
        ready,
        running.at("state").has("running") ? "" : notRunningReason(status, running),
        container.text("image"),
        isRecent(pod, "deletionTimestamp")
            || (!ready
                && running.number("restartCount") == 0
                && isRecent(pod, "creationTimestamp")));
  }

  private static boolean isRecent(Tree pod, String field) {
    String time = pod.at("metadata").text(field);
    return !time.isEmpty() && Instant.parse(time).plus(START_TIME).isAfter(Instant.now());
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
