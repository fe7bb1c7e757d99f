package io.herald.commands.operator;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.Assignment;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.state.StateDocument;
import io.herald.kubernetes.access.Tree;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The checks of {@code doctor} for speakers, nodes and the network. Pure. */
public final class DoctorChecks {

  /** A node on a LAN receives more frames than this within minutes. */
  private static final int MIN_FRAMES = 20;

  /** The supported size, as docs/limits.md states it. */
  public static final int MAX_SPEAKERS = 24;

  public static final int MAX_NODES = 100;

  private final Evidence evidence;
  private final Speakers speakers;
  private final Attendance attendance;
  private final List<Finding> findings = new ArrayList<>();

  /**
   * The input of the checks.
   *
   * @param nodes the names of all nodes
   * @param metrics each speaker's metrics, by node
   * @param members the Akka cluster as each speaker sees it, by node
   * @param workloads the DaemonSets, Deployments and pods to search for other load balancers
   */
  public record Evidence(
      Speakers speakers,
      Set<String> nodes,
      Map<String, Metrics> metrics,
      Map<String, Tree> members,
      List<Tree> workloads) {}

  private DoctorChecks(Evidence evidence) {
    this.evidence = evidence;
    speakers = evidence.speakers();
    attendance = speakers.attendance();
  }

  /** Runs all checks. */
  public static List<Finding> findings(Evidence evidence) {
    DoctorChecks checkup = new DoctorChecks(evidence);
    checkup.nodeChecks();
    checkup.pods();
    checkup.allocators();
    checkup.wires();
    checkup.peers();
    checkup.clusters();
    checkup.versions();
    checkup.size();
    checkup.hardwareAddresses();
    checkup.interfaces();
    checkup.conflicts();
    checkup.findings.addAll(OtherLoadBalancers.in(evidence.workloads()));
    return checkup.findings;
  }

  private void error(String about, String reason, String fix) {
    findings.add(Finding.error(about, reason, fix));
  }

  private void warning(String about, String reason, String fix) {
    findings.add(Finding.warning(about, reason, fix));
  }

  private void nodeChecks() {
    attendance.down().forEach((node, message) -> error(node, message, Attendance.CHECK_NODE));
    speakers.failedNodes().values().stream()
        .filter(failed -> !attendance.down().containsKey(failed.node()))
        .forEach(failed -> error(failed.node(), failed.message(), failed.fix()));
    findings.addAll(new ReportedChecks(speakers).kubeProxies());
    findings.addAll(PodNetworkCheck.findings(speakers));
  }

  private void pods() {
    if (speakers.all().isEmpty()) {
      error(
          "cluster",
          "no speaker is running",
          "install Herald, or look at its DaemonSet \"speaker\"");
    }
    for (SpeakerView view : speakers.all()) {
      if (attendance.status(view) == Attendance.Status.SILENT) {
        boolean runs = view.pod().notRunningReason().isEmpty();
        error(
            view.node(),
            (runs ? "its speaker does not answer: " : "its speaker is not running: ")
                + view.error(),
            "kubectl -n %s describe pod %s, and its logs"
                .formatted(view.pod().namespace(), view.pod().name()));
      }
    }
    findings.addAll(attendance.unknownFindings());
    Set<String> without = new TreeSet<>(evidence.nodes());
    speakers.all().forEach(view -> without.remove(view.node()));
    without.removeAll(attendance.down().keySet());
    if (!speakers.all().isEmpty() && !without.isEmpty()) {
      boolean one = without.size() == 1;
      warning(
          one ? without.iterator().next() : "cluster",
          (one ? "it has no speaker" : without.size() + " nodes have no speaker")
              + ": such a node announces nothing, so its pods get no traffic from Services with"
              + " externalTrafficPolicy Local",
          "if that is not intended, check the DaemonSet's nodeSelector and tolerations. Otherwise"
              + " keep TCP 7946 open to such nodes, so that their pods are withdrawn if they die");
    }
  }

