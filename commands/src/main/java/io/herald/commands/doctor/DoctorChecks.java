package io.herald.commands.doctor;

import com.google.gson.JsonObject;
import io.herald.commands.client.ScrapedMetrics;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Plan;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import io.herald.model.report.SpeakerReport;
import io.herald.view.ClusterProblems;
import io.herald.view.SharedProblems;
import io.herald.view.SpeakerStatuses;
import io.herald.view.SpeakerUpdate;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds problems for {@code herald doctor}: those that {@code status} shows too, and more from the
 * speakers' metrics, the Nodes and the cluster's workloads. It does no I/O.
 */
public final class DoctorChecks {

  /**
   * The number of ARP and NDP frames that another node in the subnet must have received before an
   * interface that has received none is reported. A node on a LAN receives that many within
   * minutes.
   */
  private static final int MIN_FRAMES = 20;

  /** The number of speakers that Herald supports, as stated in docs/limits.md. */
  public static final int MAX_SPEAKERS = 32;

  public static final int MAX_NODES = 100;

  /**
   * How long a rolling update of the speakers may go without creating a pod. After that, it counts
   * as stuck, and speakers of different versions are reported.
   */
  private static final Duration UPDATE_STEP = Duration.ofMinutes(3);

  private final Input input;
  private final Speakers speakers;
  private final SpeakerStatuses statuses;
  private final SpeakerUpdate rollout;
  private final Plan plan;
  private final Map<String, Set<String>> announcers;
  private final List<Problem> findings = new ArrayList<>();

  /**
   * The data that {@code doctor} has read from the cluster for these checks.
   *
   * @param nodes the names of all nodes
   * @param metrics each speaker's metrics, by node
   * @param workloads the DaemonSets, Deployments and pods to search for other load balancers
   */
  public record Input(
      Speakers speakers,
      Set<String> nodes,
      Map<String, ScrapedMetrics> metrics,
      List<JsonObject> workloads) {}

  private DoctorChecks(Input input) {
    plan = input.speakers().plan();
    announcers = input.speakers().announcers();
    this.input = input;
    speakers = input.speakers();
    statuses = speakers.statuses();
    rollout = new SpeakerUpdate(speakers);
  }

  /** Runs all checks, and returns the problems without duplicates. */
  public static List<Problem> findings(Input input) {
    DoctorChecks checks = new DoctorChecks(input);
    checks.findings.addAll(ClusterProblems.of(input.speakers()));
    checks.findings.addAll(PodNetworkCheck.findings(input.speakers()));
    checks.nodesWithoutSpeaker();
    checks.versions();
    checks.size();

    checks.interfaces();
    checks.conflicts();
    checks.findings.addAll(OtherLoadBalancersCheck.in(input.workloads()));
    return checks.findings.stream().distinct().toList();
  }

  private void nodesWithoutSpeaker() {
    Set<String> without = new TreeSet<>(input.nodes());
    speakers.all().forEach(view -> without.remove(view.node()));
    without.removeAll(statuses.down().keySet());
    without.removeAll(rollout.nodes());
    if (!speakers.all().isEmpty() && !without.isEmpty()) {
      boolean single = without.size() == 1;
      findings.add(
          Problem.warning(
              ProblemCode.NODE_WITHOUT_SPEAKER,
              single ? without.iterator().next() : Problem.CLUSTER,
              (single ? "it has no speaker" : without.size() + " nodes have no speaker")
                  + ": such a node announces nothing, so its pods get no traffic from Services with"
                  + " externalTrafficPolicy Local",
              "if that is not intended, check the DaemonSet's nodeSelector and tolerations. Otherwise"
                  + " keep TCP "
                  + speakers.meshPort()
                  + " open to such nodes, so that their pods are withdrawn if they die"));
    }
  }

