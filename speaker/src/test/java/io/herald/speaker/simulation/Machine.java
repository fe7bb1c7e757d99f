package io.herald.speaker.simulation;

import io.herald.actors.replication.ClusterState;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.NodeRulesStatus;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A node that can be powered on and off, with one process that can run, pause and die. */
public final class Machine {
  public final World world;
  public final int index;
  public final String name;
  public final InetSocketAddress address;
  public final MacAddress mac;
  public final IpAddress lanAddress;
  public boolean powered = true;

  /** The carrier of the interface that addresses are announced on. */
  public boolean carrier = true;

  public boolean running;
  public long incarnation;
  public Speaker speaker;

  /** The process's copy of the plan, the reports and its view of the nodes. */
  ClusterState cluster = new ClusterState();

  /** The process's heartbeat service, which outlives an actor system. */
  SimulatedHeartbeat peers;

  /** The process's wire, which also outlives an actor system. */
  SimulatedWire wire;

  /**
   * The time from which the kernel forwards traffic. After a boot, kube-proxy first has to write
   * its rules.
   */
  private long forwardsFrom = Long.MIN_VALUE;

  /** The status of the process's node rules, for its report. See {@link Speaker#refreshReport}. */
  public Supplier<Optional<NodeRulesStatus>> nodeRules = Optional::empty;

  private long pausedUntil = Long.MIN_VALUE;
  long memberFrom;

  /**
   * After a pause of this length, the process checks for other answerers before it answers again.
   */
  private static final long STALL = 1450 * World.MS;

  /** The time that kube-proxy needs after a boot. */
  private static final long BOOT = 10_000 * World.MS;

  /** The time that a new actor system needs to join. */
  static final long JOINS = 3000 * World.MS;

  /** The time that the actors need to process the messages that arrived during a pause. */
  private static final long CATCHING_UP = 20 * World.MS;

  /** The side of a partition that the machine is on. See {@link World#split}. */
  int side;

  /** The number of boots since the first one. */
  public int boots;

  private final List<FaultPeriod> outages = new ArrayList<>();
  private final Set<FaultPeriod.Kind> faults = EnumSet.noneOf(FaultPeriod.Kind.class);

  /** The boot in which a process last wrote its state folder, which is in memory. */
  private int storedInBoot;

  private Plan stored = Plan.EMPTY;

  private boolean catchesUp;
  private final List<Runnable> backlog = new ArrayList<>();

  Machine(World world, int index) {
    this.world = world;
    this.index = index;
    this.name = "node" + (index + 1);
    lanAddress = IpAddress.parse("192.168.1." + (11 + index));
    String host = world.twoNetworks ? "10.0.0." + (index + 1) : lanAddress.toString();
    address = new InetSocketAddress(host, 7946);
    mac = MacAddress.parse("02:00:00:00:00:%02x".formatted(index + 1));
  }

  /** Restores power. The node's speaker has not started yet. */
  public void boot() {
    if (!powered) {
      powered = true;
      forwardsFrom = world.now + BOOT;
      boots++;
      record(FaultPeriod.Kind.OFF, false);
      world.publish(observer -> observer.booted(this));
    }
  }

  public void start() {
    if (running) {
      return;
    }
    Speaker earlier = storedInBoot == boots && powered ? speaker : null;
    // A process that has ended before it read a plan leaves the stored one as it was.
    boolean hadPlan = !cluster.plan().version().equals(PlanVersion.NONE);
    stored = earlier == null ? Plan.EMPTY : hadPlan ? cluster.plan() : stored;
    cluster = new ClusterState();
    boot();
    running = true;
    storedInBoot = boots;
    record(FaultPeriod.Kind.NO_SPEAKER, false);
    pausedUntil = Long.MIN_VALUE;
    catchesUp = false;
    backlog.clear();
    incarnation = world.random.nextLong(1, Long.MAX_VALUE);
    wire = new SimulatedWire(this);
    peers = new SimulatedHeartbeat(this);
    join();
    world.publish(observer -> observer.processStarted(this));
    if (earlier != null) {
      speaker.restore(earlier, stored);
    }
    speaker.start();
    peers.scheduleWake();
  }

  /** Starts the speaker after {@code delay}, as soon as the kubelet runs and {@code possible}. */
  void startSpeaker(long delay, BooleanSupplier possible) {
    inKernel(
        delay,
        () -> {
          if (runsProcesses() && possible.getAsBoolean()) {
            world.note(name, "starts its speaker");
            start();
          } else {
            startSpeaker(1000 * World.MS, possible);
          }
        });
  }

  private void join() {
    memberFrom = world.now + JOINS;
    speaker = new Speaker(this);
  }

  /**
   * Replaces the actor system. Until the new one reads a plan, the heartbeats report that the node
   * is leaving.
   */
  void rejoin() {
    if (awake() && !speaker.leaving) {
      Speaker earlier = speaker;
      earlier.elector.stop();
      join();
      if (world.bug == Bug.RESTART_CLEARS_THE_WIRE) {
        wire.announced.clear();
        cluster = new ClusterState();
      }
      speaker.replica.merge(earlier.replica.registers());
      speaker.start();
      peers.leaving(true);
    }
  }

  public boolean isMember() {
    return running && world.now >= memberFrom;
  }

  public void kill() {
    boolean ran = running;
    running = false;
    backlog.clear();
    record(FaultPeriod.Kind.NO_SPEAKER, true);
    if (ran) {
      world.publish(observer -> observer.processStopped(this));
    }
  }

