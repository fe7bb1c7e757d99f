package io.herald.view;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.state.AllocatorSection;
import io.herald.model.state.FailedNode;
import io.herald.model.state.PlanEntry;
import io.herald.model.state.StateDocument;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The responses of all speakers to a request for {@code /state}, sorted by node, with methods that
 * combine them into one view of the cluster.
 */
public final class Speakers {

  private final List<SpeakerView> all;
  private final Map<String, String> nodeReadiness;
  private volatile @Nullable Plan plan;

  public Speakers(List<SpeakerView> all) {
    this(all, Map.of());
  }

  /**
   * Combines the responses with what the API server says about the nodes.
   *
   * @param nodeReadiness the status of each Node's Ready condition, by node name; empty if the
   *     Nodes were not read
   */
  public Speakers(List<SpeakerView> all, Map<String, String> nodeReadiness) {
    this.all =
        all.stream()
            .sorted(
                Comparator.comparing(SpeakerView::node).thenComparing(view -> view.pod().name()))
            .toList();
    this.nodeReadiness = nodeReadiness;
  }

  /** Returns one entry for each speaker's pod. */
  public List<SpeakerView> all() {
    return all;
  }

  Map<String, String> nodeReadiness() {
    return nodeReadiness;
  }

  /**
   * Returns an entry for each node that should have a speaker, sorted by node. Besides the nodes
   * with a speaker's pod, these are the nodes without one that are down or have a stand-in.
   */
  public List<SpeakerView> expected() {
    Stream<SpeakerView> withoutPod =
        Stream.concat(statuses().down().keySet().stream(), standIns().keySet().stream())
            .distinct()
            .filter(node -> exists(node) && on(node).isEmpty())
            .map(node -> SpeakerView.failed(SpeakerPod.missing(node), SpeakerPod.NO_POD));
    return Stream.concat(all.stream(), withoutPod)
        .sorted(Comparator.comparing(SpeakerView::node))
        .toList();
  }

  /**
   * Returns whether it is worth reading the Nodes. Their Ready condition helps to tell a dead node
   * from a failed speaker, and says nothing new while every speaker responds.
   */
  public boolean needsNodes() {
    return answering().size() < all.size() || !statuses().down().isEmpty();
  }

  /** Returns a copy that also has the Ready condition of each of these Node objects. */
  public Speakers withNodes(List<JsonObject> nodes) {
    Map<String, String> readiness = new TreeMap<>();
    nodes.forEach(node -> readiness.put(Json.text(node, "metadata", "name"), readiness(node)));
    return new Speakers(all, readiness);
  }

  /** Returns the status of a Node's Ready condition, or an empty string if it has none. */
  public static String readiness(JsonObject node) {
    return Json.objects(node, "status", "conditions").stream()
        .filter(condition -> Json.text(condition, "type").equals("Ready"))
        .map(condition -> Json.text(condition, "status"))
        .findFirst()
        .orElse("");
  }

  /**
   * Returns whether the node still exists, since the speakers may keep reporting one that was
   * deleted. A node counts as existing if it has a Node object or a speaker's pod, or if the Nodes
   * were not read.
   */
  boolean exists(String node) {
    return nodeReadiness.isEmpty() || nodeReadiness.containsKey(node) || on(node).isPresent();
  }

  /** Returns the status of each speaker, which says why those that did not respond are missing. */
  public SpeakerStatuses statuses() {
    return new SpeakerStatuses(this);
  }

  /**
   * Returns a speaker's version. If the speaker did not respond, the result is the version of
   * another speaker with the same image, or else the image's tag.
   */
  public String version(SpeakerView view) {
    return view.answers()
        ? view.version()
        : answering().stream()
            .filter(other -> other.pod().image().equals(view.pod().image()))
            .findFirst()
            .orElse(view)
            .version();
  }

  public List<SpeakerView> answering() {
    return all.stream().filter(SpeakerView::answers).toList();
  }

  /** Returns this object, or throws if no speaker responded. */
  public Speakers requireAnswer() throws IOException {
    if (answering().isEmpty()) {
      throw new IOException(
          all.stream()
              .findFirst()
              .map(view -> "no speaker answers; " + view.node() + ": " + view.error())
              .orElse("no speaker runs in this cluster"));
    }
    return this;
  }

  public Optional<SpeakerView> on(String node) {
    return all.stream().filter(view -> view.node().equals(node)).findFirst();
  }

  /**
   * Returns the speaker whose allocator writes the plan. If two speakers report that, the result is
   * the one that acquired the Lease more recently.
   */
  public Optional<SpeakerView> allocator() {
    return answering().stream()
        .filter(SpeakerView::plans)
        .max(Comparator.comparingLong(view -> view.document().allocator().term()));
  }

  /**
   * Returns the settings of the speaker that runs the allocator. If there is none, returns those of
   * the first speaker that responded, or else empty settings.
   */
  public StateDocument.SpeakerInfo settings() {
    return allocator()
        .or(() -> answering().stream().findFirst())
        .map(SpeakerView::document)
        .orElse(StateDocument.EMPTY)
        .speaker();
  }

  /**
   * Returns the section {@code allocator} from the speaker that writes the plan, or an empty
   * section if no speaker that responded does.
   */
  public AllocatorSection allocation() {
    return allocator().map(SpeakerView::document).orElse(StateDocument.EMPTY).allocator();
  }

