package io.herald.speaker.simulation;

import static io.herald.speaker.simulation.VirtualTime.MS;

import io.herald.model.net.IpAddress;
import io.herald.speaker.simulation.kubernetes.ClusterNode;
import io.herald.speaker.simulation.kubernetes.Kubernetes;
import io.herald.speaker.simulation.traffic.Clients;
import io.herald.speaker.simulation.traffic.Traffic;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * One random history: a cluster with clients, a few faults and ordinary changes, and the recovery.
 * The seed determines all of it.
 */
public final class History {
  private static final long FORMING = 10_000 * MS;

  /** The time after the last fault in which the clients stay, to notice late harm. */
  private static final long RECOVERY = 15_000 * MS;

  /** The longest time that the speakers may then need to agree on one owner for each address. */
  private static final long CONVERGENCE = 60_000 * MS;

  /** What happens in a history. */
  private enum Mix {
    FAULTS,
    CHANGES,
    BOTH
  }

  public final World world;

  private final long seed;
  private final Mix mix;
  private final Kubernetes kubernetes;
  private final Faults faults;

  public History(long seed) {
    this.seed = seed;
    // Consecutive seeds give java.util.Random almost the same first numbers.
    SplittableRandom layout = new SplittableRandom(seed);
    int nodes = List.of(2, 2, 3, 3, 3, 3, 4, 4, 5, 6, 7).get(layout.nextInt(11));
    var settings = layout.nextBoolean() ? World.WITH_NODE_RULES : World.DEFAULTS;
    world = new World(layout.nextLong(), nodes, 0, settings, layout.nextInt(5) == 0, Bug.NONE);
    mix = Mix.values()[layout.nextInt(Mix.values().length)];
    kubernetes = world.kubernetes;
    kubernetes.api.host =
        layout.nextInt(3) == 0 ? null : kubernetes.nodes.get(layout.nextInt(nodes));
    ClusterNode last = kubernetes.nodes.get(nodes - 1);
    if (nodes > 2 && mix != Mix.FAULTS && kubernetes.api.host != last && layout.nextInt(4) == 0) {
      // A step may add this node later.
      last.registered = false;
      last.machine.powerOff();
    }
    faults = new Faults(world);
  }

  /**
   * Runs the history, and returns its clients.
   *
   * @throws AssertionError with the seed and the last events, if a rule is violated
   */
  public Clients run() {
    return run(Traffic::startClients);
  }

  /** Runs the history with other clients. */
  public Clients run(Function<Traffic, Clients> start) {
    try {
      return live(start);
    } catch (RuntimeException e) {
      String what = e instanceof Violation ? e.getMessage() : e.toString();
      throw new AssertionError(
          "%s, at %.3f s: %s%n%s".formatted(this, world.now / 1e9, what, world.timeline), e);
    }
  }

  private Clients live(Function<Traffic, Clients> start) {
    kubernetes.drawLags();
    kubernetes.changes.populate();
    TwoAnswerers twoAnswerers = new TwoAnswerers(world);
    world.every(
        100 * MS,
        () -> {
          world.epochs.look();
          addresses().forEach(twoAnswerers::look);
        });
    world.run(FORMING);
    Clients clients = start.apply(world.traffic);
    world.run(2000 * MS);
    for (int steps = 2 + world.random.nextInt(mix == Mix.FAULTS ? 3 : 6); steps > 0; steps--) {
      step();
      world.run(world.random.nextInt(List.of(300, 4000, 15_000).get(world.random.nextInt(3))) * MS);
    }
    // Sometimes the history lasts long enough for Herald's slowest reactions, which take a minute.
    world.run(mix != Mix.FAULTS && world.random.nextInt(6) == 0 ? 75_000 * MS : 1000 * MS);
    while (world.now < faults.endsAt()) {
      world.run(faults.endsAt() - world.now);
    }
    world.note("*", "all is repaired");
    kubernetes.changes.endAll();
    world.run(RECOVERY);
    converge();
    clients.finish();
    return clients;
  }

  private void step() {
    if (mix == Mix.FAULTS || (mix == Mix.BOTH && world.random.nextBoolean())) {
      faults.injectAny();
    } else {
      kubernetes.changes.takeAny();
    }
  }

  private List<IpAddress> addresses() {
    return kubernetes.services.stream().map(it -> it.address).filter(Objects::nonNull).toList();
  }

  private void converge() {
    for (long deadline = world.now + CONVERGENCE; ; world.run(1000 * MS)) {
      try {
        kubernetes.checkAllocated();
        addresses().forEach(address -> Checks.followsThePlan(world, address));
        return;
      } catch (Violation violation) {
        if (world.now >= deadline) {
          throw violation;
        }
      }
    }
  }

  @Override
  public String toString() {
    return "seed %d, %d nodes, node rules %s, %s, %s"
        .formatted(
            seed,
            world.machines.size(),
            world.nodeRules ? "on" : "off",
            world.twoNetworks ? "two networks" : "one network",
            kubernetes);
  }
}