  public void powerOff() {
    kill();
    if (powered) {
      powered = false;
      record(FaultPeriod.Kind.OFF, true);
      record(FaultPeriod.Kind.HUNG, false);
      record(FaultPeriod.Kind.NOT_FORWARDING, false);
      world.publish(observer -> observer.poweredOff(this));
    }
  }

  /** Makes the network drop all frames from and to this machine, or pass them again. */
  public void silent(boolean on) {
    record(FaultPeriod.Kind.SILENT, on);
  }

  /** Stops all processes for a while. The kernel keeps running. */
  public void hang(long nanos) {
    if (powered && !has(FaultPeriod.Kind.HUNG)) {
      record(FaultPeriod.Kind.HUNG, true);
      inKernel(nanos, () -> record(FaultPeriod.Kind.HUNG, false));
      pause(nanos);
    }
  }

  /** Turns the kernel's forwarding on or off. A boot turns it on. */
  public void forwarding(boolean on) {
    record(FaultPeriod.Kind.NOT_FORWARDING, !on);
  }

  public void dropProbes(boolean on) {
    record(FaultPeriod.Kind.DROPS_PROBES, on);
  }

  public boolean has(FaultPeriod.Kind fault) {
    return faults.contains(fault);
  }

  /** Returns whether the machine can exchange frames with other machines. */
  public boolean isOnline() {
    return powered && !has(FaultPeriod.Kind.SILENT) && (carrier || world.twoNetworks);
  }

  /** Returns whether the kubelet, kube-proxy and the pods get to run. */
  public boolean runsProcesses() {
    return powered && !has(FaultPeriod.Kind.HUNG);
  }

  /** Returns all faults that this machine has had, ordered by their start. */
  public List<FaultPeriod> outages() {
    return Collections.unmodifiableList(outages);
  }

  void record(FaultPeriod.Kind kind, boolean begins) {
    if (begins ? faults.add(kind) : faults.remove(kind)) {
      if (begins) {
        outages.add(new FaultPeriod(kind, world.now, FaultPeriod.LASTING));
      } else {
        outages.replaceAll(
            old ->
                old.kind() == kind && old.lasts()
                    ? new FaultPeriod(kind, old.from(), world.now)
                    : old);
      }
      world.publish(observer -> observer.faultChanged(this, kind));
    }
  }

  /** Runs an action after {@code delay}, unless the machine has lost power by then. */
  public void inKernel(long delay, Runnable action) {
    int boot = boots;
    world.after(
        delay,
        () -> {
          if (powered && boots == boot) {
            action.run();
          }
        });
  }

  public void pause(long nanos) {
    pausedUntil = Math.max(pausedUntil, world.now + nanos);
    record(FaultPeriod.Kind.NO_SPEAKER, true);
    long process = incarnation;
    world.at(
        pausedUntil,
        () -> {
          if (running && incarnation == process && !paused()) {
            record(FaultPeriod.Kind.NO_SPEAKER, false);
            if (nanos > STALL) {
              speaker.silence();
            }
            catchesUp = true;
            world.after(
                world.random.nextInt((int) CATCHING_UP),
                () -> {
                  if (running && incarnation == process && !paused()) {
                    catchUp();
                  }
                });
          }
        });
  }

  /** Processes what arrived during the pause. Frames are answered in the meantime. */
  private void catchUp() {
    catchesUp = false;
    List<Runnable> waiting = List.copyOf(backlog);
    backlog.clear();
    waiting.forEach(Runnable::run);
  }

  boolean paused() {
    return world.now < pausedUntil;
  }

  boolean isStalled() {
    return paused() || catchesUp;
  }

  /** Runs an action now, or when the process resumes. */
  public void whenAwake(Runnable action) {
    if (isStalled()) {
      backlog.add(action);
    } else {
      action.run();
    }
  }

  /** Runs after {@code delay} unless the process is gone by then. */
  public void later(long delay, Runnable action) {
    long process = incarnation;
    world.after(
        delay,
        () -> {
          if (running && incarnation == process) {
            whenAwake(action);
          }
        });
  }

  /** Connects or disconnects the interface that addresses are announced on. */
  public void carrier(boolean on) {
    if (carrier == on) {
      return;
    }
    carrier = on;
    record(FaultPeriod.Kind.NO_CARRIER, !on);
    whenAwake(
        () -> {
          if (running) {
            speaker.linksChanged();
            wire.announced.keySet().forEach(wire::reannounce);
          }
        });
  }

  public List<Link> links(boolean on) {
    return List.of(new Link("eth0", 2, mac, on, true, List.of(new Cidr(lanAddress, 24))));
  }

  public String host() {
    return address.getHostString();
  }

  String hostPort() {
    return host() + ":7946";
  }

  /** Returns whether this node answers for {@code address} on the LAN. */
  public boolean answers(IpAddress claimed) {
    return awake() && carrier && wire.announced.containsKey(claimed);
  }

  /**
   * Returns whether clients that broadcast a request for {@code address} are directed to this node.
   */
  boolean greets(IpAddress address) {
    return awake() && carrier && wire.answersNewClients(address);
  }

  /** Returns whether another node correctly answers for {@code claimed} on behalf of this node. */
  boolean answersForAnother(IpAddress claimed) {
    return awake() && carrier && wire.standsInFor(claimed);
  }

  /** Returns whether traffic that is sent to this node is delivered, with or without a speaker. */
  boolean forwards() {
    return isOnline() && carrier && hasBooted();
  }

  Duration uptime() {
    return boots == 0 ? Duration.ofDays(1) : Duration.ofNanos(world.now - forwardsFrom + BOOT);
  }

  boolean hasBooted() {
    return powered && world.now >= forwardsFrom;
  }

  public boolean awake() {
    return running && !paused();
  }

  @Override
  public String toString() {
    return name;
  }
}
