package io.herald.bootstrap.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.herald.actors.net.IpAddress;
import io.herald.actors.plan.Claim;
import io.herald.actors.plan.Plan;
import io.herald.actors.testing.FixedSeeds;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Many seeds, fixed ones unless others are asked for ({@link FixedSeeds}); {@code
 * -Dsimulation.seeds=N} runs more, or one alone. A failure prints its seed and the timeline.
 */
@Tag("simulation")
class SimulationTest {
  private static final int DISTURBANCES = 25;

  @Test
  void anySeed_whateverHappens_keepsWhatMustHold() {
    long seeds = Long.getLong("simulation.seeds", 10);
    long first = FixedSeeds.seedOr(1);
    long steps = 0;
    long two = 0;
    Map<Disturbance, Long> dark = new EnumMap<>(Disturbance.class);
    for (long seed = first; seed < first + seeds; seed++) {
      Outcome outcome = simulate(seed, Bug.NONE);
      steps += outcome.world().steps;
      two = Math.max(two, outcome.checks().worstTwoAnswerers);
      for (Disturbance kind : Disturbance.values()) {
        dark.merge(kind, outcome.checks().worstDark[kind.ordinal()], Math::max);
      }
    }
    print(
        "simulation: %d seeds from %d, %d steps; at worst %d ms two answerers, and dark:"
            .formatted(seeds, first, steps, two / World.MS));
    dark.forEach((kind, nanos) -> print("%9d ms %s".formatted(nanos / World.MS, kind)));

    assertThat(steps).isGreaterThan(seeds * 10_000);
  }

  /** The others have tests of their own: chance finds them too seldom. */
  @ParameterizedTest
  @EnumSource(
      names = {
        "DEAD_NODE_COUNTS_AS_UP",
        "TAKEOVER_KEEPS_EPOCH",
        "CARRIER_IS_NOT_REPORTED",
        "LEASE_IGNORED",
        "NEW_TERM_REVIVES_FIRST_PLAN",
        "RESTART_CLEARS_THE_WIRE"
      })
  void plantedBug_atMost200Seeds_isFound(Bug bug) {
    assertThatExceptionOfType(AssertionError.class)
        .isThrownBy(
            () -> {
              for (long seed = 1; seed <= 200; seed++) {
                simulate(seed, bug);
              }
            })
        .withMessageContaining("seed")
        .withMessageContaining("nodes, at");
  }

  /**
   * One or two nodes of five, for 2.5 to 20 s (after 8 the others are removed from their cluster),
   * with and without the API server.
   */
  @Test
  void cutOffNodes_backAgain_haveMovedOnlyTheirOwnAddresses() {
    for (int seed = 1; seed <= 8; seed++) {
      World world = new World(seed, 5, 10, Bug.NONE);
      world.lease.server = world.machines.get(seed % 2 == 0 ? 0 : 4);
      assertThat(moved(world, 3 + seed / 2 % 2, seed * 2_500 * World.MS))
          .as("seed %d%n%s", seed, world.timeline)
          .isEmpty();
    }
  }

  /** Whose claim is read first is chance, so not every cut does harm. */
  @Test
  void cutOffNode_thatInsists_isNoticed() {
    assertThat(
            LongStream.rangeClosed(1, 20)
                .anyMatch(
                    seed ->
                        !moved(
                                new World(seed, 5, 10, Bug.CLAIMS_ARE_NEVER_IN_DOUBT),
                                4,
                                2_500 * World.MS)
                            .isEmpty()))
        .isTrue();
  }

  @Test
  void cutOffNode_thatPlansWithoutTheOthers_isNoticed() {
    World world = new World(1, 5, 10, Bug.PLAN_DROPS_UNREACHABLE_OWNERS);
    world.lease.server = world.machines.get(4);
    assertThat(moved(world, 4, 15_000 * World.MS)).isNotEmpty();
  }

  @Test
  void cutOffNode_plans_doesNotSilenceWhatOnlyAnotherMayAnnounce() {
    for (long seed = 1; seed <= 5; seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(silencedByAPlan(world)).as("seed %d%n%s", seed, world.timeline).isFalse();
    }
  }

  @Test
  void cutOffNode_plansWithoutTheOthers_silenceIsNoticed() {
    assertThat(silencedByAPlan(new World(1, 3, 6, Bug.PLAN_DROPS_UNREACHABLE_OWNERS))).isTrue();
  }

