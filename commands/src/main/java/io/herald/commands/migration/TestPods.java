package io.herald.commands.migration;

import com.google.gson.JsonObject;
import io.herald.commands.access.AccessException;
import io.herald.commands.access.ClusterAccess;
import io.herald.commands.client.DownNodes;
import io.herald.commands.migration.Check.Refusal;
import io.herald.model.json.Json;
import io.herald.model.state.NodeProblems;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs a test pod on every node that will have a speaker, first to see that the images start, and
 * then again with the list of those nodes, to test their ports. Nodes that are not ready are left
 * out, because no pod starts there.
 */
final class TestPods {

  private static final Duration POLL = Duration.ofMillis(500);

  /** How long the running pods get to reach each other. */
  private static final Duration PORT_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(60);

  private static final Duration LOG_TIMEOUT = Duration.ofSeconds(10);

  /** The most nodes whose ports are tested, each from all nodes. */
  private static final int MAX_PEERS = 64;

  /** What one look at the pods shows. It is final if waiting longer cannot change it. */
  private record Outcome(List<Refusal> refusals, boolean isFinal) {
    static Outcome passingIfEmpty(List<Refusal> refusals) {
      return new Outcome(refusals, refusals.isEmpty());
    }
  }

  private interface Look {
    Outcome take() throws AccessException;
  }

  private final ClusterAccess cluster;
  private final TestPodSpec spec;
  private final Consumer<String> note;
  private final Set<String> downNodes;
  private final String core;
  private final String daemonSets;

  TestPods(ClusterAccess cluster, TestPodSpec spec, Consumer<String> note) throws AccessException {
    this.cluster = cluster;
    this.spec = spec;
    this.note = note;
    core = "/api/v1/namespaces/" + spec.namespace();
    daemonSets = "/apis/apps/v1/namespaces/" + spec.namespace() + "/daemonsets";
    downNodes = DownNodes.read(cluster);
    if (!downNodes.isEmpty()) {
      note.accept(
          "these nodes are not ready, and are not tested: "
              + NodeProblems.names(downNodes.stream()));
    }
  }

  /**
   * Runs the test, and removes its pods.
   *
   * @param timeout how long the pods get to pull their images and start
   */
  List<Refusal> run(boolean testsPorts, Duration timeout) throws IOException {
    // A test pod that outlived this process would keep its node's speaker from opening its port.
    Thread cleanup = Threads.daemon("herald-preflight-cleanup", this::deleteAtExit);
    Runtime.getRuntime().addShutdownHook(cleanup);
    try {
      List<Refusal> refusals = start(List.of(), timeout);
      List<String> peers = pods().stream().map(TestPod::address).sorted().limit(MAX_PEERS).toList();
      if (refusals.isEmpty() && testsPorts && peers.size() > 1) {
        refusals = start(peers, timeout);
        return refusals.isEmpty() ? await(PORT_TIMEOUT, () -> unreached(peers)) : refusals;
      }
      return refusals;
    } finally {
      remove();
      Runtime.getRuntime().removeShutdownHook(cleanup);
    }
  }

  private void deleteAtExit() {
    try {
      delete();
    } catch (AccessException e) {
      note.accept(
          "delete the DaemonSet "
              + TestPodSpec.NAME
              + " before you start Herald: "
              + e.getMessage());
    }
  }

  private void delete() throws AccessException {
    try {
      cluster.delete(daemonSets + "/" + TestPodSpec.NAME);
    } catch (AccessException e) {
      if (!e.isNotFound()) {
        throw e;
      }
    }
  }

  private List<Refusal> start(List<String> peers, Duration timeout) throws IOException {
    remove();
    boolean hasAccount =
        cluster.find(core + "/serviceaccounts/" + spec.serviceAccount()).isPresent();
    cluster.create(
        daemonSets,
        Json.toMap(spec.daemonSet(hasAccount ? spec.serviceAccount() : "default", peers)));
    return await(timeout, this::unstarted);
  }