  private void allocators() {
    findings.addAll(speakers.writeProblems());
    if (!speakers.answering().isEmpty() && attendance.lacksAllocator()) {
      error(
          "cluster",
          "no speaker allocates: new Services get no address",
          "if that lasts longer than 20 s, see in the speakers' logs whether they can write to the API server");
    }
  }

  private void wires() {
    for (SpeakerView view : speakers.answering()) {
      for (var problem : view.document().wire()) {
        error(view.node(), problem.message(), problem.fix());
      }
      String router = view.state().at("bgp").text("problem");
      if (!router.isEmpty()) {
        error(view.node(), "its router: " + router, "look at the logs of its FRR");
      }
    }
  }

  /** Finds speakers that receive no heartbeats from a running peer. */
  private void peers() {
    for (SpeakerView view : speakers.answering()) {
      for (var peer : view.document().peers()) {
        Optional<SpeakerView> other = speakers.on(peer.node()).filter(SpeakerView::answers);
        if (other.isPresent() && isUnreachable(peer)) {
          boolean heard =
              other.get().document().peers().stream()
                  .filter(back -> back.node().equals(view.node()))
                  .anyMatch(back -> back.status().equals("alive"));
          error(
              view.node(),
              "it does not hear the speaker of %s, which %s"
                  .formatted(peer.node(), heard ? "hears it" : "does not hear it either"),
              "let UDP 7946 through from %s to %s".formatted(peer.node(), view.node()));
        }
      }
    }
  }

  private static boolean isUnreachable(StateDocument.Peer peer) {
    return peer.watched()
        && peer.listed()
        && Set.of("suspected", "unknown").contains(peer.status());
  }

