package io.herald.speaker.simulation;

import static io.herald.speaker.simulation.VirtualTime.MS;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The faults that a {@link History} can draw. Each of them ends by itself. */
final class Faults {
  /** The kinds of fault. */
  enum Kind {
    /** A silence of 0.3 to 4 s, which proves nothing. */
    SILENCE,
    REPEATED_SILENCES,
    /** Silences of 4 s in every 4.5 s, for about a minute. */
    MOSTLY_SILENT,
    LONG_SILENCE,
    /** All nodes are silent at once, as when their switch restarts. */
    SWITCH_RESTART,
    POWER_LOSS,
    /** All nodes lose power, and boot at different times. */
    COLD_START,
    /** A node dies together with the API server, and then a node that announces is silent. */
    POWER_LOSS_WITHOUT_API,
    /** The speaker hands its addresses over, and the node reboots. */
    REBOOT,
    HANG,
    PAUSE,
    CRASH,
    /** The speaker replaces its actor system. */
    REJOIN,
    CARRIER_LOSS,
    NO_FORWARDING,
    DROPPED_PROBES,
    LOST_FRAMES,
    /** Some nodes reach only each other. */
    PARTITION
  }

  private final World world;

  /** The time by which all faults so far have ended. */
  private long endsAt;

  Faults(World world) {
    this.world = world;
  }

  long endsAt() {
    return endsAt;
  }

  /** Injects a fault, which is a brief silence more often than any other. */
  void injectAny() {
    Kind[] kinds = Kind.values();
    inject(oneIn(4) ? Kind.SILENCE : kinds[world.random.nextInt(kinds.length)], victim());
  }

  void inject(Kind kind, Machine victim) {
    if (!victim.powered) {
      return;
    }
    world.note("*", kind + " of " + victim);
    switch (kind) {
      case SILENCE -> silence(victim, millis(300, 4000));
      case REPEATED_SILENCES -> silences(victim, 3, millis(1500, 3000), millis(500, 6000));
      case MOSTLY_SILENT -> silences(victim, 12 + world.random.nextInt(4), 4000 * MS, 500 * MS);
      case LONG_SILENCE -> silence(victim, millis(4000, 25_000));
      case SWITCH_RESTART -> restartSwitch(millis(300, 10_000));
      case COLD_START -> world.machines.forEach(machine -> powerOff(machine, millis(1000, 20_000)));
      case POWER_LOSS -> powerOff(victim, millis(1000, 30_000));
      case POWER_LOSS_WITHOUT_API -> powerOffWithApi(victim);
      case REBOOT -> reboot(victim);
      case HANG -> stall(victim, millis(300, oneIn(2) ? 4000 : 20_000), victim::hang);
      case PAUSE -> stall(victim, millis(50, oneIn(2) ? 3000 : 15_000), victim::pause);
      case CRASH -> crash(victim);
      case REJOIN -> victim.rejoin();
      case CARRIER_LOSS ->
          during(
              victim, FaultPeriod.Kind.NO_CARRIER, millis(100, 12_000), on -> victim.carrier(!on));
      case NO_FORWARDING ->
          during(
              victim,
              FaultPeriod.Kind.NOT_FORWARDING,
              millis(1000, 30_000),
              on -> victim.forwarding(!on));
      case DROPPED_PROBES ->
          during(victim, FaultPeriod.Kind.DROPS_PROBES, millis(5000, 30_000), victim::dropProbes);
      case LOST_FRAMES ->
          during("frames are lost", millis(2000, 15_000), on -> world.loss = on ? 0.07 : 0);
      case PARTITION -> partition(victim, millis(300, 15_000));
    }
  }

  /** Chooses a machine with power, and more often one that announces an address. */
  private Machine victim() {
    List<Machine> choices = new ArrayList<>();
    for (Machine machine : world.machines) {
      if (machine.powered) {
        choices.add(machine);
      }
    }
    List<Machine> announcing = announcing();
    return any(
        choices.isEmpty()
            ? world.machines
            : announcing.isEmpty() || oneIn(2) ? choices : announcing);
  }

