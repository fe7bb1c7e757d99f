package io.herald.view;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.SpeakerReport;
import io.herald.model.state.FailedNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the list of problems that the commands and the status page show. It contains the problems
 * that each speaker reports, and those that appear only when their responses are compared, such as
 * a blocked port or a split cluster.
 */
public final class ClusterProblems {

  /**
   * The codes of problems that only say that a node or its speaker cannot be reached. They are
   * dropped for a node that has the problem {@code NodeAddressChanged}, which names the cause.
   */
  private static final Set<String> SYMPTOMS =
      Set.of(
          ProblemCode.NODE_DOWN.label(),
          ProblemCode.SPEAKER_DOWN.label(),
          ProblemCode.SPEAKER_UNKNOWN.label(),
          ProblemCode.NODE_CHECK_FAILED.label(),
          ProblemCode.PORT_BLOCKED.label());

  private static final String DESCRIBE_DAEMON_SET =
      "kubectl describe daemonset -A -l app.kubernetes.io/name=herald";

  private final Speakers speakers;
  private final SpeakerStatuses statuses;
  private final List<Problem> findings = new ArrayList<>();

  private final SpeakerUpdate rollout;

  private ClusterProblems(Speakers speakers) {
    this.speakers = speakers;
    statuses = speakers.statuses();
    rollout = new SpeakerUpdate(speakers);
  }

  /**
   * Returns all problems of the cluster, the most severe first. Problems that every rolling update
   * causes for a moment are left out while one is in progress; see {@link SpeakerUpdate}.
   */
  public static List<Problem> of(Speakers speakers) {
    ClusterProblems all = new ClusterProblems(speakers);
    all.nodes();
    all.findings.addAll(new ReportedChecks(speakers).kubeProxies());
    all.absentSpeakers();
    all.heartbeats();
    all.unreachableMembers();
    all.allocator();
    all.clusters();
    all.findings.addAll(DuplicateMacs.of(speakers.reports(), speakers.plan()));
    all.unknownSpeakers();
    List<Problem> found =
        Stream.concat(
                all.adjustedForUpdate(),
                speakers.answering().stream().flatMap(view -> view.problems().stream()))
            .toList();
    Set<String> explained =
        found.stream()
            .filter(problem -> problem.is(ProblemCode.NODE_ADDRESS_CHANGED))
            .map(Problem::subject)
            .collect(Collectors.toSet());
    return withOneTakeoverForEachNode(found)
        .filter(
            problem ->
                !(explained.contains(problem.subject()) && SYMPTOMS.contains(problem.code())))
        .distinct()
        .sorted(Comparator.comparing(Problem::severity))
        .toList();
  }

  /** Every standby reports the same short outage of a node, and the fix is the same for all. */
  private static Stream<Problem> withOneTakeoverForEachNode(List<Problem> found) {
    Map<String, Problem> takeovers = new TreeMap<>();
    List<Problem> others = new ArrayList<>();
    for (Problem problem : found) {
      if (problem.is(ProblemCode.PREMATURE_TAKEOVER)) {
        takeovers.putIfAbsent(problem.subject(), problem);
      } else {
        others.add(problem);
      }
    }
    return Stream.concat(others.stream(), takeovers.values().stream());
  }

  /**
   * Returns the problems that follow from the state of a single speaker, for its metrics: nodes
   * that are down or fail a check, missing speakers, unhealthy kube-proxies and duplicate MAC
   * addresses.
   *
   * @param reports the reports of the speakers that this speaker considers to be running
   */
  public static List<Problem> seenBy(SpeakerView view, List<SpeakerReport> reports, Plan plan) {
    ClusterProblems all = new ClusterProblems(new Speakers(List.of(view)));
    all.nodes();
    all.findings.addAll(new ReportedChecks(reports).kubeProxies());
    all.absentSpeakers();
    all.findings.addAll(DuplicateMacs.of(reports, plan));
    return all.adjustedForUpdate().toList();
  }

  private Stream<Problem> adjustedForUpdate() {
    return findings.stream().flatMap(problem -> rollout.adjust(problem).stream());
  }