  /**
   * Whether the only node that may announce an address ever falls silent, when a cut is healed on
   * whose other side a plan was made. The API server is gone by then: that plan stays.
   */
  private static boolean silencedByAPlan(World world) {
    Checks checks = new Checks(world);
    IpAddress address = world.addresses.get(0);
    Machine owner = world.machines.get(0);
    world.services.serveOnlyOn(owner, address);
    world.lease.server = world.machines.get(2);
    world.run(20_000 * World.MS);
    assertThat(checks.answerers()).containsEntry(address, owner.name);
    cutOff(world, 2, 15_000 * World.MS);
    world.lease.apiUp = false;
    boolean answered = true;
    for (int i = 0; i < 4_000; i++) {
      world.run(5 * World.MS);
      answered &= owner.answers(address);
    }
    return !answered;
  }

  @Test
  void partition_healed_halfASecondLaterNobodyAnswersTwice() {
    for (long seed = 1; seed <= 6; seed++) {
      World world = new World(seed, 5, 10, Bug.NONE);
      assertThat(answeredTwice(world)).as("seed %d%n%s", seed, world.timeline).isEmpty();
    }
  }

  @Test
  void partition_healed_claimsByTheClusterOnly_isNoticed() {
    assertThat(answeredTwice(new World(1, 5, 10, Bug.CLAIMS_NEED_THE_CLUSTER))).isNotEmpty();
  }

  /** What has two answerers half a second after a partition of 20 s was healed. */
  private static Map<IpAddress, String> answeredTwice(World world) {
    Checks checks = new Checks(world);
    world.run(20_000 * World.MS);
    cut(world, 3, true);
    world.run(20_000 * World.MS);
    cut(world, 3, false);
    world.run(500 * World.MS);
    Map<IpAddress, String> twice = checks.answerers();
    twice.values().removeIf(names -> !names.contains("+"));
    return twice;
  }

  /** Between the first machines, so many, and the others. */
  private static void cut(World world, int first, boolean cut) {
    for (int one = 0; one < first; one++) {
      for (int other = first; other < world.machines.size(); other++) {
        world.setCut(one, other, cut);
        world.setCut(other, one, cut);
      }
    }
  }

  @Test
  void pausedOwner_goesOn_movesOnceAndNeverAnswersBesideItsHeir() {
    for (long seed = 1; seed <= 6; seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(answerersAfterPause(world))
          .as("seed %d%n%s", seed, world.timeline)
          .allSatisfy((address, names) -> assertThat(names).hasSizeLessThanOrEqualTo(2));
    }
  }

  @Test
  void pausedOwner_thatSleepwalks_isNoticed() {
    assertThat(answerersAfterPause(new World(1, 3, 6, Bug.ANSWERS_AFTER_A_PAUSE)).values())
        .anyMatch(names -> names.size() > 2);
  }

  /** One after the other who answered for what, while the first node stands still for 2 s. */
  private static Map<IpAddress, List<String>> answerersAfterPause(World world) {
    world.standIns = false;
    Checks checks = new Checks(world);
    world.run(20_000 * World.MS);
    Map<IpAddress, List<String>> seen = new TreeMap<>();
    world.machines.get(0).pause(2_000 * World.MS);
    for (int i = 0; i < 10_000; i++) {
      world.run(World.MS);
      checks
          .answerers()
          .forEach(
              (address, names) -> {
                List<String> all = seen.computeIfAbsent(address, any -> new ArrayList<>());
                if (all.isEmpty() || !all.get(all.size() - 1).equals(names)) {
                  all.add(names);
                }
              });
    }
    return seen;
  }

  @Test
  void claimGivenUpInSilence_ownerAnswersAgain() {
    for (long seed = 1; seed <= 5; seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(darkAfterSilentClaim(world)).as("seed %d%n%s", seed, world.timeline).isFalse();
    }
  }

  @Test
  void claimGivenUpInSilence_thatNeverExpires_isNoticed() {
    assertThat(darkAfterSilentClaim(new World(1, 3, 6, Bug.CLAIMS_NEVER_EXPIRE))).isTrue();
  }

