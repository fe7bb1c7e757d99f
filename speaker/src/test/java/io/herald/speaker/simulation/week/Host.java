package io.herald.speaker.simulation.week;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CheckReport.KubeProxy;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** A node with its kube-proxy, its node rules and its speaker. */
final class Host {
  /** What the other speakers know of this node's speaker. */
  enum Presence {
    UNKNOWN,
    REACHABLE,
    BRIEFLY_UNREACHABLE,
    TIMED_OUT,
    /** The speaker has left the cluster while its node keeps running. */
    DEPARTED
  }

  /** The longest time in which a speaker notices that its service proxy has stopped. */
  static final int PROXY_NOTICED = 5000;

  final String name;
  final int index;
  final String ip;
  boolean powered;
  int boots;
  boolean speakerRuns;
  boolean cordoned;
  boolean excluded;
  boolean readyUnknown;

  /** Whether other speakers have noticed that the node has stopped responding. */
  boolean silent;

  /** When the node last stopped responding. */
  long silentSince;

  /** When the other speakers last saw the node or its speaker go down or return. */
  long statusSince = Long.MIN_VALUE / 2;

  /** The speakers' reports from before the node stopped responding. */
  Map<String, SpeakerReport> reportsBeforeSilence = Map.of();

  /** Whether the node runs, but can neither send nor receive. */
  boolean cutOff;

  /** Whether the service proxy has stopped updating the node's rules. */
  boolean proxyStopped;

  long proxyStoppedAt;

  /** Whether the speaker finds the service proxy down, which follows {@link #proxyStopped}. */
  boolean proxyDown;

  /** Whether the node has lost power, and its speaker has not started since. */
  boolean failed;

  /** The rules that this node's kube-proxy has written. */
  final Map<LoadBalancer, LoadBalancer.Rules> proxy = new HashMap<>();

  /** The nodes to which the node rules pass packets. The rules outlast a speaker's update. */
  final Set<Host> passesTo = new HashSet<>();

  Plan plan = Plan.EMPTY;
  Presence presence = Presence.UNKNOWN;
  SpeakerReport report;

  private final Cluster cluster;
  private final List<Link> links;
  private final Lag proxyLag;
  private final Lag plans;
  private final Lag reports;
  private final Set<String> verified = new TreeSet<>();
  private final List<Runnable> postponed = new ArrayList<>();
  private long process;
  private boolean ciliumStarts;

  Host(Cluster cluster, int index) {
    this.cluster = cluster;
    this.index = index;
    name = "node-" + (char) ('a' + index);
    ip = "192.168.1." + (index + 1);
    MacAddress mac = MacAddress.parse("02:00:00:00:00:0" + (index + 1));
    links = List.of(new Link("eth0", 2, mac, true, true, List.of(Cidr.parse(ip + "/24"))));
    proxyLag = new Lag(cluster, cluster.proxyLag);
    plans = new Lag(cluster, cluster.gossipLag);
    reports = new Lag(cluster, cluster.gossipLag);
  }

  /** Writes the Node object. */
  void publish() {
    cluster.election.allocator().ifPresent(allocator -> allocator.nodeChanged(this));
  }

  void program(LoadBalancer service) {
    LoadBalancer.Rules rules = service.rulesOn(this);
    proxyLag.send(
        () ->
            whenConnected(
                () -> {
                  if (!proxyStopped) {
                    proxy.put(service, rules);
                  }
                }));
  }

  void receive(Plan next) {
    long receiver = process;
    plans.send(() -> whenConnected(() -> adopt(next, receiver)));
  }

  private void adopt(Plan next, long receiver) {
    if (speakerRuns && process == receiver && next.version().isAfter(plan.version())) {
      plan = next;
      cluster.lan.follow(this);
    }
  }

  // ---- faults that are only slow

  /** Runs an action now, or when the node is no longer cut off. */
  void whenConnected(Runnable action) {
    if (cutOff) {
      postponed.add(action);
    } else {
      action.run();
    }
  }

  /** Cuts the node off from the network for a time that is shorter than a takeover's wait. */
  void fallSilent(long duration) {
    cluster.note(name, "is silent for " + duration / MS + " ms");
    cutOff = true;
    stopResponding();
    cluster.after(Lan.TAKEOVER, this::noticeSilence);
    if (duration > 400 * MS) {
      cluster.after(400 * MS, () -> cluster.deployments.forEach(app -> app.mark(this)));
    }
    if (duration > 1000 * MS) {
      cluster.after(1000 * MS, () -> becomes(Presence.BRIEFLY_UNREACHABLE));
    }
    cluster.after(duration, this::reconnect);
  }

  private void reconnect() {
    cluster.note(name, "responds again");
    cutOff = false;
    silent = false;
    statusSince = cluster.now;
    List<Runnable> waiting = List.copyOf(postponed);
    postponed.clear();
    waiting.forEach(Runnable::run);
    report();
    cluster.after(
        cluster.millis(50, 500), () -> cluster.deployments.forEach(app -> app.unmark(this)));
  }

  private void stopResponding() {
    silentSince = cluster.now;
    reportsBeforeSilence = new HashMap<>();
    cluster.speakers().stream()
        .filter(host -> host.report != null)
        .forEach(host -> reportsBeforeSilence.put(host.name, host.report));
    cluster.lan.awaitTakeovers();
  }

  private void noticeSilence() {
    silent = cluster.speakers().stream().anyMatch(other -> other != this);
    statusSince = cluster.now;
    becomes(presence);
  }

