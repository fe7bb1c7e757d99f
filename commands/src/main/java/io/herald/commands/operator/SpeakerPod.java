package io.herald.commands.operator;

import io.herald.kubernetes.access.Tree;
import java.util.stream.Stream;

/**
 * A speaker's pod.
 *
 * @param node empty until the pod is scheduled
 * @param port the management port
 * @param notRunningReason why it is not running, such as {@code CrashLoopBackOff}; empty if it is
 */
public record SpeakerPod(
    String namespace,
    String name,
    String node,
    long port,
    boolean ready,
    String notRunningReason,
    String image) {

  /** Selects the speakers' pods. */
  public static final String LABELS =
      "app.kubernetes.io/name=herald,app.kubernetes.io/component=speaker";

  private static final long MANAGEMENT_PORT = 8558;
  private static final String CONTAINER = "speaker";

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
        container.text("image"));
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
  String proxyPath() {
    return "/api/v1/namespaces/%s/pods/%s:%d/proxy".formatted(namespace, name, port);
  }
}