  private void nodes() {
    Map<String, String> down = new TreeMap<>(speakers.deadNodes());
    down.keySet().removeIf(statuses::isStarting);
    down.putAll(statuses.down());
    down.forEach(
        (node, message) ->
            findings.add(
                Problem.error(ProblemCode.NODE_DOWN, node, message, FailedNode.CHECK_NODE)));
    speakers.failedNodes().values().stream()
        .filter(failed -> !statuses.down().containsKey(failed.node()))
        .forEach(
            failed ->
                findings.add(
                    Problem.error(
                        ProblemCode.NODE_CHECK_FAILED,
                        failed.node(),
                        failed.message(),
                        failed.fix())));
  }

  private void absentSpeakers() {
    Map<String, String> absent = DepartingNodes.describeStandIns(speakers);
    absent.keySet().removeIf(this::isBack);
    for (SpeakerView view : speakers.all()) {
      if (statuses.status(view) == SpeakerStatuses.Status.SILENT) {
        String running =
            statuses.isStarting(view.node())
                ? "its speaker has started, but still waits for something, such as the API server or a correct clock: "
                : "its speaker does not answer: ";
        String what =
            view.pod().notRunningReason().isEmpty() ? running : "its speaker is not running: ";
        absent.merge(
            view.node(),
            what + view.error(),
            (standIns, silence) -> standIns + " (" + view.error() + ")");
      }
      SpeakerFaults.lackOfMemory(view.pod())
          .filter(unused -> !statuses.down().containsKey(view.node()))
          .ifPresent(
              lack -> absent.merge(view.node(), lack, (absence, cause) -> cause + "; " + absence));
    }
    absent.forEach((node, message) -> findings.add(speakerDown(node, message)));
  }

  /**
   * Returns a node's InternalIP if the node seems to have lost only the network of that address.
   * That is assumed if its speaker's pod is ready but cannot be reached, while the node still
   * answers its stand-ins' probes and has an interface on another network.
   */
  private Optional<IpAddress> lostInternalIp(String node) {
    boolean onlyUnreachable =
        speakers.standIns().containsKey(node)
            && speakers
                .on(node)
                .filter(view -> !view.answers() && view.pod().ready() && view.pod().isKnown())
                .isPresent();
    return speakers
        .allReports()
        .filter(report -> onlyUnreachable && report.node().equals(node))
        .findFirst()
        .flatMap(
            report ->
                IpAddress.tryParse(report.memberId().host())
                    .filter(
                        host ->
                            report.links().stream()
                                .anyMatch(
                                    link ->
                                        link.carrier()
                                            && !link.isOnLink(host)
                                            && link.subnets().stream()
                                                .anyMatch(
                                                    subnet -> !subnet.address().isLinkLocal()))));
  }

  private Problem speakerDown(String node, String absence) {
    return lostInternalIp(node)
        .map(
            host ->
                Problem.error(
                    ProblemCode.SPEAKER_DOWN,
                    node,
                    "it answers on the LAN and its speaker's pod runs, but nothing answers at its InternalIP %s, so %s"
                        .formatted(host, absence),
                    Fix.text(
                            "repair the network of that address, such as a VPN or a second interface; if it works, ")
                        .then(fixForSpeaker(node))))
        .orElseGet(
            () -> Problem.error(ProblemCode.SPEAKER_DOWN, node, absence, fixForSpeaker(node)));
  }

  /**
   * Returns whether the speaker on this node is running again: it is ready, it responds, and all
   * its stand-ins receive its heartbeats. Stand-ins continue for a few seconds after a speaker has
   * returned, so having one does not prove that the speaker is down.
   */
  private boolean isBack(String node) {
    return speakers.on(node).filter(view -> view.answers() && view.pod().ready()).isPresent()
        && speakers.answering().stream()
            .filter(view -> view.document().standsInFor().contains(node))
            .allMatch(view -> view.receivesHeartbeatsFrom(node));
  }

  private Fix fixForSpeaker(String node) {
    Optional<SpeakerPod> found =
        speakers.on(node).map(SpeakerView::pod).filter(SpeakerPod::isKnown);
    if (found.isEmpty()) {
      return Fix.text(
          "read the logs of the speaker's pod on that node. If there is no pod, check the nodeSelector, the tolerations and the events of the DaemonSet: "
              + DESCRIBE_DAEMON_SET);
    }
    return SpeakerFaults.ofFailed(found.get());
  }

  /** Adds a warning for each speaker of unknown state, unless it is already reported as down. */
  private void unknownSpeakers() {
    Set<String> down =
        adjustedForUpdate()
            .filter(problem -> problem.is(ProblemCode.SPEAKER_DOWN) && problem.isError())
            .map(Problem::subject)
            .collect(Collectors.toSet());
    statuses.unknownFindings().stream()
        .filter(problem -> !down.contains(problem.subject()))
        .forEach(findings::add);
  }

