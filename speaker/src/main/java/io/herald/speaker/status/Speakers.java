package io.herald.speaker.status;

import io.herald.kubernetes.access.Tree;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.state.AllocatorSection;
import io.herald.model.state.FailedNode;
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

/**
 * The responses of all speakers, sorted by node. An older release may omit some fields.
 *
 * @param nodeReadiness the status of each Node's Ready condition; empty if the Nodes were not read
 */
public record Speakers(List<SpeakerView> all, Map<String, String> nodeReadiness) {

  public Speakers(List<SpeakerView> all) {
    this(all, Map.of());
  }

  public Speakers {
    all =
        all.stream()
            .sorted(
                Comparator.comparing(SpeakerView::node).thenComparing(view -> view.pod().name()))
            .toList();
  }

  /** Adds what the API server knows about these Node objects. */
  public Speakers withNodes(List<Tree> nodes) {
    Map<String, String> readiness = new TreeMap<>();
    for (Tree node : nodes) {
      readiness.put(
          node.at("metadata").text("name"),
          node.at("status").objects("conditions").stream()
              .filter(condition -> condition.text("type").equals("Ready"))
              .map(condition -> condition.text("status"))
              .findFirst()
              .orElse(""));
    }
    return new Speakers(all, readiness);
  }

  /** Returns false for a deleted Node, which the speakers may still remember. */
  boolean exists(String node) {
    return nodeReadiness.isEmpty() || nodeReadiness.containsKey(node) || on(node).isPresent();
  }

  /** Returns which speakers are missing, and why. */
  public SpeakerStatuses statuses() {
    return new SpeakerStatuses(this);
  }

  /** Returns a speaker's version. One that does not answer has that of others with its image. */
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

  /** Returns the speaker that plans. If two do, the one with the later term of the Lease wins. */
  public Optional<SpeakerView> allocator() {
    return answering().stream()
        .filter(SpeakerView::plans)
        .max(Comparator.comparingLong(view -> view.document().allocator().term()));
  }

  /** Returns the settings that the allocator reports, or else another speaker. */
  public StateDocument.SpeakerInfo settings() {
    return allocator()
        .or(() -> answering().stream().findFirst())
        .map(SpeakerView::document)
        .orElse(StateDocument.EMPTY)
        .speaker();
  }

  /** Returns the allocator's section of the state, which is empty if there is no allocator. */
  public AllocatorSection allocation() {
    return allocator().map(SpeakerView::document).orElse(StateDocument.EMPTY).allocator();
  }

  /**
   * Returns a message for each dead node about what was done with its pods. A speaker can miss a
   * node's return, so its entry does not count if it or most other speakers hear the node.
   */
  public SortedMap<String, String> deadNodes() {
    SortedMap<String, String> dead = new TreeMap<>();
    for (SpeakerView view : answering()) {
      view.document().deadNodes().stream()
          .filter(entry -> !entry.node().equals(view.node()) && !view.hears(entry.node()))
          .forEach(entry -> dead.put(entry.node(), entry.message()));
    }
    dead.keySet().removeIf(node -> !exists(node) || isHeardByMost(node));
    return dead;
  }

  private boolean isHeardByMost(String node) {
    List<SpeakerView> others =
        answering().stream().filter(view -> !view.node().equals(node)).toList();
    return 2 * others.stream().filter(view -> view.hears(node)).count() > others.size();
  }

  /** Returns the nodes that any speaker reports as failing, since their own may not respond. */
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

  /** Returns the nodes that stand in for each node whose speaker is down. */
  public SortedMap<String, Set<String>> standIns() {
    SortedMap<String, Set<String>> standIns = new TreeMap<>();
    for (SpeakerView view : answering()) {
      for (String away : view.document().standsInFor()) {
        // A speaker that answers is not away. Its heartbeats do not arrive.
        if (!view.misses(away) || on(away).filter(SpeakerView::answers).isEmpty()) {
          standIns.computeIfAbsent(away, unused -> new TreeSet<>()).add(view.node());
        }
      }
    }
    return standIns;
  }

  /** Returns the allocator's reason why a Service has no address. */
  public Optional<String> unassigned(ServiceKey service) {
    return allocation().unassigned().stream()
        .filter(entry -> entry.service().equals(service.toString()))
        .map(AllocatorSection.UnassignedService::reason)
        .findFirst();
  }

  /** Returns the nodes that announce each address. */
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

  /** Returns the addresses that other hosts on the network use. */
  public Set<IpAddress> quarantined() {
    return allocation().quarantined().stream()
        .flatMap(text -> IpAddress.tryParse(text).stream())
        .collect(Collectors.toSet());
  }

  /** Returns the newest plan that any speaker follows. */
  public Plan plan() {
    return answering().stream()
        .map(view -> view.document().plan().toPlan())
        .max(Comparator.comparing(Plan::version))
        .orElse(Plan.EMPTY);
  }

  /** Returns the speakers' reports, preferring the allocator's copies. */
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
    // Otherwise drain, move and rebalance would choose a node that the allocator rejects.
    failedNodes()
        .forEach(
            (node, failed) ->
                reports.computeIfPresent(
                    node,
                    (unused, report) -> report.withChecks(failed.failure(), report.checks())));
    return List.copyOf(reports.values());
  }

  /**
   * Returns the number of the port between the speakers, or the setting's name if it is unknown.
   */
  public String meshPort() {
    return allReports()
        .findFirst()
        .map(report -> String.valueOf(report.lane().port()))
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
