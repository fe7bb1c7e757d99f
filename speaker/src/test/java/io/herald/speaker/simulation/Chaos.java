package io.herald.speaker.simulation;

import io.herald.speaker.simulation.kubernetes.Kubernetes;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;

/** Injects and repairs faults in an order that the seed determines. */
final class Chaos {
  /** A period without faults that is long enough for every recovery to finish. */
  private static final long QUIET = 20_000 * World.MS;

  /** Longer than any address may be unanswered. */
  private static final long LASTING = Disturbance.SEVERAL.dark(World.DEFAULTS) + 2_000 * World.MS;

  private static final List<Disturbance> KINDS =
      List.copyOf(EnumSet.complementOf(EnumSet.of(Disturbance.SEVERAL)));

  private final World world;
  private final Checks checks;
  private final Random random;
  private boolean faults;

  /** The probability that an operator moves an address in each round. */
  private double moves;

  Chaos(World world, Checks checks) {
    this.world = world;
    this.checks = checks;
    this.random = world.random;
  }

  /** Runs a cluster that forms, suffers {@code disturbances}, and is repaired in the end. */
  void run(int disturbances) {
    moveAddresses();
    settle();
    for (int i = 0; i < disturbances; i++) {
      boolean alone = random.nextInt(4) == 0;
      if (alone) {
        settle();
      }
      disturb(alone);
      // Occasionally no further fault follows, so that an address that stays unanswered is
      // detected.
      boolean lasting = random.nextInt(8) == 0;
      long pause = 1 + random.nextInt(random.nextBoolean() ? 300 : 4000);
      world.run(lasting ? LASTING : pause * World.MS);
    }
    settle();
  }

  private void moveAddresses() {
    world.after(200 * World.MS, this::moveAddresses);
    Kubernetes kubernetes = world.kubernetes;
    for (LoadBalancer service : kubernetes.services) {
      if (random.nextDouble() < moves && kubernetes.api.isUp()) {
        kubernetes.changes.prefer(service, kubernetes.node(any()));
      }
    }
  }

  /** Repairs everything, and waits until the cluster is stable. */
  private void settle() {
    repair();
    world.run(QUIET);
    checks.converged();
  }

  private void disturb(boolean alone) {
    Machine victim = any();
    Disturbance kind = KINDS.get(random.nextInt(KINDS.size()));
    checks.disturbed(alone ? kind : Disturbance.SEVERAL);
    moves = alone ? 0 : 0.0025;
    faults = true;
    switch (kind) {
      case KILLED -> happens(victim, "is killed", victim::kill);
      case RESTARTED -> happens(victim, "restarts", () -> restart(victim));
      case POWER_OFF -> happens(victim, "loses power", victim::powerOff);
      case LINK -> link(victim);
      case ONE_WAY -> cutOneWay(victim, any());
      case PARTITION -> split();
      case MESH -> splitMesh();
      case PAUSED -> pause(victim);
      case CARRIER -> carrier(victim);
      case LEAVES -> leave(victim);
      case MOVES -> happens(null, "addresses move", () -> moves = 0.1);
      case REJOINS -> happens(victim, "replaces its actor system", victim::rejoin);
      case LOSS -> lose(random.nextInt(3) * 0.07);
      case API ->
          happens(
              null,
              "the API server is " + (world.kubernetes.api.stopped ? "up" : "down"),
              this::api);
      case SEVERAL -> throw new IllegalStateException("one at a time");
    }
  }

  private void pause(Machine victim) {
    int millis = 50 + random.nextInt(random.nextBoolean() ? 400 : 3000);
    happens(victim, "pauses for " + millis + " ms", () -> victim.pause(millis * World.MS));
  }

  /** Cuts or restores every link to and from a machine. */
  private void link(Machine victim) {
    boolean cut = !world.cut[victim.index][(victim.index + 1) % world.machines.size()];
    happens(victim, cut ? "loses its link" : "has its link back", () -> isolate(victim, cut));
  }

  private void carrier(Machine victim) {
    boolean on = !victim.carrier;
    String what = on ? "has its carrier back" : "loses its carrier";
    happens(victim, what, () -> victim.carrier(on));
  }

  private void lose(double share) {
    happens(null, "hellos lost: " + share, () -> world.loss = share);
  }

  private void restart(Machine victim) {
    victim.kill();
    victim.start();
  }

  private void leave(Machine victim) {
    if (victim.awake()) {
      happens(victim, "leaves", victim.speaker::leave);
      long process = victim.incarnation;
      world.after(
          1500 * World.MS,
          () -> {
            if (victim.running && victim.incarnation == process) {
              happens(victim, "stops", victim::kill);
              world.after(800 * World.MS, () -> startAgain(victim));
            }
          });
    }
  }

  private void startAgain(Machine victim) {
    if (victim.powered && !victim.running) {
      happens(victim, "starts", victim::start);
    }
  }

  private void api() {
    world.kubernetes.api.stopped ^= true;
  }

  private void cutOneWay(Machine from, Machine to) {
    if (from != to) {
      happens(from, "is not heard by " + to, () -> world.setCut(from.index, to.index, true));
    }
  }

  private void split() {
    int side = random.nextInt(1 << world.machines.size());
    happens(null, "partition " + Integer.toBinaryString(side), () -> {});
    for (Machine one : world.machines) {
      for (Machine other : world.machines) {
        boolean apart = (side >> one.index & 1) != (side >> other.index & 1);
        world.setCut(one.index, other.index, apart);
      }
    }
  }

  /** Partitions the heartbeats and the cluster, while the LAN stays intact. */
  void splitMesh() {
    split();
    happens(null, "the LAN is whole", world::mendLan);
  }

  /** Cuts or restores every link to and from one machine. */
  private void isolate(Machine victim, boolean cut) {
    for (Machine other : world.machines) {
      if (other != victim) {
        world.setCut(victim.index, other.index, cut);
        world.setCut(other.index, victim.index, cut);
      }
    }
  }

  private void repair() {
    if (faults) {
      happens(null, "all is repaired", () -> {});
      checks.disturbed(Disturbance.SEVERAL);
      world.loss = 0;
      moves = 0;
      world.kubernetes.api.stopped = false;
      for (Machine machine : world.machines) {
        isolate(machine, false);
        machine.start();
        machine.carrier(true);
      }
      faults = false;
    }
  }

  private void happens(Machine who, String what, Runnable action) {
    world.note("*", (who == null ? "" : who + " ") + what);
    action.run();
  }

  private Machine any() {
    List<Machine> machines = world.machines;
    return machines.get(random.nextInt(machines.size()));
  }
}
