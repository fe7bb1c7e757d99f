package io.herald.cluster.week;

import io.herald.cluster.RealCluster;
import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.week.Applications.Strategy;
import io.herald.cluster.week.Event.Type;
import io.herald.cluster.week.WeekStep.Action;
import io.herald.lab.ClusterApi;
import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.network.LabException;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/** Carries out {@link WeekStep}s on a real cluster, which the caller owns. Not thread-safe. */
public final class Week {
  private static final String POOL =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: lan, namespace: herald-system}
      spec: {addresses: [192.168.16.0/24, "fd00:192:168:1::1:0/120"]}
      ---
      apiVersion: metallb.io/v1beta1
      kind: L2Advertisement
      metadata: {name: lan, namespace: herald-system}
      """;

  private static final int LATEST_START_MILLIS = 5000;
  private static final Duration CORDONED = Duration.ofSeconds(15);
  private static final Duration API_AWAY = Duration.ofMinutes(2);

  /**
   * How long a client waits while a node is silent repeatedly. Each of its first six
   * retransmissions can fall into a silence, and the next two come after 26 and 52 s.
   */
  private static final Duration ANSWER_TIMEOUT_IN_SILENCES = Duration.ofSeconds(60);

  /** A new node stays at least this long, so that Herald has time to move addresses to it. */
  private static final Duration NEW_NODE_STAYS = Duration.ofSeconds(20);

  private final RealCluster cluster;
  private final List<Node> nodes;
  private final List<Node> spares;
  private final boolean nodeRules;
  private final Applications applications;

  /**
   * Takes the spare node out of the cluster. Call it before Herald is installed.
   *
   * @param size the number of nodes in use; {@link Change#ADD_NODE} needs one more in the cluster
   */
  public Week(RealCluster cluster, ClusterApi api, int size, boolean nodeRules) {
    this.cluster = cluster;
    this.nodeRules = nodeRules;
    nodes = cluster.nodes().subList(0, size);
    spares = cluster.nodes().subList(size, cluster.nodes().size());
    applications = new Applications(api);
    spares.forEach(this::remove);
  }

  public List<String> nodeNames() {
    return nodes.stream().map(Node::name).toList();
  }

  /** Creates the applications, and waits until all of them answer. */
  public void begin(long seed) {
    kubectl("wait --for=condition=Established crd --all");
    cluster.kubectlWithInput(POOL, "apply", "-f", "-").orThrow("creating the pool");
    awaitSpeakers(nodes);
    var chance = new Random(seed);
    var revisions = new LinkedHashMap<Application, Revision>();
    Application.all().forEach(application -> revisions.put(application, Revision.any(chance)));
    applications.create(revisions);
    observer(nodes).awaitAnswers();
    awaitRings();
  }

  /**
   * Makes the step's changes while clients arrive. A node that the step has added is removed after
   * the clients have left.
   *
   * @throws LabException if a change does not complete, or a Service does not answer beforehand
   */
  public Observation play(WeekStep step) {
    boolean grows = step.has(Change.ADD_NODE);
    var timeout = step.has(Change.SILENCES) ? ANSWER_TIMEOUT_IN_SILENCES : Observer.ANSWER_TIMEOUT;
    var seen =
        observer(grows ? cluster.nodes() : nodes)
            .during(() -> carryOut(step), step.calm(), timeout);
    if (grows) {
      spares.forEach(this::remove);
    }
    awaitSpeakers(nodes);
    applications.awaitSettled();
    awaitRings();
    return seen;
  }

  private Observer observer(List<Node> probed) {
    return new Observer(applications, cluster.clientHost(), probed, nodeRules);
  }

  private Set<Event> carryOut(WeekStep step) {
    Set<Event> events = ConcurrentHashMap.newKeySet();
    var running =
        step.actions().stream()
            .map(
                action ->
                    CompletableFuture.runAsync(
                        () -> carryOut(action, events), task -> new Thread(task).start()));
    try {
      CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new)).join();
    } catch (CompletionException e) {
      throw new LabException("a change did not complete: " + e.getCause(), e);
    }
    return events;
  }

  private void carryOut(Action action, Set<Event> events) {
    var chance = new Random(action.seed());
    Sleep.during(Duration.ofMillis(chance.nextInt(LATEST_START_MILLIS)));
    var revision = Revision.any(chance);
    var pods = new PodFaults(cluster, applications, chance, events);
    var faults = new NodeFaults(cluster, chance, events);
    switch (action.change()) {
      case UPDATE -> applications.update(subject(action), revision, Strategy.RollingUpdate);
      case RECREATE -> applications.update(subject(action), revision, Strategy.Recreate);
      case SCALE -> applications.scaleUpAndDown(subject(action), 1 + chance.nextInt(2));
      case DELETE_POD -> applications.deletePod(applications.anyPod(subject(action), chance));
      case VANISH -> pods.vanish(subject(action));
      case SLOW_START ->
          applications.update(
              subject(action),
              Revision.slow(chance),
              WeekStep.any(List.of(Strategy.values()), chance));
      case SWITCH_SELECTOR ->
          applications.switchSelector(
              subject(action), revision, () -> Sleep.during(Applications.A_WHILE));
      case JOB -> applications.runJob(subject(action));
      case PORT -> applications.togglePort(subject(action));
      case SHARE -> applications.toggleSharing(subject(action));
      case PREFER_NODE -> {
        events.add(Event.fromNow(Type.MOVE_REQUESTED, applications.awaitAddress(action.subject())));
        applications.preferNode(subject(action), WeekStep.any(nodeNames(), chance));
      }
      case FLAP -> pods.flap(subject(action));
      case BUSY -> pods.busy(subject(action));
      case LOSSY_CLIENT -> pods.lossyClients(subject(action));
      case LOSSY_RELABELLED -> pods.lossyClientsOfRelabelledPods(subject(action), revision);
      case STALLED_CLIENT -> pods.stalledClients(subject(action));
      case CORDON -> {
        kubectl("cordon " + action.subject());
        Sleep.during(CORDONED);
        kubectl("uncordon " + action.subject());
      }
      case ADD_NODE -> {
        spares.forEach(Node::powerOn);
        awaitSpeakers(cluster.nodes());
        Sleep.during(NEW_NODE_STAYS);
      }
      case UPDATE_SPEAKERS -> {
        kubectl("-n herald-system rollout restart daemonset/speaker");
        kubectl("-n herald-system rollout status daemonset/speaker --timeout=240s");
        awaitSpeakers(nodes);
      }
      case SILENCE -> faults.silence(node(action));
      case SILENCES -> faults.silences(node(action));
      case CARRIER -> faults.loseCarrier(node(action));
      case PAUSE_SPEAKER -> faults.pauseSpeaker(node(action));
      case PAUSE_KUBELET -> faults.pauseKubelet(node(action));
      case PAUSE_PROXY -> faults.pauseProxy(node(action));
      case DROP_PROBES -> faults.dropProbes(node(action));
      case API_AWAY -> events.add(Event.during(Type.API_AWAY, "", this::stopTheApiServer));
    }
  }

  /**
   * Stops the API server for a while. The proxies reconnect up to two minutes after its return, so
   * the change lasts until all of them forward a new Service.
   */
  private void stopTheApiServer() {
    cluster.controlPlane().stop();
    Sleep.during(API_AWAY);
    cluster.controlPlane().start();
    Lab.poll(
        "the API server",
        Applications.TIMEOUT,
        () ->
            Optional.of(cluster.kubectl("get", "--raw", "/readyz"))
                .filter(ProgramResult::succeeded));
    // The controllers exit if they have to wait for the API server, so they are started again.
    cluster.controlPlane().start();
    var everywhere =
        Application.all().stream().filter(each -> each.policy() == Policy.Cluster).findFirst();
    applications.withNewService(everywhere.orElseThrow(), observer(nodes)::awaitNodePorts);
  }

  private Node node(Action action) {
    return cluster.node(action.subject());
  }

  private static Application subject(Action action) {
    return Application.all().stream()
        .filter(application -> application.name().equals(action.subject()))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Powers a node off and deletes it. Its pods are deleted explicitly, because Kubernetes would
   * take a minute to do so.
   */
  private void remove(Node node) {
    node.powerOff();
    kubectl("delete node " + node);
    kubectl("delete pods -A --force --wait=false --field-selector=spec.nodeName=" + node);
  }

  private void awaitSpeakers(List<Node> members) {
    speakers(members).awaitMembers(members.size());
    speakers(members).awaitReady();
  }

  private void awaitRings() {
    if (nodeRules && nodes.size() > 1) {
      speakers(nodes).awaitRings(2);
    }
  }

  private SpeakerExpectations speakers(List<Node> members) {
    return new SpeakerExpectations(members, cluster.clientHost(), Applications.TIMEOUT);
  }

  private void kubectl(String command) {
    cluster.kubectl(command.split(" ")).orThrow("kubectl " + command);
  }
}