  /**
   * Whether an address is dark 3 s after a node claimed it and was never heard of it again, and no
   * allocator gives it to that node.
   */
  private static boolean darkAfterSilentClaim(World world) {
    Checks checks = new Checks(world);
    world.run(20_000 * World.MS);
    world.lease.apiUp = false;
    world.run(5_000 * World.MS);
    IpAddress address = world.addresses.get(0);
    Machine owner = world.machine(checks.answerers().get(address));
    Machine other = world.machines.get((owner.index + 1) % 3);
    long epoch = owner.speaker.own(address).orElseThrow().epoch();
    Claim claim = new Claim(address, other.name, epoch + 1, true);
    world.tell(other, owner, receiver -> receiver.hear(List.of(claim), false));
    world.run(100 * World.MS);
    assertThat(checks.answerers()).as("it yields").doesNotContainKey(address);
    world.run(2_900 * World.MS);
    return !checks.answerers().containsKey(address);
  }

  @Test
  void speakersReplaced_oneAfterAnotherOrAllAtOnce_nothingMovesAndNothingIsDark() {
    for (long seed = 1; seed <= 2; seed++) {
      for (long between : new long[] {0, 30, 300, 750, 1_100, 12_000}) {
        World world = new World(seed, 3, 6, Bug.NONE);
        assertThat(disturbedByRollout(world, between))
            .as("seed %d, %d ms between%n%s", seed, between, world.timeline)
            .isEmpty();
      }
    }
  }

  /** The kubelets tell them in any order, and seconds apart on a busy machine. */
  @Test
  void speakersReplacedAtOnce_howeverLateEachIsTold_noneWaitsInVain() {
    for (int seed = 1; seed <= 20; seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      world.run(20_000 * World.MS);
      Random late = new Random(seed);
      List<Long> before = world.machines.stream().map(machine -> machine.incarnation).toList();
      for (Machine machine : world.machines) {
        world.after(late.nextInt(2_500) * World.MS, () -> machine.speaker.stepAside());
      }
      world.run(14_000 * World.MS);
      assertThat(world.machines)
          .as("seed %d%n%s", seed, world.timeline)
          .noneMatch(machine -> before.contains(machine.incarnation));
    }
  }

  @Test
  void speakersCrash_allAreGoneForAWhile_nothingMoves() {
    for (long between : new long[] {0, 1_000, 5_000, 17_000}) {
      for (long down : new long[] {2_000, 10_000, 40_000}) {
        for (long seed = 1; seed <= 2; seed++) {
          World world = new World(seed, 3, 6, Bug.NONE);
          assertThat(movedByCrashes(world, between, down))
              .as("seed %d, %d ms between, %d ms%n%s", seed, between, down, world.timeline)
              .isEmpty();
        }
      }
    }
  }

  @Test
  void speakersCrash_thatAskNobodyAboutTheOthers_isNoticed() {
    assertThat(movedByCrashes(new World(1, 3, 6, Bug.KUBELETS_ARE_NOT_ASKED), 5_000, 10_000))
        .isNotEmpty();
  }

  /** The addresses that another node answers for when all speakers are killed in turn. */
  private static Set<IpAddress> movedByCrashes(World world, long millisBetween, long millisDown) {
    Checks checks = new Checks(world);
    world.run(20_000 * World.MS);
    Map<IpAddress, String> before = checks.answerers();
    long at = 0;
    for (Machine machine : world.machines) {
      world.after(at * World.MS, machine::kill);
      world.after((at + millisDown) * World.MS, machine::start);
      at += millisBetween;
    }
    Set<IpAddress> moved = new TreeSet<>();
    for (long i = 0; i < (at + millisDown + 20_000) / 5; i++) {
      world.run(5 * World.MS);
      checks
          .answerers()
          .forEach(
              (address, node) -> {
                if (!node.equals(before.get(address))) {
                  moved.add(address);
                }
              });
    }
    return moved;
  }

  @Test
  void speakersReplaced_withoutStandIns_isNoticed() {
    World world = new World(1, 3, 6, Bug.NONE);
    world.standIns = false;
    assertThat(disturbedByRollout(world, 12_000)).isNotEmpty();
  }

  @Test
  void speakersReplacedAtOnce_withoutWaiting_isNoticed() {
    assertThat(disturbedByRollout(new World(1, 3, 6, Bug.STOPS_WITHOUT_A_STAND_IN), 0))
        .isNotEmpty();
  }