  private Outcome unstarted() throws AccessException {
    JsonObject daemonSet = cluster.get(daemonSets + "/" + TestPodSpec.NAME);
    int wanted = Json.number(daemonSet, "status", "desiredNumberScheduled");
    if (wanted == 0) {
      return new Outcome(
          List.of(
              Check.IMAGES.refuse(
                  "no node would get a speaker",
                  "correct the speakers' nodeSelector, affinity and tolerations")),
          Json.has(daemonSet, "status", "observedGeneration"));
    }
    if (Json.number(daemonSet, "status", "currentNumberScheduled") < wanted) {
      return uncreated(daemonSet);
    }
    Map<String, List<String>> nodesByFailure = new TreeMap<>();
    List<String> starting = new ArrayList<>();
    for (TestPod pod : pods()) {
      if (pod.failure().isPresent()) {
        nodesByFailure
            .computeIfAbsent(pod.failure().get(), unused -> new ArrayList<>())
            .add(pod.node());
      } else if (!pod.isRunning() || !log(pod).contains(PortTestCommand.LISTENING)) {
        starting.add(pod.node());
      }
    }
    List<Refusal> refusals = new ArrayList<>();
    nodesByFailure.forEach(
        (failure, nodes) ->
            refusals.add(
                Check.IMAGES.refuse(
                    "on " + NodeProblems.names(nodes.stream()) + ", " + failure,
                    "name Herald's image and make it available to these nodes (docs/install.md), or remove the cause")));
    if (refusals.isEmpty() && !starting.isEmpty()) {
      return Outcome.passingIfEmpty(
          List.of(
              Check.IMAGES.refuse(
                  "the test pod has not started in time on "
                      + NodeProblems.names(starting.stream()),
                  "see that these nodes have room for a pod, and try again when they have pulled the images")));
    }
    return new Outcome(refusals, true);
  }

  private Outcome uncreated(JsonObject daemonSet) throws AccessException {
    String selector =
        "reason=FailedCreate,involvedObject.uid=" + Json.text(daemonSet, "metadata", "uid");
    List<JsonObject> events = cluster.list(core + "/events", Map.of("fieldSelector", selector));
    String cause =
        events.stream().map(event -> ": " + Json.text(event, "message")).findFirst().orElse("");
    return new Outcome(
        List.of(
            Check.IMAGES.refuse(
                "Kubernetes does not create the test pods" + cause,
                "allow the speakers' pods in this namespace, or turn off the node rules if NET_ADMIN is forbidden")),
        !events.isEmpty());
  }

  private Outcome unreached(List<String> peers) throws AccessException {
    List<TestPod> pods = pods();
    Map<Integer, List<String>> pathsByPort = new TreeMap<>();
    for (TestPod from : pods) {
      List<String> log = log(from);
      for (TestPod to : pods) {
        for (int port : List.of(spec.managementPort(), spec.meshPort())) {
          if (!to.equals(from)
              && peers.contains(to.address())
              && !log.contains(PortTestCommand.reached(to.address(), port))) {
            pathsByPort
                .computeIfAbsent(port, unused -> new ArrayList<>())
                .add(from.node() + " to " + to.node());
          }
        }
      }
    }
    return Outcome.passingIfEmpty(
        pathsByPort.entrySet().stream()
            .map(
                entry ->
                    Check.PORTS.refuse(
                        "TCP %d is not reachable from %s"
                            .formatted(
                                entry.getKey(), NodeProblems.names(entry.getValue().stream())),
                        "allow TCP %d between the nodes in your firewalls"
                            .formatted(entry.getKey())))
            .toList());
  }

  private List<String> log(TestPod pod) throws AccessException {
    return cluster
        .text(
            core + "/pods/" + pod.name() + "/log",
            Map.of("container", "herald"),
            Map.of(),
            LOG_TIMEOUT)
        .lines()
        .toList();
  }

  private List<TestPod> pods() throws AccessException {
    return cluster
        .list(core + "/pods", Map.of("labelSelector", TestPodSpec.LABEL + "=" + TestPodSpec.NAME))
        .stream()
        .map(TestPod::new)
        .filter(pod -> !downNodes.contains(pod.node()))
        .toList();
  }

  /**
   * Deletes the test pods, also those of an interrupted run, and waits until their port is free.
   */
  void remove() throws IOException {
    delete();
    Refusal left =
        Check.IMAGES.refuse(
            "the pods of the DaemonSet " + TestPodSpec.NAME + " do not end", "delete them");
    if (!await(
            REMOVAL_TIMEOUT,
            () -> Outcome.passingIfEmpty(pods().isEmpty() ? List.of() : List.of(left)))
        .isEmpty()) {
      throw new IOException(left.reason() + "; " + left.fix());
    }
  }

  /** Returns the first final outcome, or the last one within the timeout. */
  private static List<Refusal> await(Duration timeout, Look look) throws IOException {
    long end = System.nanoTime() + timeout.toNanos();
    Outcome outcome = look.take();
    while (!outcome.isFinal() && System.nanoTime() - end < 0) {
      try {
        Thread.sleep(POLL.toMillis());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while the test pods ran");
      }
      outcome = look.take();
    }
    return outcome.refusals();
  }
}
