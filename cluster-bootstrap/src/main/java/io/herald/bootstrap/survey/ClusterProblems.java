package io.herald.bootstrap.survey;

import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.problem.Problem;
import io.herald.actors.state.FailedNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The list of problems that the commands and the page show: what each speaker reports, and what
 * follows from comparing them.
 */
public final class ClusterProblems {

  /** These say only that a speaker is missing, so a problem that gives the cause replaces them. */
  private static final Set<String> SYMPTOMS =
      Set.of("NodeDown", "SpeakerDown", "SpeakerUnknown", "NodeCheckFailed", "PortBlocked");

  private final Speakers speakers;
  private final Attendance attendance;
  private final List<Problem> findings = new ArrayList<>();

  /** The nodes whose speaker is being replaced. Between its two pods, a node has none. */
  private final Set<String> replaced;

  private ClusterProblems(Speakers speakers) {
    this.speakers = speakers;
    attendance = speakers.attendance();
    replaced = new HashSet<>(speakers.standIns().keySet());
    replaced.removeIf(node -> speakers.on(node).isPresent() || attendance.down().containsKey(node));
    speakers.all().stream()
        .filter(view -> view.pod().beingReplaced())
        .forEach(view -> replaced.add(view.node()));
  }

  /** Returns all problems, the worst first. What a rollout explains is only a warning. */
  public static List<Problem> of(Speakers speakers) {
    ClusterProblems all = new ClusterProblems(speakers);
    all.nodes();
    all.absentSpeakers();
    all.heartbeats();
    all.unreachableMembers();
    all.allocator();
    all.clusters();
    all.hardwareAddresses();
    all.findings.replaceAll(one -> one.warningIf(all.isDueToRollout(one)));
    all.findings.addAll(all.attendance.unknownFindings());
    speakers.answering().forEach(view -> all.findings.addAll(view.problems()));
    Set<String> explained =
        all.findings.stream()
            .filter(one -> one.code().equals("NodeAddressChanged"))
            .map(Problem::subject)
            .collect(Collectors.toSet());
    return all.findings.stream()
        .filter(one -> !(explained.contains(one.subject()) && SYMPTOMS.contains(one.code())))
        .distinct()
        .sorted(Comparator.comparing(Problem::severity))
        .toList();
  }

  /** Returns the problems of other nodes that show in a single speaker's state. */
  public static List<Problem> ofNodes(Speakers speakers) {
    ClusterProblems all = new ClusterProblems(speakers);
    all.nodes();
    all.absentSpeakers();
    return all.findings.stream().map(one -> one.warningIf(all.isDueToRollout(one))).toList();
  }

  private boolean isDueToRollout(Problem problem) {
    return !speakers.answering().isEmpty()
        && (problem.subject().equals(Problem.CLUSTER)
            ? !replaced.isEmpty()
            : replaced.contains(problem.subject()));
  }

  private void nodes() {
    Map<String, String> down = new TreeMap<>(speakers.deadNodes());
    down.putAll(attendance.down());
    down.forEach(
        (node, message) ->
            findings.add(Problem.error("NodeDown", node, message, FailedNode.CHECK_NODE)));
    speakers.failedNodes().values().stream()
        .filter(failed -> !attendance.down().containsKey(failed.node()))
        .forEach(
            failed ->
                findings.add(
                    Problem.error(
                        "NodeCheckFailed", failed.node(), failed.message(), failed.fix())));
    findings.addAll(new ReportedChecks(speakers).kubeProxies());
  }

  private void absentSpeakers() {
    Map<String, String> absent = DepartingNodes.describeStandIns(speakers);
    for (SpeakerView view : speakers.all()) {
      if (attendance.status(view) == Attendance.Status.SILENT) {
        String what =
            view.pod().notRunningReason().isEmpty()
                ? "its speaker does not answer: "
                : "its speaker is not running: ";
        absent.merge(
            view.node(),
            what + view.error(),
            (standIns, silence) -> standIns + " (" + view.error() + ")");
      }
    }
    absent.forEach(
        (node, message) ->
            findings.add(
                Problem.error(
                    "SpeakerDown",
                    node,
                    message,
                    speakers
                        .on(node)
                        .map(SpeakerView::pod)
                        .filter(pod -> !pod.namespace().isEmpty())
                        .map(
                            pod ->
                                "kubectl -n %s describe pod %s, and its logs"
                                    .formatted(pod.namespace(), pod.name()))
                        .orElse("look at the speaker's pod on that node, and at its logs"))));
  }