  /**
   * The addresses that another node answers for, or that new clients do not find for a while, when
   * every speaker's pod is replaced.
   */
  private static Set<IpAddress> disturbedByRollout(World world, long millisBetween) {
    Checks checks = new Checks(world);
    world.run(20_000 * World.MS);
    Map<IpAddress, String> before = checks.answerers();
    long at = 0;
    for (Machine machine : world.machines) {
      world.after(at * World.MS, () -> machine.speaker.stepAside());
      at += millisBetween;
    }
    Set<IpAddress> disturbed = new TreeSet<>();
    for (int i = 0; i < 8_000; i++) {
      world.run(5 * World.MS);
      Map<IpAddress, String> now = checks.answerers();
      for (IpAddress address : world.addresses) {
        boolean moved = !now.getOrDefault(address, before.get(address)).equals(before.get(address));
        boolean dark =
            !now.containsKey(address)
                && world.machines.stream().noneMatch(other -> other.answersForAnother(address));
        if (moved || dark) {
          disturbed.add(address);
        }
      }
    }
    return disturbed;
  }

  @Test
  void speakerKilled_thenItsNodeDies_standbyAnswersWithinHalfASecond() {
    for (long seed = 1; seed <= 6; seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(darkAfterNodeOfAbsentSpeakerDied(world))
          .as("seed %d%n%s", seed, world.timeline)
          .isEmpty();
    }
  }

  @Test
  void speakerKilled_thenItsNodeDies_thatNobodyHeeds_isNoticed() {
    assertThat(darkAfterNodeOfAbsentSpeakerDied(new World(1, 3, 6, Bug.STAND_IN_IGNORES_DEATH)))
        .isNotEmpty();
  }

  private static Set<IpAddress> darkAfterNodeOfAbsentSpeakerDied(World world) {
    world.run(20_000 * World.MS);
    world.machines.get(0).kill();
    world.run(2_000 * World.MS);
    world.machines.get(0).powerOff();
    world.run(500 * World.MS);
    return darkToClients(world);
  }

  @Test
  void nodeBoots_withoutItsSpeaker_isNotAnsweredForByWhoHasNotWatchedIt() {
    for (long seed = 1; seed <= 6; seed++) {
      World world = new World(seed, 2, 6, Bug.NONE);
      assertThat(darkAfterBoot(world)).as("seed %d%n%s", seed, world.timeline).isEmpty();
    }
  }

  @Test
  void nodeBoots_thatIsAnsweredFor_isNoticed() {
    assertThat(darkAfterBoot(new World(1, 2, 6, Bug.STANDS_IN_AFTER_A_BOOT))).isNotEmpty();
  }

  /** Both lose power, and only one has its speaker back. */
  private static Set<IpAddress> darkAfterBoot(World world) {
    world.run(20_000 * World.MS);
    world.lease.apiUp = false;
    Plan plan = world.machines.get(1).speaker.plan();
    world.machines.forEach(Machine::powerOff);
    world.run(2_000 * World.MS);
    world.machines.get(0).boot();
    world.machines.get(1).start();
    world.machines.get(1).speaker.adopt(plan);
    world.run(9_000 * World.MS);
    return darkToClients(world);
  }

  private static Set<IpAddress> darkToClients(World world) {
    Set<IpAddress> dark = new TreeSet<>(world.addresses);
    dark.removeIf(
        address ->
            world.machines.stream()
                .anyMatch(
                    machine -> machine.answers(address) || machine.answersForAnother(address)));
    return dark;
  }

  @Test
  void nodeRetires_itsSuccessorsDie_newClientsAreAnsweredAllTheSame() {
    for (long seed = 1; seed <= 6; seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(unwelcoming(world)).as("seed %d%n%s", seed, world.timeline).isEmpty();
    }
  }

  @Test
  void nodeRetires_andLeavesNewClientsToTheDead_isNoticed() {
    assertThat(unwelcoming(new World(1, 3, 6, Bug.RETIREMENT_NEVER_ENDS))).isNotEmpty();
  }

  /** The addresses that new clients do not find when both other nodes have lost their power. */
  private static Set<IpAddress> unwelcoming(World world) {
    world.run(20_000 * World.MS);
    Machine owner = world.machines.get(0);
    Set<IpAddress> kept = new TreeSet<>(owner.wire.announced.keySet());
    world.services.retire(owner);
    world.run(3_000 * World.MS);
    assertThat(owner.wire.announced)
        .as("it keeps its clients")
        .containsKeys(kept.toArray(IpAddress[]::new));
    assertThat(kept)
        .as("another gets the new ones")
        .isNotEmpty()
        .noneMatch(owner::greets)
        .allMatch(
            address -> world.machines.stream().filter(one -> one.greets(address)).count() == 1);
    world.lease.apiUp = false;
    world.machines.subList(1, 3).forEach(Machine::powerOff);
    world.run(1_000 * World.MS);
    kept.removeIf(owner::greets);
    return kept;
  }