  /**
   * Returns a message for each node that the speakers have declared dead, which says what was done
   * with its pods. A speaker can keep listing a node that has returned, so its entry is ignored if
   * that speaker, or a majority of the speakers, receives the node's heartbeats.
   */
  public SortedMap<String, String> deadNodes() {
    SortedMap<String, String> dead = new TreeMap<>();
    for (SpeakerView view : answering()) {
      view.document().deadNodes().stream()
          .filter(
              entry ->
                  !entry.node().equals(view.node()) && !view.receivesHeartbeatsFrom(entry.node()))
          .forEach(entry -> dead.put(entry.node(), entry.message()));
    }
    dead.keySet().removeIf(node -> !exists(node) || mostReceiveHeartbeatsFrom(node));
    return dead;
  }

  private boolean mostReceiveHeartbeatsFrom(String node) {
    List<SpeakerView> others =
        answering().stream().filter(view -> !view.node().equals(node)).toList();
    return 2 * others.stream().filter(view -> view.receivesHeartbeatsFrom(node)).count()
        > others.size();
  }

  /**
   * Returns the nodes that fail the forwarding check or the kubelet check according to any speaker.
   * All speakers count, because the one on the failed node may not respond.
   */
  public SortedMap<String, FailedNode> failedNodes() {
    SortedMap<String, FailedNode> failed = new TreeMap<>();
    for (SpeakerView view : answering()) {
      view.document()
          .failedNodes()
          .forEach(failedNode -> failed.putIfAbsent(failedNode.node(), failedNode));
    }
    failed.keySet().removeIf(node -> !exists(node));
    return failed;
  }

  /** Maps each node whose speaker is down to the nodes that act as its stand-ins. */
  public SortedMap<String, Set<String>> standIns() {
    SortedMap<String, Set<String>> standIns = new TreeMap<>();
    for (SpeakerView view : answering()) {
      for (String absentNode : view.document().standsInFor()) {
        // Do not list the node if its speaker has responded to the request for its state, while its
        // stand-in receives no heartbeats from it. That speaker is not down; only its heartbeats
        // are blocked.
        if (!view.missesHeartbeatsFrom(absentNode)
            || on(absentNode).filter(SpeakerView::answers).isEmpty()) {
          standIns.computeIfAbsent(absentNode, unused -> new TreeSet<>()).add(view.node());
        }
      }
    }
    return standIns;
  }

  public Optional<String> unassigned(ServiceKey service) {
    return allocation().unassigned().stream()
        .filter(entry -> entry.service().equals(service.toString()))
        .map(AllocatorSection.UnassignedService::reason)
        .findFirst();
  }

  /** Maps each address to the nodes that announce it with ARP or NDP. */
  public SortedMap<String, Set<String>> announcers() {
    SortedMap<String, Set<String>> announcers = new TreeMap<>();
    for (SpeakerView view : answering()) {
      for (String address : view.announced()) {
        announcers.computeIfAbsent(address, unused -> new TreeSet<>()).add(view.node());
      }
    }
    return announcers;
  }

  /** Returns the nodes that have a BGP router. */
  public Set<String> routers() {
    return answering().stream()
        .filter(view -> view.document().bgp().isPresent())
        .map(SpeakerView::node)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the addresses that the allocator withholds because other hosts on the network use them.
   */
  public Set<IpAddress> quarantined() {
    return allocation().quarantined().stream()
        .flatMap(text -> IpAddress.tryParse(text).stream())
        .collect(Collectors.toSet());
  }

  /**
   * Returns the newest plan that any responding speaker has. Only that one is converted, and only
   * once, because a plan can have thousands of addresses.
   */
  public Plan plan() {
    Plan newest = plan;
    if (newest == null) {
      newest =
          answering().stream()
              .map(view -> view.document().plan())
              .max(
                  Comparator.comparing(
                      entry -> new PlanVersion(entry.version().term(), entry.version().sequence())))
              .map(PlanEntry::toPlan)
              .orElse(Plan.EMPTY);
      plan = newest;
    }
    return newest;
  }

  /**
   * Returns one report for each speaker, with its interfaces and checks. The allocator's copy is
   * preferred to the speaker's own, because the allocator decides by that copy.
   */
  public List<SpeakerReport> reports() {
    Map<String, SpeakerReport> reports = new TreeMap<>();
    Stream.concat(
            answering().stream()
                .flatMap(
                    view ->
                        reportsOf(view)
                            .filter(speakerReport -> speakerReport.node().equals(view.node()))),
            allocator().stream().flatMap(Speakers::reportsOf))
        .forEach(speakerReport -> reports.put(speakerReport.node(), speakerReport));
    // Add the failed health checks to the reports. Otherwise the commands drain, move and rebalance
    // would choose a node that the allocator rejects.
    failedNodes()
        .forEach(
            (node, failed) ->
                reports.computeIfPresent(
                    node,
                    (unused, report) -> report.withChecks(failed.failure(), report.checks())));
    return List.copyOf(reports.values());
  }

  /**
   * Returns the port on which the speakers exchange heartbeats and Akka messages, for use in a
   * message. If no speaker reports it, the result is the name of its setting.
   */
  public String meshPort() {
    return allReports()
        .findFirst()
        .map(report -> String.valueOf(report.memberId().port()))
        .orElse("HERALD_NETWORK_MESH_PORT");
  }

  /** Returns every speaker's copy of every report, including those of speakers that are gone. */
  public Stream<SpeakerReport> allReports() {
    return answering().stream().flatMap(Speakers::reportsOf);
  }

  private static Stream<SpeakerReport> reportsOf(SpeakerView view) {
    return view.document().speakers().stream().flatMap(entry -> entry.toReport().stream());
  }
}
