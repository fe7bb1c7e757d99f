package io.herald.cluster.nodefailures;

import io.herald.cluster.RealCluster;
import io.herald.lab.Lab;
import io.herald.lab.fault.NetworkPolicies;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * An application in another namespace, with a pod on every node, whose failures must not affect
 * other Services.
 */
final class OtherTenant {
  private static final String ADDRESS = "192.168.1.212";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int CONNECT_MILLIS = 500;
  private static final int MAX_QUEUE = 200;

  private static final String SERVICE =
      """
      apiVersion: v1
      kind: Service
      metadata:
        name: app
        namespace: tenant
        annotations: {metallb.io/loadBalancerIPs: %s, herald.io/preferred-node: %s}
      spec:
        type: LoadBalancer
        externalTrafficPolicy: %s
        selector: {%s}
        ports: [{port: 80}]
      """;

  private final RealCluster cluster;

  OtherTenant(RealCluster cluster) {
    this.cluster = cluster;
  }

  /**
   * Creates the tenant's Service with policy Cluster and one pod, on this node. Returns an action
   * that deletes it.
   */
  Runnable serveFrom(Node node) {
    startPods();
    kubectl("label", "pods", "--all", "only-");
    kubectl("label", "pod", pod(node, "metadata.name"), "only=one");
    return serve(node, "Cluster", "only: one");
  }

  /**
   * Creates the tenant's Service with policy Local, announced by this node. Returns an action that
   * deletes it.
   */
  Runnable serveLocally(Node announcer) {
    startPods();
    return serve(announcer, "Local", "app: app");
  }

  private void startPods() {
    try (var in = Objects.requireNonNull(OtherTenant.class.getResourceAsStream("tenant.yaml"))) {
      apply(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    kubectl("rollout", "status", "daemonset/app", "--timeout=120s");
  }

  private Runnable serve(Node announcer, String policy, String selector) {
    apply(SERVICE.formatted(ADDRESS, announcer, policy, selector));
    Lab.poll(
        "the other tenant's Service on " + announcer,
        TIMEOUT,
        () -> cluster.answerers().of(ADDRESS).filter(announcer::equals).filter(node -> connects()));
    return () -> kubectl("delete", "service", "app");
  }

  /**
   * Gives the pod on a node a NetworkPolicy that admits the LAN. Returns an action that removes it.
   */
  Runnable admitOnlyTheLan(Node node) {
    return NetworkPolicies.admitOnlyTheLan(node, pod(node, "status.podIP"));
  }

  /**
   * Gives the pod on a node a NetworkPolicy that denies all traffic. Returns an action that removes
   * it.
   */
  Runnable denyAll(Node node) {
    return NetworkPolicies.denyAll(node, pod(node, "status.podIP"));
  }

  /** Stops the server on a node, and fills its accept queue. Returns an action that resumes it. */
  Runnable stall(Node node) {
    var pod = pod(node, "metadata.name");
    signal(pod, "STOP");
    for (int i = 0; connects(); i++) {
      if (i == MAX_QUEUE) {
        throw new LabException("the accept queue of " + pod + " does not fill");
      }
    }
    return () -> signal(pod, "CONT");
  }

  private void signal(String pod, String signal) {
    kubectl("exec", pod, "--", "sh", "-c", "kill -" + signal + " $(cat /www/pid)");
  }

  private boolean connects() {
    return cluster
        .clientHost()
        .namespace()
        .call(
            () -> {
              try (var socket = new Socket()) {
                socket.connect(new InetSocketAddress(ADDRESS, Target.WEB_PORT), CONNECT_MILLIS);
                return true;
              } catch (IOException e) {
                return false;
              }
            });
  }

  private String pod(Node node, String field) {
    return kubectl(
        "get",
        "pods",
        "--field-selector=spec.nodeName=" + node,
        "-ojsonpath={.items[0]." + field + "}");
  }

  private void apply(String yaml) {
    cluster.kubectlWithInput(yaml, "apply", "-f", "-").orThrow("kubectl apply");
  }

  private String kubectl(String... arguments) {
    var all = Stream.concat(Stream.of("--namespace=tenant"), Stream.of(arguments));
    return cluster.kubectl(all.toArray(String[]::new)).orThrow("kubectl " + arguments[0]).strip();
  }
}
