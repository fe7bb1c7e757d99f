package io.herald.speaker.simulation.week;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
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
  private long process;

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
    proxyLag.send(() -> proxy.put(service, rules));
  }

  void receive(Plan next) {
    long receiver = process;
    plans.send(
        () -> {
          if (speakerRuns && process == receiver && next.version().isAfter(plan.version())) {
            plan = next;
            cluster.lan.follow(this);
          }
        });
  }

  // ---- power

  void boot() {
    cluster.note(name, "boots");
    powered = true;
    boots++;
    readyUnknown = false;
    silent = false;
    publish();
    cluster.services.forEach(this::program);
    whileUp(cluster.millis(1000, 15_000), this::startSpeaker);
    List.copyOf(cluster.deployments).forEach(deployment -> deployment.booted(this));
  }

  void powerOff() {
    cluster.note(name, "loses power");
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
      if (other.verified.remove(name) && other.speakerRuns) {
        other.report();
      }
    }
    whileDown(
        Lan.TAKEOVER,
        () -> {
          silent = !cluster.speakers().isEmpty();
          becomes(presence);
        });
    whileDown(1000 * MS, () -> becomes(Presence.BRIEFLY_UNREACHABLE));
    whileDown(6000 * MS, () -> becomes(Presence.TIMED_OUT));
    whileDown(
        50_000 * MS,
        () -> {
          readyUnknown = true;
          publish();
        });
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
    cluster.after(
        delay,
        () -> {
          if (powered == power && boots == boot) {
            action.run();
          }
        });
  }

  // ---- the speaker

  void startSpeaker() {
    cluster.note(name, "starts its speaker");
    speakerRuns = true;
    failed = false;
    process++;
    verified.clear();
    report();
    for (Host other : cluster.speakers()) {

      if (other != this && cluster.nodeRules) {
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

  private void report() {
    RingReport ring = new RingReport("eth0", IpFamily.IPV4, List.copyOf(verified));
    SpeakerReport next =
        new SpeakerReport(name, new MemberId(ip + ":7946#" + process), links, false, process)
            .withNodeRules(
                Optional.of(NodeRulesStatus.STARTING.withRings(List.of(ring)))
                    .filter(rules -> cluster.nodeRules));
    reports.send(
        () -> {
          if (powered) {
            report = next;
            presence = Presence.REACHABLE;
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