  @Test
  void ownerWithoutCarrier_noAllocator_standbyAnswersWithinASecond() {
    for (long seed = 1; seed <= 6; seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(darkWithoutCarrier(world)).as("seed %d%n%s", seed, world.timeline).isEmpty();
    }
  }

  @Test
  void ownerWithoutCarrier_thatNobodyHeeds_isNoticed() {
    assertThat(darkWithoutCarrier(new World(1, 3, 6, Bug.CARRIER_IS_NOT_REPORTED))).isNotEmpty();
  }

  /**
   * The addresses that are dark a second after their owner lost its carrier, the API being down.
   */
  private static Set<IpAddress> darkWithoutCarrier(World world) {
    Checks checks = new Checks(world);
    world.run(20_000 * World.MS);
    world.lease.apiUp = false;
    world.run(5_000 * World.MS);
    world.machines.get(0).carrier(false);
    world.run(1_000 * World.MS);
    Set<IpAddress> dark = new TreeSet<>(world.addresses);
    dark.removeAll(checks.answerers().keySet());
    return dark;
  }

  @Test
  void ownerLeaves_mostOthersDead_heirKeepsWhatItWasHanded() {
    for (long seed = 1; seed <= 6; seed++) {
      World world = new World(seed, 5, 10, Bug.NONE);
      assertThat(darkAfterLeaving(world)).as("seed %d%n%s", seed, world.timeline).isEmpty();
    }
  }

  /** The addresses that are dark after one of two nodes left that outlived three others. */
  private static Set<IpAddress> darkAfterLeaving(World world) {
    Checks checks = new Checks(world);
    world.run(20_000 * World.MS);
    world.lease.apiUp = false;
    world.machines.subList(2, 5).forEach(Machine::powerOff);
    world.run(5_000 * World.MS);
    world.machines.get(0).speaker.leave();
    world.run(200 * World.MS);
    Set<IpAddress> dark = new TreeSet<>(world.addresses);
    dark.removeAll(checks.answerers().keySet());
    return dark;
  }

  /**
   * The addresses of the first machines, so many, that another one answers for after the rest was
   * cut off for a while.
   */
  private static Set<IpAddress> moved(World world, int first, long time) {
    Checks checks = new Checks(world);
    world.run(20_000 * World.MS);
    Map<IpAddress, String> before = checks.answerers();
    cutOff(world, first, time);
    world.run(20_000 * World.MS);
    Map<IpAddress, String> after = checks.answerers();
    Set<IpAddress> moved = new TreeSet<>(before.keySet());
    moved.removeIf(address -> world.machine(before.get(address)).index >= first);
    moved.removeIf(address -> before.get(address).equals(after.get(address)));
    return moved;
  }

  /**
   * After a long time the rest comes back as a cluster of its own, which joins that of the first.
   */
  private static void cutOff(World world, int first, long time) {
    cut(world, first, true);
    world.run(time);
    cut(world, first, false);
    if (time > World.REMOVED) {
      world
          .machines
          .subList(first, world.machines.size())
          .forEach(machine -> world.after(3_000 * World.MS, machine::rejoin));
    }
  }

  record Outcome(World world, Checks checks) {}

  static Outcome simulate(long seed, Bug bug) {
    World world = new World(seed, 2 + Math.floorMod(seed, 4), 4, bug);
    world.standIns = Math.floorMod(seed, 5) != 0;
    world.lease.server = Math.floorMod(seed, 3) == 0 ? null : world.machines.get(0);
    Checks checks = new Checks(world);
    try {
      new Chaos(world, checks).run(DISTURBANCES);
    } catch (Violation violation) {
      throw new AssertionError(
          "seed %d, %d nodes, at %.3f s: %s%n%s"
              .formatted(
                  seed,
                  world.machines.size(),
                  world.now / 1e9,
                  violation.getMessage(),
                  world.timeline),
          violation);
    }
    return new Outcome(world, checks);
  }

  @SuppressWarnings("SystemOut")
  private static void print(String line) {
    System.out.println(line);
  }
}