  private void clusters() {
    Map<String, Set<String>> missed = new TreeMap<>();
    evidence
        .members()
        .forEach(
            (node, members) -> {
              for (Tree one : members.objects("unreachable")) {
                String who = nodeAt(one.text("node"));
                missed.computeIfAbsent(who, unused -> new TreeSet<>()).add(node);
              }
            });
    // These nodes have been reported with the cause.
    missed.keySet().removeAll(attendance.down().keySet());
    speakers.all().stream()
        .filter(view -> attendance.status(view) == Attendance.Status.SILENT)
        .forEach(view -> missed.remove(view.node()));
    missed.forEach(
        (node, witnesses) ->
            error(
                node,
                "the speakers' cluster cannot reach it, according to "
                    + String.join(", ", witnesses),
                "check that the node is up, and let TCP 7946 through between all nodes"));
    Map<String, Set<String>> clusters = new TreeMap<>();
    for (SpeakerView view : speakers.answering()) {
      String identity = view.state().at("cluster").text("identity");
      if (!identity.isEmpty()) {
        clusters.computeIfAbsent(identity, unused -> new TreeSet<>()).add(view.node());
      }
    }
    if (clusters.size() > 1) {
      error(
          "cluster",
          "the speakers have formed "
              + clusters.size()
              + " clusters: "
              + clusters.values().stream()
                  .map(nodes -> String.join(", ", nodes))
                  .collect(Collectors.joining(" | ")),
          "let TCP 7946, UDP 7946 and TCP 8558 through between all nodes; the clusters then"
              + " join by themselves");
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

  private void versions() {
    Map<String, Set<String>> versions = new TreeMap<>();
    for (SpeakerView view : speakers.all()) {
      versions.computeIfAbsent(speakers.version(view), unused -> new TreeSet<>()).add(view.node());
    }
    if (versions.size() > 1) {
      warning(
          "cluster",
          "speakers of several versions: "
              + versions.entrySet().stream()
                  .map(entry -> entry.getKey() + " on " + String.join(", ", entry.getValue()))
                  .collect(Collectors.joining("; ")),
          "kubectl -n %s rollout status daemonset/speaker shows whether an update is stuck"
              .formatted(speakers.all().get(0).pod().namespace()));
    }
  }

  private void size() {
    if (speakers.all().size() > MAX_SPEAKERS) {
      warning(
          "cluster",
          "it has %d speakers, and Herald supports %d"
              .formatted(speakers.all().size(), MAX_SPEAKERS),
          "run the speakers on fewer nodes, with a nodeSelector in their DaemonSet");
    }
    if (evidence.nodes().size() > MAX_NODES) {
      warning(
          "cluster",
          "it has %d nodes, and Herald supports %d".formatted(evidence.nodes().size(), MAX_NODES),
          "watch the speakers' memory and CPU use, and raise their limits if necessary");
    }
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
            error(
                String.join(", ", nodes),
                "they have the same hardware address " + mac + ", as cloned machines do",
                "give each machine its own: switches send the traffic of one to the other");
          }
        });
  }

  /** Finds interfaces that receive no ARP although another node in the subnet does. */
  private void interfaces() {
    for (SpeakerReport report : speakers.reports()) {
      for (Link link : report.links()) {
        if (link.carrier() && received(report.node(), link).equals(Optional.of(0.0))) {
          speakers.reports().stream()
              .filter(other -> !other.node().equals(report.node()))
              .filter(other -> receivesFrames(other, link))
              .findFirst()
              .ifPresent(
                  other ->
                      error(
                          report.node(),
                          "its interface %s has received no ARP or NDP, unlike that of %s"
                              .formatted(link.name(), other.node()),
                          "check the switch, the VLAN and the hypervisor's port security; if that"
                              + " drops broadcasts, set herald.network.promiscuous"));
        }
      }
    }
  }

  /**
   * Every interface has a link-local subnet, and a private bridge has the same address on every
   * node, so neither shows that two interfaces are connected.
   */
  private static boolean isSameNetwork(Link own, Link theirs) {
    return theirs.subnets().stream()
        .filter(subnet -> !subnet.address().isLinkLocal() && !own.subnets().contains(subnet))
        .anyMatch(subnet -> own.isOnLink(subnet.address()));
  }

  private boolean receivesFrames(SpeakerReport other, Link link) {
    return other.links().stream()
        .filter(theirs -> isSameNetwork(link, theirs))
        .anyMatch(theirs -> received(other.node(), theirs).orElse(0.0) >= MIN_FRAMES);
  }

  private Optional<Double> received(String node, Link link) {
    return Optional.ofNullable(evidence.metrics().get(node)).stream()
        .flatMap(metrics -> metrics.of("herald_link_received_frames_total").stream())
        .filter(sample -> sample.label("interface").equals(link.name()))
        .map(Metrics.Sample::value)
        .findFirst();
  }

  private void conflicts() {
    evidence
        .metrics()
        .forEach(
            (node, metrics) ->
                metrics.of("herald_address_conflict").stream()
                    .filter(sample -> sample.value() > 0)
                    .forEach(sample -> conflict(node, sample.label("ip"), sample.label("mac"))));
  }

  private void conflict(String node, String address, String mac) {
    Optional<String> speaker =
        speakers
            .allReports()
            .filter(other -> !other.node().equals(node))
            .filter(
                other ->
                    other.links().stream()
                        .flatMap(Link::macs)
                        .anyMatch(one -> one.toString().equals(mac)))
            .map(SpeakerReport::node)
            .findFirst();
    if (speaker.isEmpty()) {
      error(
          node,
          "another host, with MAC %s, answers for %s as well".formatted(mac, address),
          "find it, and give it another address or take this one out of the pool. This error ends"
              + " 150 s after the host's last answer");
    } else if (isRival(speaker.get(), address)) {
      error(
          node,
          "%s answers for %s as well".formatted(speaker.get(), address),
          "if that lasts, the speakers do not hear each other: open port 7946, TCP and UDP,"
              + " between the two nodes");
    }
  }

  /**
   * The metric remembers the short overlap of every move, so only the other speaker's present state
   * counts. Two nodes answer on purpose while a drain waits.
   */
  private boolean isRival(String node, String address) {
    return speakers.announcers().getOrDefault(address, Set.of()).contains(node)
        && IpAddress.tryParse(address)
            .flatMap(speakers.plan()::assignment)
            .filter(Assignment::retiring)
            .isEmpty();
  }
}