  /** Stops the service proxy for a while. The rules that it has written go on working. */
  void stopProxy(long duration) {
    cluster.note(name, "stops its proxy for " + duration / MS + " ms");
    proxyStopped = true;
    proxyStoppedAt = cluster.now;
    whileUp(cluster.millis(1000, PROXY_NOTICED), this::checkProxy);
    whileUp(
        duration,
        () -> {
          cluster.note(name, "starts its proxy");
          proxyStopped = false;
          cluster.services.forEach(this::program);
          whileUp(cluster.millis(100, 2000), this::checkProxy);
        });
  }

  private void checkProxy() {
    proxyDown = proxyStopped;
    report();
  }

  void setReadyUnknown(boolean unknown) {
    cluster.note(name, unknown ? "is not Ready" : "is Ready");
    readyUnknown = unknown;
    publish();
    cluster.services.forEach(LoadBalancer::syncSlices);
  }

  // ---- power

  void boot() {
    cluster.note(name, "boots");
    powered = true;
    boots++;
    readyUnknown = false;
    silent = false;
    statusSince = cluster.now;
    proxyStopped = false;
    proxyDown = false;
    ciliumStarts = cluster.cilium;
    if (ciliumStarts) {
      whileUp(
          60_000 * MS,
          () -> {
            ciliumStarts = false;
            report();
          });
    }
    publish();
    cluster.services.forEach(this::program);
    whileUp(cluster.millis(1000, 15_000), this::startSpeaker);
    List.copyOf(cluster.deployments).forEach(deployment -> deployment.booted(this));
  }

  void powerOff() {
    cluster.note(name, "loses power");
    stopResponding();
    powered = false;
    failed = true;
    speakerRuns = false;
    plan = Plan.EMPTY;
    passesTo.clear();
    cluster.deployments.forEach(deployment -> deployment.lostPower(this));
    cluster.lan.lostPower(this);
    cluster.election.stopped(this);
    for (Host other : cluster.hosts) {
      other.passesTo.remove(this);
      if (other.verified.remove(name)) {
        other.report();
      }
    }
    whileDown(Lan.TAKEOVER, this::noticeSilence);
    whileDown(1000 * MS, () -> becomes(Presence.BRIEFLY_UNREACHABLE));
    whileDown(6000 * MS, () -> becomes(Presence.TIMED_OUT));
    whileDown(50_000 * MS, () -> setReadyUnknown(true));
  }

  /** Runs an action after {@code delay}, unless the node has lost power by then. */
  void whileUp(long delay, Runnable action) {
    later(true, delay, action);
  }

  /** Runs an action after {@code delay}, unless the node has booted by then. */
  void whileDown(long delay, Runnable action) {
    later(false, delay, action);
  }

  private void later(boolean power, long delay, Runnable action) {
    int boot = boots;
    Runnable guarded =
        () -> {
          if (powered == power && boots == boot) {
            action.run();
          }
        };
    cluster.after(delay, () -> whenConnected(guarded));
  }

  // ---- the speaker

  void startSpeaker() {
    cluster.note(name, "starts its speaker");
    speakerRuns = true;
    failed = false;
    process++;
    statusSince = cluster.now;
    verified.clear();
    report();
    for (Host other : cluster.speakers()) {

      if (other != this && cluster.keepsTcp()) {
        verify(other);
        other.verify(this);
      }
    }
    cluster.lan.follow(this);
    cluster.election.started(this);
    receive(cluster.election.published());
  }

  void stopSpeaker() {
    cluster.note(name, "stops its speaker for an update");
    speakerRuns = false;
    statusSince = cluster.now;
    reports.send(() -> becomes(Presence.DEPARTED));
    cluster.election.stopped(this);
  }

  private void verify(Host other) {
    whileUp(
        cluster.millis(500, 8000),
        () -> {
          if (speakerRuns && other.speakerRuns && verified.add(other.name)) {
            passesTo.add(other);
            report();
          }
        });
  }

  private CheckReport checks() {
    KubeProxy kubeProxy = proxyDown ? KubeProxy.DOWN : KubeProxy.HEALTHY;
    CheckReport checks =
        new CheckReport(
            CheckReport.Result.UNKNOWN,
            cluster.cilium ? KubeProxy.ABSENT : kubeProxy,
            Map.of(),
            List.of());
    CiliumAgent agent =
        proxyDown ? CiliumAgent.DOWN : ciliumStarts ? CiliumAgent.STARTING : CiliumAgent.HEALTHY;
    return cluster.cilium ? checks.withCilium(agent) : checks;
  }

  private void report() {
    if (!speakerRuns) {
      return;
    }

    RingReport ring = new RingReport("eth0", IpFamily.IPV4, List.copyOf(verified));
    NodeRulesStatus status =
        cluster.cilium
            ? new NodeRulesStatus(KubeProxy.REPLACED, cluster.program, Set.of(), Set.of(), Map.of())
            : NodeRulesStatus.STARTING;
    SpeakerReport next =
        new SpeakerReport(name, new MemberId(ip + ":7946#" + process), links, false, process)
            .withBoot(boots)
            .withChecks(Optional.empty(), checks())
            .withNodeRules(
                Optional.of(status.withRings(List.of(ring))).filter(rules -> cluster.nodeRules));
    reports.send(
        () -> {
          if (powered) {
            report = next;
            presence = cutOff ? presence : Presence.REACHABLE;
            cluster.election.allocator().ifPresent(Allocator::requestPass);
          }
        });
  }

  private void becomes(Presence next) {
    if (presence != Presence.UNKNOWN) {
      presence = next;
      cluster.election.allocator().ifPresent(Allocator::requestPass);
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