  private void versions() {
    Map<String, Set<String>> versions = new TreeMap<>();
    for (SpeakerView view : speakers.all()) {
      versions.computeIfAbsent(speakers.version(view), unused -> new TreeSet<>()).add(view.node());
    }
    boolean updating =
        speakers.all().stream()
            .map(SpeakerView::pod)
            .anyMatch(pod -> pod.beingReplaced() || pod.isYoungerThan(UPDATE_STEP));
    if (versions.size() > 1 && !updating && rollout.nodes().isEmpty()) {
      findings.add(
          Problem.warning(
              ProblemCode.MIXED_VERSIONS,
              Problem.CLUSTER,
              "speakers of several versions: "
                  + versions.entrySet().stream()
                      .map(entry -> entry.getKey() + " on " + String.join(", ", entry.getValue()))
                      .collect(Collectors.joining("; ")),
              "run kubectl -n %s rollout status daemonset/speaker to see where the update is stuck, and then repair it, or run kubectl herald undo"
                  .formatted(speakers.all().get(0).pod().namespace())));
    }
  }

  private void size() {
    if (speakers.all().size() > MAX_SPEAKERS) {
      findings.add(
          Problem.warning(
              ProblemCode.CLUSTER_TOO_LARGE,
              Problem.CLUSTER,
              "it has %d speakers, and Herald supports %d"
                  .formatted(speakers.all().size(), MAX_SPEAKERS),
              Fix.edit("run the speakers on fewer nodes, with a nodeSelector in their DaemonSet")));
    }
    if (input.nodes().size() > MAX_NODES) {
      findings.add(
          Problem.warning(
              ProblemCode.CLUSTER_TOO_LARGE,
              Problem.CLUSTER,
              "it has %d nodes, and Herald supports %d".formatted(input.nodes().size(), MAX_NODES),
              "watch the speakers' memory and CPU use, and raise their limits if necessary"));
    }
  }

  /**
   * Reports each interface that has received no ARP or NDP frames, although another node in the
   * same subnet has.
   */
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
                      findings.add(
                          Problem.error(
                              ProblemCode.INTERFACE_PROBLEM,
                              report.node(),
                              "its interface %s has received no ARP or NDP, although %s in the same subnet has"
                                  .formatted(link.name(), other.node()),
                              Fix.text(
                                      "check the switch, the VLAN and the hypervisor's port security; if that drops broadcasts, ")
                                  .then(Fix.setting("HERALD_NETWORK_PROMISCUOUS", "true"))
                                  .then(
                                      ". If the node is on another network with the same subnet, leave it out with spec.nodeSelectors of the L2Advertisement"))));
        }
      }
    }
  }

  /**
   * Returns whether interfaces of two different nodes are in the same subnet. Link-local subnets
   * are ignored, because every interface has one. So is an address that both interfaces have,
   * because it indicates a bridge such as docker0 that is private to each node.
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
    return Optional.ofNullable(input.metrics().get(node)).stream()
        .flatMap(metrics -> metrics.of("herald_link_received_frames_total").stream())
        .filter(sample -> sample.label("interface").equals(link.name()))
        .map(ScrapedMetrics.Sample::value)
        .findFirst();
  }

  private void conflicts() {
    input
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
                        .anyMatch(macAddress -> macAddress.toString().equals(mac)))
            .map(SpeakerReport::node)
            .findFirst();
    if (speaker.isEmpty()) {
      findings.add(SharedProblems.addressConflict(node, address, mac));
    } else if (isCompetitor(speaker.get(), address)) {
      findings.add(
          Problem.error(
              ProblemCode.ADDRESS_CONFLICT,
              node,
              "%s answers for %s as well".formatted(speaker.get(), address),
              "if that lasts, the two speakers receive no heartbeats from each other, so allow TCP and UDP %s between the two nodes in the firewalls"
                  .formatted(speakers.meshPort())));
    }
  }

  /**
   * Returns whether {@code node}, which another speaker has seen answering for an address, still
   * announces it when it should not. The metric {@code herald_address_conflict} is not enough to
   * tell, because it stays set after the short overlap of every move. While {@code drain --wait}
   * runs, two nodes answer for the address on purpose.
   */
  private boolean isCompetitor(String node, String address) {
    return announcers.getOrDefault(address, Set.of()).contains(node)
        && IpAddress.tryParse(address)
            .flatMap(plan::assignment)
            .filter(Assignment::retiring)
            .isEmpty();
  }
}