  private List<Machine> announcing() {
    return world.machines.stream()
        .filter(it -> it.running && !it.wire.announced.isEmpty())
        .toList();
  }

  private void silence(Machine victim, long duration) {
    during(victim, FaultPeriod.Kind.SILENT, duration, victim::silent);
  }

  private void silences(Machine victim, int count, long duration, long gap) {
    for (int i = 0; i < count; i++) {
      later(i * (duration + gap), () -> silence(victim, duration));
    }
    endsAt = Math.max(endsAt, world.now + count * (duration + gap));
  }

  private void restartSwitch(long duration) {
    world.machines.forEach(machine -> silence(machine, duration + millis(0, 500)));
  }

  private void powerOff(Machine victim, long duration) {
    if (victim.powered) {
      world.note(victim.name, "loses power for " + duration / MS + " ms");
      victim.powerOff();
      later(duration, () -> boot(victim));
    }
  }

  /** Boots a machine. Its kubelet needs the API server to start the speaker. */
  private void boot(Machine machine) {
    world.note(machine.name, "boots");
    machine.boot();
    machine.startSpeaker(millis(5000, 15_000), world.kubernetes.node(machine)::reachesApi);
    endsAt = Math.max(endsAt, world.now + 15_000 * MS);
  }

  private void powerOffWithApi(Machine victim) {
    long duration = millis(15_000, 30_000);
    during("the API server is down", duration, on -> world.kubernetes.api.stopped = on);
    powerOff(victim, duration);
    later(
        millis(6000, 12_000),
        () -> announcing().stream().findFirst().ifPresent(it -> silence(it, millis(300, 4000))));
  }

  private void reboot(Machine victim) {
    if (victim.awake()) {
      victim.speaker.leave();
      later(millis(1500, 4000), () -> powerOff(victim, millis(1000, 10_000)));
    }
  }

  private void stall(Machine victim, long duration, Consumer<Long> stall) {
    world.note(victim.name, "stalls for " + duration / MS + " ms");
    stall.accept(duration);
    endsAt = Math.max(endsAt, world.now + duration);
  }

  private void crash(Machine victim) {
    if (victim.running) {
      long duration = millis(500, 15_000);
      victim.kill();
      victim.startSpeaker(duration, () -> true);
      endsAt = Math.max(endsAt, world.now + duration);
    }
  }

  /** Cuts some machines off from the others. With two networks, the LAN may stay whole. */
  private void partition(Machine victim, long duration) {
    if (world.machines.stream().anyMatch(machine -> machine.has(FaultPeriod.Kind.CUT))) {
      return;
    }
    List<Machine> apart = world.machines.stream().filter(it -> it == victim || oneIn(4)).toList();
    boolean wholeLan = world.twoNetworks && oneIn(2);
    if (apart.size() < world.machines.size()) {
      during(
          apart + " are cut off" + (wholeLan ? ", but not on the LAN" : ""),
          duration,
          on -> {
            world.split(machine -> on && apart.contains(machine) ? 1 : 0);
            if (wholeLan) {
              world.mendLan();
            }
          });
    }
  }

  private void during(
      Machine victim, FaultPeriod.Kind fault, long duration, Consumer<Boolean> setting) {
    if (!victim.has(fault)) {
      during(victim + " is " + fault, duration, setting);
    }
  }

  private void during(String what, long duration, Consumer<Boolean> setting) {
    world.note("*", what + " for " + duration / MS + " ms");
    setting.accept(true);
    later(
        duration,
        () -> {
          world.note("*", "no longer: " + what);
          setting.accept(false);
        });
  }

  private void later(long delay, Runnable action) {
    endsAt = Math.max(endsAt, world.now + delay);
    world.after(delay, action);
  }

  private long millis(int min, int max) {
    return (min + world.random.nextInt(max - min + 1)) * MS;
  }

  private boolean oneIn(int cases) {
    return world.random.nextInt(cases) == 0;
  }

  private Machine any(List<Machine> choices) {
    return choices.get(world.random.nextInt(choices.size()));
  }
}
