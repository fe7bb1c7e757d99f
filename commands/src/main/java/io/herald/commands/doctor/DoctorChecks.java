package io.herald.commands.doctor;

import io.herald.commands.client.Metrics;
import io.herald.kubernetes.access.Tree;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.plan.Assignment;
import io.herald.model.problem.Problem;
import io.herald.model.report.SpeakerReport;
import io.herald.speaker.metrics.SpeakerState;
import io.herald.speaker.status.ClusterProblems;
import io.herald.speaker.status.SpeakerStatuses;
import io.herald.speaker.status.SpeakerUpdate;
import io.herald.speaker.status.SpeakerView;
import io.herald.speaker.status.Speakers;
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
 * Adds the checks that need the speakers' metrics or the API server to the list of problems. Pure.
 */
public final class DoctorChecks {

  /** A node on a LAN receives more frames than this within minutes. */
  private static final int MIN_FRAMES = 20;

  /** The supported size, as docs/limits.md states it. */
  public static final int MAX_SPEAKERS = 24;

  public static final int MAX_NODES = 100;

  /** A rolling update that creates no pod for this long is stuck. */
  private static final Duration UPDATE_STEP = Duration.ofMinutes(3);

  private final Evidence evidence;
  private final Speakers speakers;
  private final SpeakerStatuses statuses;
  private final SpeakerUpdate rollout;
  private final List<Problem> findings = new ArrayList<>();

  /**
   * The input of the checks.
   *
   * @param nodes the names of all nodes
   * @param metrics each speaker's metrics, by node
   * @param workloads the DaemonSets, Deployments and pods to search for other load balancers
   */
  public record Evidence(
      Speakers speakers, Set<String> nodes, Map<String, Metrics> metrics, List<Tree> workloads) {}

  private DoctorChecks(Evidence evidence) {
    this.evidence = evidence;
    speakers = evidence.speakers();
    statuses = speakers.statuses();
    rollout = new SpeakerUpdate(speakers);
  }

  /** Runs all checks. */
  public static List<Problem> findings(Evidence evidence) {
    DoctorChecks checkup = new DoctorChecks(evidence);
    checkup.findings.addAll(ClusterProblems.of(evidence.speakers()));
    checkup.findings.addAll(PodNetworkCheck.findings(evidence.speakers()));
    checkup.nodesWithoutSpeaker();
    checkup.versions();
    checkup.size();

    checkup.interfaces();
    checkup.conflicts();
    checkup.findings.addAll(OtherLoadBalancers.in(evidence.workloads()));
    return checkup.findings.stream().distinct().toList();
  }

  private void nodesWithoutSpeaker() {
    Set<String> without = new TreeSet<>(evidence.nodes());
    speakers.all().forEach(view -> without.remove(view.node()));
    without.removeAll(statuses.down().keySet());
    without.removeAll(rollout.nodes());
    if (!speakers.all().isEmpty() && !without.isEmpty()) {
      boolean one = without.size() == 1;
      findings.add(
          Problem.warning(
              "NodeWithoutSpeaker",
              one ? without.iterator().next() : Problem.CLUSTER,
              (one ? "it has no speaker" : without.size() + " nodes have no speaker")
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
              "MixedVersions",
              Problem.CLUSTER,
              "speakers of several versions: "
                  + versions.entrySet().stream()
                      .map(entry -> entry.getKey() + " on " + String.join(", ", entry.getValue()))
                      .collect(Collectors.joining("; ")),
              "run kubectl -n %s rollout status daemonset/speaker to see where the update is stuck, and then repair or undo it"
                  .formatted(speakers.all().get(0).pod().namespace())));
    }
  }

  private void size() {
    if (speakers.all().size() > MAX_SPEAKERS) {
      findings.add(
          Problem.warning(
              "ClusterTooLarge",
              Problem.CLUSTER,
              "it has %d speakers, and Herald supports %d"
                  .formatted(speakers.all().size(), MAX_SPEAKERS),
              "run the speakers on fewer nodes, with a nodeSelector in their DaemonSet"));
    }
    if (evidence.nodes().size() > MAX_NODES) {
      findings.add(
          Problem.warning(
              "ClusterTooLarge",
              Problem.CLUSTER,
              "it has %d nodes, and Herald supports %d"
                  .formatted(evidence.nodes().size(), MAX_NODES),
              "watch the speakers' memory and CPU use, and raise their limits if necessary"));
    }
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
                      findings.add(
                          Problem.error(
                              "InterfaceProblem",
                              report.node(),
                              "its interface %s has received no ARP or NDP, unlike that of %s"
                                  .formatted(link.name(), other.node()),
                              "check the switch, the VLAN and the hypervisor's port security; if that"
                                  + " drops broadcasts, set HERALD_NETWORK_PROMISCUOUS=true in the ConfigMap herald-settings")));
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
                        .anyMatch(macAddress -> macAddress.toString().equals(mac)))
            .map(SpeakerReport::node)
            .findFirst();
    if (speaker.isEmpty()) {
      findings.add(SpeakerState.conflict(node, address, mac));
    } else if (isCompetitor(speaker.get(), address)) {
      findings.add(
          Problem.error(
              "AddressConflict",
              node,
              "%s answers for %s as well".formatted(speaker.get(), address),
              "if that lasts, the speakers do not hear each other, so allow TCP and UDP %s between the two nodes in the firewalls"
                  .formatted(speakers.meshPort())));
    }
  }

  /**
   * The metric remembers the short overlap of every move, so only the other speaker's present state
   * counts. Two nodes answer on purpose while a drain waits.
   */
  private boolean isCompetitor(String node, String address) {
    return speakers.announcers().getOrDefault(address, Set.of()).contains(node)
        && IpAddress.tryParse(address)
            .flatMap(speakers.plan()::assignment)
            .filter(Assignment::retiring)
            .isEmpty();
  }
}