  private void heartbeats() {
    for (SpeakerView view : speakers.answering()) {
      for (SpeakerView other : speakers.answering()) {
        if (view.misses(other.node()) && !replaced.contains(other.node())) {
          findings.add(
              Problem.error(
                  "PortBlocked",
                  view.node(),
                  "it does not hear the speaker of %s, which %s"
                      .formatted(
                          other.node(),
                          other.misses(view.node()) ? "does not hear it either" : "hears it"),
                  "let UDP 7946 through from %s to %s".formatted(other.node(), view.node())));
        }
      }
    }
  }

  /** A speaker that does not answer has been reported with the cause. */
  private void unreachableMembers() {
    Map<String, Set<String>> witnesses = new TreeMap<>();
    for (SpeakerView view : speakers.answering()) {
      view.state().objects("unreachable").stream()
          .map(one -> nodeAt(one.text("node")))
          .filter(node -> speakers.on(node).filter(SpeakerView::answers).isPresent())
          .forEach(
              node -> witnesses.computeIfAbsent(node, unused -> new TreeSet<>()).add(view.node()));
    }
    witnesses.forEach(
        (node, others) ->
            findings.add(
                Problem.error(
                    "PortBlocked",
                    node,
                    "the speakers' cluster cannot reach it, according to "
                        + String.join(", ", others),
                    "let TCP 7946 through between all nodes")));
  }

  private void allocator() {
    if (speakers.all().isEmpty()) {
      findings.add(
          Problem.error(
              "SpeakerDown",
              Problem.CLUSTER,
              "no speaker is running",
              "install Herald, or look at its DaemonSet \"speaker\""));
    } else if (attendance.lacksAllocator()) {
      findings.add(
          Problem.error(
              "NoAllocator",
              Problem.CLUSTER,
              "no speaker allocates: new Services get no address",
              "if that lasts longer than 20 s, see in the speakers' logs whether they can write to the API server"));
    }
  }

  private void clusters() {
    Map<String, Set<String>> clusters = new TreeMap<>();
    for (SpeakerView view : speakers.answering()) {
      String identity = view.state().at("cluster").text("identity");
      if (!identity.isEmpty()) {
        clusters.computeIfAbsent(identity, unused -> new TreeSet<>()).add(view.node());
      }
    }
    if (clusters.size() > 1) {
      findings.add(
          Problem.error(
              "ClusterSplit",
              Problem.CLUSTER,
              "the speakers have formed "
                  + clusters.size()
                  + " clusters: "
                  + clusters.values().stream()
                      .map(nodes -> String.join(", ", nodes))
                      .collect(Collectors.joining(" | ")),
              "let TCP 7946, UDP 7946 and TCP 8558 through between all nodes; the clusters then"
                  + " join by themselves"));
    }
  }

  /** Returns the node of a member such as {@code akka://herald@192.168.0.11:7946}. */
  private String nodeAt(String member) {
    String host = member.replaceAll(".*@|:\\d+$", "").replaceAll("[\\[\\]]", "");
    return speakers
        .allReports()
        .filter(report -> report.lane().host().equals(host))
        .map(SpeakerReport::node)
        .findFirst()
        .orElse(host);
  }

  private void hardwareAddresses() {
    Map<MacAddress, Set<String>> owners = new TreeMap<>();
    for (SpeakerReport report : speakers.reports()) {
      for (Link link : report.links()) {
        link.macs()
            .filter(mac -> !mac.equals(MacAddress.ZERO))
            .forEach(
                mac -> owners.computeIfAbsent(mac, unused -> new TreeSet<>()).add(report.node()));
      }
    }
    owners.forEach(
        (mac, nodes) -> {
          if (nodes.size() > 1) {
            findings.add(
                Problem.error(
                    "DuplicateMAC",
                    String.join(", ", nodes),
                    "they have the same hardware address " + mac + ", as cloned machines do",
                    "give each machine its own: switches send the traffic of one to the other"));
          }
        });
  }
}
