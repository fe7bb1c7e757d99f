package io.herald.speaker.simulation;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** A node that can be powered on and off, with one process that can run, pause and die. */
final class Machine {
  final World world;
  final int index;
  final String name;
  final InetSocketAddress address;
  final MacAddress mac;
  boolean powered = true;

  /**
   * The carrier of the interface that addresses are announced on. Heartbeats use another interface.
   */
  boolean carrier = true;

  boolean running;
  long incarnation;
  Speaker speaker;

  /** The process's heartbeat service, which outlives an actor system. */
  SimulatedHeartbeat peers;

  /** The process's wire, which also outlives an actor system. */
  SimulatedWire wire;

  /**
   * The time from which the kernel forwards traffic. After a boot, kube-proxy first has to write
   * its rules.
   */
  private long forwardsFrom = Long.MIN_VALUE;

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

  private boolean catchesUp;
  private final List<Runnable> backlog = new ArrayList<>();

  Machine(World world, int index, InetSocketAddress address) {
    this.world = world;
    this.index = index;
    this.name = "node" + (index + 1);
    this.address = address;
    mac = MacAddress.parse("02:00:00:00:00:0" + (index + 1));
  }

  /** Restores power. The node's speaker has not started yet. */
  void boot() {
    if (!powered) {
      powered = true;
      forwardsFrom = world.now + BOOT;
    }
  }

  void start() {
    if (running) {
      return;
    }
    Speaker earlier = powered ? speaker : null;
    boot();
    carrier = true;
    running = true;
    pausedUntil = Long.MIN_VALUE;
    catchesUp = false;
    backlog.clear();
    incarnation = world.random.nextLong(1, Long.MAX_VALUE);
    wire = new SimulatedWire(this);
    peers = new SimulatedHeartbeat(this);
    join();
    if (earlier != null) {
      speaker.restore(earlier);
    }
    speaker.start();
    peers.start();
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
      join();
      if (world.bug == Bug.RESTART_CLEARS_THE_WIRE) {
        wire.announced.clear();
      } else {
        speaker.resume(earlier);
      }
      speaker.start();
      peers.leaving(true);
    }
  }

  boolean isMember() {
    return running && world.now >= memberFrom;
  }

  void kill() {
    running = false;
    backlog.clear();
  }

  void powerOff() {
    kill();
    powered = false;
  }

  void pause(long nanos) {
    pausedUntil = world.now + nanos;
    long process = incarnation;
    world.at(
        pausedUntil,
        () -> {
          if (running && incarnation == process && !paused()) {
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

  /** Runs an action now, or when the process resumes. */
  void whenAwake(Runnable action) {
    if (paused() || catchesUp) {
      backlog.add(action);
    } else {
      action.run();
    }
  }

  /** Runs after {@code delay} unless the process is gone by then. */
  void later(long delay, Runnable action) {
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
  void carrier(boolean on) {
    carrier = on;
    whenAwake(
        () -> {
          if (running) {
            speaker.linksChanged();
          }
        });
  }

  List<Link> links(boolean on) {
    return List.of(new Link("eth0", 2, mac, on, true, List.of(Cidr.parse("192.168.1.0/24"))));
  }

  SpeakerReport report(Speaker.Report written) {
    List<Link> links = links(written.carrier() || world.bug == Bug.CARRIER_IS_NOT_REPORTED);
    return new SpeakerReport(
        name, memberId(written.incarnation()), links, false, written.incarnation());
  }

  MemberId memberId(long process) {
    return new MemberId(hostPort() + "#" + process);
  }

  String host() {
    return address.getHostString();
  }

  String hostPort() {
    return host() + ":7946";
  }

  /** Returns whether this node answers for {@code address} on the LAN. */
  boolean answers(IpAddress claimed) {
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
    return powered && carrier && world.now >= forwardsFrom;
  }

  boolean awake() {
    return running && !paused();
  }

  @Override
  public String toString() {
    return name;
  }
}
