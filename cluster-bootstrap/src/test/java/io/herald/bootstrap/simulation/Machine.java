package io.herald.bootstrap.simulation;

import io.herald.actors.net.Cidr;
import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.SpeakerReport;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/** A node: power, one process that may run, pause and die. */
final class Machine {
  final World world;
  final int index;
  final String name;
  final InetSocketAddress address;
  final MacAddress mac;
  boolean powered = true;

  /** Of the interface that addresses are announced on; hellos go by another. */
  boolean carrier = true;

  boolean running;
  long incarnation;
  Speaker speaker;

  /** The process's hello, which outlives an actor system. */
  SimulatedHello peers;

  /** What the process answers for, which outlives an actor system as well. */
  SimulatedWire wire;

  /** From when on its kernel forwards: kube-proxy has to write its rules after a boot. */
  private long forwardsFrom = Long.MIN_VALUE;

  private long pausedUntil = Long.MIN_VALUE;
  long memberFrom;

  /** A pause after which the process looks around before it answers. */
  private static final long STALL = 1450 * World.MS;

  /** What kube-proxy takes after a boot. */
  private static final long BOOT = 10_000 * World.MS;

  /** What a new actor system takes to join. */
  static final long JOINS = 3000 * World.MS;

  /** What it takes the actors to look at what came meanwhile. */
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

  /** Power is back; its speaker has not started yet. */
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
    peers = new SimulatedHello(this);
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

  /** The actor system is replaced: until it reads a plan, the hello says that the node leaves. */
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

  /** Whether the cluster counts its actor system in. */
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

  /** What came while it stood still; frames are answered in the meantime. */
  private void catchUp() {
    catchesUp = false;
    List<Runnable> waiting = List.copyOf(backlog);
    backlog.clear();
    waiting.forEach(Runnable::run);
  }

  boolean paused() {
    return world.now < pausedUntil;
  }

  /** Runs now, or when the process goes on. */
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

  /** Plugs the interface for announcing in or out. */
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
        name, lane(written.incarnation()), links, false, written.incarnation());
  }

  Lane lane(long process) {
    return new Lane(hostPort() + "#" + process);
  }

  String host() {
    return address.getHostString();
  }

  String hostPort() {
    return host() + ":7946";
  }

  /** Whether the LAN finds {@code address} here. */
  boolean answers(IpAddress claimed) {
    return awake() && carrier && wire.announced.containsKey(claimed);
  }

  /** Whether clients that ask everybody for {@code address} are sent here. */
  boolean greets(IpAddress address) {
    return awake() && carrier && wire.answersNewClients(address);
  }

  /** Whether another answers for {@code claimed} here, in its node's name, and rightly so. */
  boolean answersForAnother(IpAddress claimed) {
    return awake() && carrier && wire.standsInFor(claimed);
  }

  /** Whether what is sent to it arrives, with or without a speaker. */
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
