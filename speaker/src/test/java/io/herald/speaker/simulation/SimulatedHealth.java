package io.herald.speaker.simulation;

import io.herald.actors.protocol.DeadNodeCommand;
import io.herald.health.FailureDetectorCore;
import io.herald.health.NodeChecks;
import io.herald.health.NodeEvidence;
import io.herald.health.NodeFailureDetector;
import io.herald.health.deadnodes.DeadNodes;
import io.herald.health.deadnodes.DeadNodesCore;
import io.herald.health.deadnodes.KernelProber;
import io.herald.health.deadnodes.SpeakerlessProbeRound;
import io.herald.health.deadnodes.WithdrawnPods;
import io.herald.health.deadnodes.verdict.Verdicts;
import io.herald.health.liveness.NodeStates;
import io.herald.model.net.IpAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Plan;
import io.herald.model.report.SpeakerReport;
import io.herald.speaker.adapters.OwnReport;
import io.herald.speaker.adapters.OwnReportCore;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The real cores of one speaker that judge the nodes' health: the failure detector, the forwarding
 * check, the vote and the speaker's own report. They are connected as the guardian connects them.
 */
final class SimulatedHealth implements DeadNodesCore.Peers {
  final FailureDetectorCore detector;
  final SimulatedInbox<OwnReport.Command> toReport;

  private final Speaker speaker;
  private final Machine machine;
  private final World world;
  private final OwnReportCore report;
  private final DeadNodesCore vote;
  private final SimulatedChecks checks;
  private final SimulatedInbox<NodeFailureDetector.Command> toDetector;
  private final SimulatedInbox<DeadNodeCommand> toVote;
  private NodeView published = NodeView.EMPTY;
  private Set<String> declaredDead = Set.of();

  SimulatedHealth(Speaker speaker) {
    this.speaker = speaker;
    machine = speaker.machine;
    world = machine.world;
    toDetector = new SimulatedInbox<>(speaker, this::runDetector);
    toVote = new SimulatedInbox<>(speaker, this::runVote);
    toReport = new SimulatedInbox<>(speaker, this::runReport);
    var probes = new SimulatedProbes(speaker);
    var timing = world.settings.liveness().takeover();
    var states = new NodeStates(machine.name, world.standIns, timing, () -> world.now);
    detector =
        new FailureDetectorCore(toDetector, states, machine.peers, probes, probes, this::publish);
    vote = newVote(probes);
    report = newReport();
    checks = new SimulatedChecks(speaker, this, probes);
  }

  private DeadNodesCore newVote(SimulatedProbes probes) {
    var setup =
        new DeadNodes.Setup(
            machine.name,
            Verdicts.Role.INITIATOR,
            machine.cluster,
            new WithdrawnPods(() -> world.now),
            this::onDeclaredDead,
            this::record);
    var prober =
        new KernelProber(
            machine.address,
            probes,
            probes,
            probes::probeKubelet,
            () -> machine.cluster.speakers().values());
    return new DeadNodesCore(
        toVote,
        setup,
        this,
        prober,
        new SpeakerlessProbeRound(probes::startProbe),
        Optional.of(world.kubernetes.podWithdrawal(speaker))
            .filter(api -> world.settings.kubernetes().withdrawDeadEndpoints()));
  }

  private OwnReportCore newReport() {
    var self =
        new OwnReportCore.Identity(
            machine.name,
            speaker.memberId,
            IpAddress.parse(machine.host()),
            machine.incarnation,
            1000L * (machine.index + 1) + machine.boots);
    return new OwnReportCore(
        toReport,
        self,
        world.settings.liveness(),
        () -> machine.nodeRules.get(),
        machine.cluster,
        next -> speaker.replica.write(Replica.reportOf(machine), next));
  }

  void start() {
    toDetector.post(new NodeFailureDetector.Listen(speaker::onHealth));
    var members = new NodeFailureDetector.MembersChanged();
    speaker.membership.onChange(() -> toDetector.post(members));
    toDetector.startPeriodicTimer(members, Duration.ofSeconds(1), Duration.ofSeconds(1));
    speaker.replica.follow(
        Replica.NODE_LIST, list -> toVote.post(new DeadNodesCore.NodesListed(list)));
  }

  private void runDetector(NodeFailureDetector.Command message) {
    detector.handle(message);
  }

  private void runVote(DeadNodeCommand message) {
    vote.handle(message);
  }

  private void runReport(OwnReport.Command message) {
    report.handle(message);
  }

  void record(NodeEvidence evidence) {
    toDetector.post(new NodeFailureDetector.Evidence(evidence));
  }

  void onPlan(Plan plan) {
    toDetector.post(new NodeFailureDetector.PlanChanged(plan));
    checks.inbox.post(new NodeChecks.PlanChanged(plan));
  }

  void onReports(Map<String, SpeakerReport> reports) {
    toDetector.post(new NodeFailureDetector.ReportsChanged(reports));
    checks.inbox.post(new NodeChecks.ReportsChanged(reports));
  }

  private void publish(NodeView view) {
    if (!view.equals(published)) {
      published = view;
      toVote.post(new DeadNodesCore.ViewPublished(view));
      checks.inbox.post(new NodeChecks.NodesChanged(view));
    }
  }

  private void onDeclaredDead(Set<String> nodes) {
    if (!nodes.equals(declaredDead)) {
      world.note(machine.name, "holds to be dead: " + new TreeSet<>(nodes));
    }
    declaredDead = nodes;
    world.publish(observer -> observer.declaredDeadChanged(speaker, nodes));
  }

  // ---- the other voters

  @Override
  public Set<String> hosts() {
    return speaker.membership.reachable().stream().map(Machine::host).collect(Collectors.toSet());
  }

  @Override
  public void tell(Set<String> hosts, DeadNodeCommand message) {
    for (Machine peer : speaker.membership.reachable()) {
      if (hosts.contains(peer.host())) {
        send(peer, message);
      }
    }
  }

  @Override
  public void tellAll(DeadNodeCommand message) {
    speaker.membership.reachable().forEach(peer -> send(peer, message));
  }

  @Override
  public void askToExamine(Set<String> hosts, String node, boolean kubelet) {
    for (Machine peer : speaker.membership.reachable()) {
      if (hosts.contains(peer.host())) {
        var replyTo =
            new Mailbox<DeadNodeCommand>(
                machine.host(), reply -> world.tell(peer, machine, receiver -> toVote.post(reply)));
        send(peer, new DeadNodeCommand.Examine(node, kubelet, replyTo));
      }
    }
  }

  private void send(Machine peer, DeadNodeCommand message) {
    world.tell(machine, peer, receiver -> receiver.health.runVote(message));
  }
}