  /**
   * Returns whether the speaker on this node responds, and has run long enough to have reached the
   * others. A restarted speaker answers HTTP some seconds earlier, which looks like a blocked port.
   */
  private boolean isSettled(String node) {
    return speakers
        .on(node)
        .filter(view -> view.answers() && !view.document().speaker().justStarted())
        .isPresent();
  }

  private void heartbeats() {
    for (SpeakerView view : speakers.answering()) {
      for (SpeakerView other : speakers.answering()) {
        if (view.missesHeartbeatsFrom(other.node())
            && !rollout.mayAffect(other.node())
            && isSettled(view.node())
            && isSettled(other.node())) {
          findings.add(
              Problem.error(
                  ProblemCode.PORT_BLOCKED,
                  view.node(),
                  (other.missesHeartbeatsFrom(view.node())
                          ? "it receives no heartbeats from %1$s, and %1$s receives none from it"
                          : "it receives no heartbeats from %1$s, although %1$s receives them from it")
                      .formatted(other.node()),
                  "allow UDP %s from %s to %s in the firewalls"
                      .formatted(speakers.meshPort(), other.node(), view.node())));
        }
      }
    }
  }

  /**
   * Adds a problem for each speaker that responds over HTTP although Akka reports it as
   * unreachable, which suggests a blocked TCP port. Speakers that do not respond are skipped,
   * because another problem already reports them.
   */
  private void unreachableMembers() {
    Map<String, Set<String>> observers = new TreeMap<>();
    for (SpeakerView view : speakers.answering()) {
      view.document().unreachable().stream()
          .map(member -> nodeAt(member.node()))
          .filter(node -> isSettled(node) && isSettled(view.node()))
          .forEach(
              node -> observers.computeIfAbsent(node, unused -> new TreeSet<>()).add(view.node()));
    }
    observers.forEach(
        (node, others) ->
            findings.add(
                Problem.error(
                    ProblemCode.PORT_BLOCKED,
                    node,
                    "the speakers' cluster cannot reach it, according to "
                        + String.join(", ", others),
                    "allow TCP %s between all nodes in the firewalls"
                        .formatted(speakers.meshPort()))));
  }

  private void allocator() {
    if (speakers.all().isEmpty()) {
      findings.add(
          Problem.error(
              ProblemCode.SPEAKER_DOWN,
              Problem.CLUSTER,
              "no speaker is running",
              "install Herald, or check the nodeSelector, the tolerations and the events of its DaemonSet: "
                  + DESCRIBE_DAEMON_SET));
    } else if (statuses.lacksAllocator()) {
      findings.add(
          Problem.error(
              ProblemCode.NO_ALLOCATOR,
              Problem.CLUSTER,
              "no speaker allocates: new Services get no address",
              "if that lasts longer than 20 s, read in the speakers' logs why they cannot write their Lease to the API server"));
    }
  }

  private void clusters() {
    Map<String, Set<String>> clusters = new TreeMap<>();
    for (SpeakerView view : speakers.answering()) {
      String identity = view.document().cluster().identity();
      if (!identity.isEmpty()) {
        clusters.computeIfAbsent(identity, unused -> new TreeSet<>()).add(view.node());
      }
    }
    if (clusters.size() > 1) {
      findings.add(
          Problem.error(
              ProblemCode.CLUSTER_SPLIT,
              Problem.CLUSTER,
              "the speakers have formed "
                  + clusters.size()
                  + " clusters: "
                  + clusters.values().stream()
                      .map(nodes -> String.join(", ", nodes))
                      .collect(Collectors.joining(" | ")),
              "allow TCP %1$s, UDP %1$s and TCP %2$d between all nodes in the firewalls; the clusters then merge by themselves"
                  .formatted(speakers.meshPort(), speakers.all().get(0).pod().port())));
    }
  }

  /**
   * Returns the name of the node of an Akka address such as {@code
   * akka://herald@192.168.0.11:7946}, or the IP address if no speaker's report has it.
   */
  private String nodeAt(String member) {
    String host = member.replaceAll(".*@|:\\d+$", "").replaceAll("[\\[\\]]", "");
    return speakers
        .allReports()
        .filter(report -> report.memberId().host().equals(host))
        .map(SpeakerReport::node)
        .findFirst()
        .orElse(host);
  }
}
