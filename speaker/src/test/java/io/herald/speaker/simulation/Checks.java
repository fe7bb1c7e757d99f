package io.herald.speaker.simulation;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The invariants, which are checked every few milliseconds. */
final class Checks {
  static final long EVERY = 20 * World.MS;

  private static final long NOT = -1;

  private final World world;

  /** Whether a machine answers in the current sample, by address and machine. */
  private final boolean[][] answers;

  /** The start times, by address and machine. */
  private final long[][] darkSince;

  final TwoAnswerers twoAnswerers;
  private long disturbedAt;
  private Disturbance latest = Disturbance.SEVERAL;

  /** The longest unanswered time, by disturbance. */
  final long[] worstDark = new long[Disturbance.values().length];

  Checks(World world) {
    this.world = world;
    int addresses = world.addresses.size();
    int machines = world.machines.size();
    answers = new boolean[addresses][machines];
    darkSince = new long[addresses][machines];
    twoAnswerers = new TwoAnswerers(world);
    for (int address = 0; address < addresses; address++) {
      Arrays.fill(darkSince[address], NOT);
    }
    world.after(EVERY, this::look);
  }

  void disturbed(Disturbance kind) {
    disturbedAt = world.now;
    latest = kind;
  }

  private void look() {
    world.after(EVERY, this::look);
    world.epochs.look();
    world.addresses.forEach(twoAnswerers::look);
    for (int address = 0; address < answers.length; address++) {
      for (Machine machine : world.machines) {
        answers[address][machine.index] = machine.answers(world.addresses.get(address));
      }
    }
    for (Machine machine : world.machines) {
      for (int address = 0; address < answers.length; address++) {
        lookForDarkness(address, machine);
      }
    }
  }

  /** Checks whether the address has been unanswered for too long. */
  private void lookForDarkness(int number, Machine machine) {
    IpAddress address = world.addresses.get(number);
    boolean dark =
        machine.awake()
            && !hearsAnswerer(machine, number)
            && mayAnswer(machine, address)
            && !anyAnswers(heardBy(machine), number);
    long lasted = lasted(darkSince[number], machine.index, dark);
    long quiet = Math.min(lasted, world.now - disturbedAt);
    worstDark[latest.ordinal()] = Math.max(worstDark[latest.ordinal()], quiet);
    if (quiet > latest.dark(world.settings)) {
      throw new Violation(
          "%s is dark, though %s could answer, for %d ms, after %s"
              .formatted(address, machine, quiet / World.MS, latest));
    }
  }

  /** Covers the usual case with a plain loop, because it runs millions of times. */
  private boolean hearsAnswerer(Machine machine, int number) {
    for (int other = 0; other < answers[number].length; other++) {
      if (answers[number][other] && world.hears(machine, world.machines.get(other))) {
        return true;
      }
    }
    return false;
  }

  private boolean anyAnswers(List<Machine> machines, int number) {
    for (Machine machine : machines) {
      if (answers[number][machine.index]) {
        return true;
      }
    }
    for (Machine machine : machines) {
      if (machine.answersForAnother(world.addresses.get(number))) {
        return true;
      }
    }
    return false;
  }

  private static boolean mayAnswer(Machine machine, IpAddress address) {
    return !machine.speaker.leaving
        && machine.carrier
        && machine
            .speaker
            .plan()
            .assignment(address)
            .flatMap(assignment -> assignment.candidate(machine.name))
            .isPresent();
  }

  /**
   * Returns the nodes that a node hears, directly or through others. A node leaves an address to a
   * node that hears the owner, even if it does not hear the owner itself. If frames pass in one
   * direction only, or not between every pair of nodes, no single answerer is correct for all
   * nodes.
   */
  private List<Machine> heardBy(Machine machine) {
    List<Machine> heard = new ArrayList<>(List.of(machine));
    for (int next = 0; next < heard.size(); next++) {
      for (Machine other : world.machines) {
        if (!heard.contains(other) && world.hears(heard.get(next), other)) {
          heard.add(other);
        }
      }
    }
    return heard;
  }

  private long lasted(long[] since, int index, boolean holds) {
    if (!holds) {
      since[index] = NOT;
      return 0;
    }
    if (since[index] == NOT) {
      since[index] = world.now;
    }
    return world.now - since[index];
  }

  /**
   * Returns the node that answers for each address. The names are joined if several nodes answer.
   */
  Map<IpAddress, String> answerers() {
    Map<IpAddress, String> all = new HashMap<>();
    for (IpAddress address : world.addresses) {
      for (Machine machine : world.machines) {
        if (machine.answers(address)) {
          all.merge(address, machine.name, (one, other) -> one + "+" + other);
        }
      }
    }
    return all;
  }

  /**
   * Checks, after all faults are repaired, that each address has exactly one answerer, which is the
   * one in the plan.
   */
  void converged() {
    for (IpAddress address : world.addresses) {
      followsThePlan(world, address);
      if (world.machines.stream().noneMatch(machine -> machine.answers(address))) {
        throw new Violation("in the end no node answers for " + address);
      }
    }
  }

  /** Checks that the plan's owner answers for an address, if it has one, and no other node. */
  static void followsThePlan(World world, IpAddress address) {
    List<String> answerers =
        world.machines.stream().filter(it -> it.answers(address)).map(it -> it.name).toList();
    for (Machine machine : world.machines) {
      if (machine.running) {
        List<String> owner =
            machine
                .speaker
                .plan()
                .assignment(address)
                .flatMap(Assignment::owner)
                .map(Candidate::node)
                .stream()
                .toList();
        if (!answerers.equals(owner)) {
          throw new Violation(
              "in the end %s answer for %s, and the plan of %s says %s"
                  .formatted(answerers, address, machine, owner));
        }
      }
    }
  }
}
