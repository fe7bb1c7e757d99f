package io.herald.speaker.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.snapshot.Node;
import io.herald.model.testing.FixedSeeds;
import io.herald.speaker.simulation.kubernetes.Kubernetes;
import io.herald.speaker.simulation.kubernetes.LoadBalancer;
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
 * Tests the takeover protocol without clients, in random and in scripted faults. The seeds are
 * fixed unless others are requested ({@link FixedSeeds}). {@code -Dsimulation.seeds=N} runs more
 * seeds, or a single one. A failure prints its seed and the timeline.
 */
@Tag("simulation")
@Tag("slow")
class SimulationTest {
  private static final int DISTURBANCES = 25;
  private static final long SEEDS = Long.getLong("simulation.seeds", 10);

  /** The time after which a new cluster announces all addresses. */
  private static final long SETTLED = 8_000 * World.MS;

  /** Returns how many seeds a scripted test runs, which is fewer if fewer are requested. */
  static long seeds(int usually) {
    return Math.max(1, usually * Math.min(SEEDS, 10) / 10);
  }

  @Test
  void anySeed_anyFaults_keepsTheInvariants() {
    long seeds = SEEDS;
    long first = FixedSeeds.seedOr(1);
    long steps = 0;
    long two = 0;
    Map<Disturbance, Long> dark = new EnumMap<>(Disturbance.class);
    for (long seed = first; seed < first + seeds; seed++) {
      Outcome outcome = simulate(seed, Bug.NONE);
      steps += outcome.world().steps;
      two = Math.max(two, outcome.checks().twoAnswerers.worst);
      for (Disturbance kind : Disturbance.values()) {
        dark.merge(kind, outcome.checks().worstDark[kind.ordinal()], Math::max);
      }
    }
    Trace.print(
        "simulation: %d seeds from %d, %d steps; at worst %d ms two answerers, and dark:"
            .formatted(seeds, first, steps, two / World.MS));
    dark.forEach((kind, nanos) -> Trace.print("%9d ms %s".formatted(nanos / World.MS, kind)));

    assertThat(steps).isGreaterThan(seeds * 10_000);
  }

  /** The other bugs have dedicated tests, because random seeds find them too rarely. */
  @Tag("scale")
  @ParameterizedTest
  @EnumSource(
      names = {
        "DEAD_NODE_COUNTS_AS_UP",
        "TAKEOVER_KEEPS_EPOCH",
        "CARRIER_IS_NOT_REPORTED",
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

  @Test
  @Tag("scale")
  void formerHolderOfTheLease_goesOnWriting_isDetected() {
    writeAfterLosingTheLease(Bug.NONE);
    assertThatExceptionOfType(Violation.class)
        .isThrownBy(() -> writeAfterLosingTheLease(Bug.LEASE_IGNORED))
        .withMessageContaining("under the Lease");
  }

  /** Silences each node in turn, and adds Services when it reaches only the API server again. */
  private static void writeAfterLosingTheLease(Bug bug) {
    World world = new World(1, 2, 1, bug);
    Kubernetes kubernetes = world.kubernetes;
    world.run(SETTLED);
    for (Machine victim : world.machines) {
      world.split(machine -> machine == victim ? 1 : 0);
      victim.silent(true);
      world.run(30_000 * World.MS);
      victim.silent(false);
      for (int i = 0; i < 8; i++) {
        kubernetes.expose(kubernetes.deployments.get(0), List.of(LoadBalancer.HTTP), any -> {});
        world.run(2_000 * World.MS);
      }
      world.split(machine -> 0);
      world.run(20_000 * World.MS);
    }
  }

  /**
   * One or two of five nodes are partitioned for 2.5 to 20 s, with and without the API server.
   * After 8 s, the other nodes are removed from their cluster.
   */
  @Test
  void partitionedNodes_afterReturning_haveMovedOnlyTheirOwnAddresses() {
    for (int seed = 1; seed <= seeds(8); seed++) {
      World world = new World(seed, 5, 10, Bug.NONE);
      world.kubernetes.api.host = world.kubernetes.nodes.get(seed % 2 == 0 ? 0 : 4);
      assertThat(moved(world, 3 + seed / 2 % 2, seed * 2_500 * World.MS))
          .as("seed %d%n%s", seed, world.timeline)
          .isEmpty();
    }
  }

  /** The order in which claims are read is random, so not every partition causes harm. */
  @Test
  @Tag("scale")
  void partitionedNode_neverDoubtsItsClaims_isDetected() {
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
  @Tag("scale")
  void partitionedNode_plansWithoutTheOthers_isDetected() {
    World world = new World(1, 5, 10, Bug.PLAN_DROPS_UNREACHABLE_OWNERS);
    world.kubernetes.api.host = world.kubernetes.nodes.get(4);
    assertThat(moved(world, 4, 15_000 * World.MS)).isNotEmpty();
  }

  @Test
  void partitionedNode_plans_doesNotSilenceAddressesThatOnlyAnotherNodeMayAnnounce() {
    for (long seed = 1; seed <= seeds(5); seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(silencedByAPlan(world)).as("seed %d%n%s", seed, world.timeline).isFalse();
    }
  }

  @Test
  @Tag("scale")
  void partitionedNode_plansWithoutTheOthers_silencedAddressIsDetected() {
    assertThat(silencedByAPlan(new World(1, 3, 6, Bug.PLAN_DROPS_UNREACHABLE_OWNERS))).isTrue();
  }

  /**
   * Returns whether the only node that may announce an address ever stops answering when a
   * partition heals and the other side has made a plan. The API server is down by then, so that
   * plan stays in effect.
   */
  private static boolean silencedByAPlan(World world) {
    Checks checks = new Checks(world);
    IpAddress address = world.addresses.get(0);
    Machine owner = world.machines.get(0);
    serveOnlyOn(owner, address);
    world.kubernetes.api.host = world.kubernetes.nodes.get(2);
    world.run(SETTLED);
    assertThat(checks.answerers()).containsEntry(address, owner.name);
    cutOff(world, 2, 15_000 * World.MS);
    world.kubernetes.api.stopped = true;
    boolean answered = true;
    for (int i = 0; i < 4_000; i++) {
      world.run(5 * World.MS);
      answered &= owner.answers(address);
    }
    return !answered;
  }

  @Test
  void partition_healed_halfASecondLaterNoAddressHasTwoAnswerers() {
    for (long seed = 1; seed <= seeds(6); seed++) {
      World world = new World(seed, 5, 10, Bug.NONE);
      assertThat(answeredTwice(world)).as("seed %d%n%s", seed, world.timeline).isEmpty();
    }
  }

  @Test
  @Tag("scale")
  void partition_healed_claimsSentOnlyThroughTheCluster_isDetected() {
    assertThat(answeredTwice(new World(1, 5, 10, Bug.CLAIMS_NEED_THE_CLUSTER))).isNotEmpty();
  }

  /**
   * Returns the addresses that have two answerers half a second after a 20 s partition has healed.
   */
  private static Map<IpAddress, String> answeredTwice(World world) {
    Checks checks = new Checks(world);
    world.run(SETTLED);
    cut(world, 3, true);
    world.run(20_000 * World.MS);
    cut(world, 3, false);
    world.run(500 * World.MS);
    Map<IpAddress, String> twice = checks.answerers();
    twice.values().removeIf(names -> !names.contains("+"));
    return twice;
  }

  @Test
  void onlyPodIsOnASilentNode_nodeReturns_itAnswersBeforeTheClusterReconnects() {
    for (long seed = 1; seed <= seeds(4); seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(answersOnItsReturn(world)).as("seed %d%n%s", seed, world.timeline).isTrue();
    }
    assertThat(answersOnItsReturn(new World(1, 3, 6, Bug.HAND_OVERS_NEED_THE_CLUSTER))).isFalse();
  }

  /** Returns whether a node answers for an address that the plan gave it during its silence. */
  private static boolean answersOnItsReturn(World world) {
    IpAddress address = world.addresses.get(0);
    Machine silent = world.machines.get(2);
    serveOnlyOn(world.machines.get(0), address);
    world.kubernetes.api.host = world.kubernetes.nodes.get(0);
    world.run(SETTLED);
    cut(world, 2, true);
    serveOnlyOn(silent, address);
    world.run(4_000 * World.MS);
    cut(world, 2, false);
    world.run(600 * World.MS);
    return silent.answers(address);
  }

  /** Allows only this machine to announce the address, because its only pod runs there. */
  private static void serveOnlyOn(Machine machine, IpAddress address) {
    Kubernetes kubernetes = machine.world.kubernetes;
    LoadBalancer service = kubernetes.servicesAt(address).get(0);
    service.local = true;
    service.selected = kubernetes.deploy(List.of(kubernetes.node(machine)));
    service.publish();
  }

  /** Cuts or restores the links between the first {@code first} machines and the others. */
  private static void cut(World world, int first, boolean cut) {
    for (int one = 0; one < first; one++) {
      for (int other = first; other < world.machines.size(); other++) {
        world.setCut(one, other, cut);
        world.setCut(other, one, cut);
      }
    }
  }

  @Test
  void pausedOwner_resumes_addressMovesOnceAndNeverHasTwoAnswerers() {
    for (long seed = 1; seed <= seeds(6); seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(answerersAfterPause(world))
          .as("seed %d%n%s", seed, world.timeline)
          .allSatisfy((address, names) -> assertThat(names).hasSizeLessThanOrEqualTo(2));
    }
  }

  @Test
  @Tag("scale")
  void pausedOwner_keepsAnsweringAfterThePause_isDetected() {
    assertThat(answerersAfterPause(new World(1, 3, 6, Bug.ANSWERS_AFTER_A_PAUSE)).values())
        .anyMatch(names -> names.size() > 2);
  }

  /** Returns the successive answerers of each address when the first node pauses for 2 s. */
  private static Map<IpAddress, List<String>> answerersAfterPause(World world) {
    world.standIns = false;
    Checks checks = new Checks(world);
    world.run(SETTLED);
    Map<IpAddress, List<String>> seen = new TreeMap<>();
    world.machines.get(0).pause(2_000 * World.MS);
    for (int i = 0; i < 10_000; i++) {
      world.run(World.MS);
      checks
          .answerers()
          .forEach(
              (address, names) -> {
                List<String> all = seen.computeIfAbsent(address, ipAddress -> new ArrayList<>());
                if (all.isEmpty() || !all.get(all.size() - 1).equals(names)) {
                  all.add(names);
                }
              });
    }
    return seen;
  }

  @Test
  void silentlyAbandonedClaim_ownerAnswersAgain() {
    for (long seed = 1; seed <= seeds(5); seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(darkAfterSilentClaim(world)).as("seed %d%n%s", seed, world.timeline).isFalse();
    }
  }

  @Test
  @Tag("scale")
  void silentlyAbandonedClaim_neverExpires_isDetected() {
    assertThat(darkAfterSilentClaim(new World(1, 3, 6, Bug.CLAIMS_NEVER_EXPIRE))).isTrue();
  }

  /**
   * Returns whether an address is unanswered 3 s after a node claimed it and never repeated the
   * claim, while no allocator assigns it to that node.
   */
  private static boolean darkAfterSilentClaim(World world) {
    Checks checks = new Checks(world);
    world.run(SETTLED);
    world.kubernetes.api.stopped = true;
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
  void speakersReplaced_inTurnOrAllAtOnce_noAddressMovesOrIsUnanswered() {
    for (long seed = 1; seed <= seeds(2); seed++) {
      for (long between : new long[] {0, 30, 300, 750, 1_100, 12_000}) {
        World world = new World(seed, 3, 6, Bug.NONE);
        assertThat(disturbedByRollout(world, between))
            .as("seed %d, %d ms between%n%s", seed, between, world.timeline)
            .isEmpty();
      }
    }
  }

  /** The kubelets signal the speakers in any order, and seconds apart on a busy machine. */
  @Test
  void speakersReplacedAtOnce_signaledAtDifferentTimes_noneKeepsWaiting() {
    for (int seed = 1; seed <= seeds(20); seed++) {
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
      for (long down : SEEDS < 10 ? new long[] {10_000} : new long[] {2_000, 10_000, 40_000}) {
        for (long seed = 1; seed <= seeds(2); seed++) {
          World world = new World(seed, 3, 6, Bug.NONE);
          assertThat(movedByCrashes(world, between, down))
              .as("seed %d, %d ms between, %d ms%n%s", seed, between, down, world.timeline)
              .isEmpty();
        }
      }
    }
  }

  @Test
  @Tag("scale")
  void speakersCrash_kubeletsAreNotProbed_isDetected() {
    World world = new World(1, 3, 6, Bug.KUBELETS_ARE_NOT_ASKED);
    assertThatExceptionOfType(Violation.class)
        .isThrownBy(() -> movedByCrashes(world, 5_000, 10_000))
        .withMessageContaining("is dark");
  }

  /** The addresses that another node answers for when all speakers are killed in turn. */
  private static Set<IpAddress> movedByCrashes(World world, long millisBetween, long millisDown) {
    Checks checks = new Checks(world);
    world.run(SETTLED);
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
  @Tag("scale")
  void speakersReplaced_withoutStandIns_isDetected() {
    World world = new World(1, 3, 6, Bug.NONE);
    world.standIns = false;
    assertThat(disturbedByRollout(world, 12_000)).isNotEmpty();
  }

  @Test
  @Tag("scale")
  void speakersReplacedAtOnce_withoutWaiting_isDetected() {
    assertThat(disturbedByRollout(new World(1, 3, 6, Bug.STOPS_WITHOUT_A_STAND_IN), 0))
        .isNotEmpty();
  }

  /**
   * The addresses that another node answers for, or that new clients do not find for a while, when
   * every speaker's pod is replaced.
   */
  private static Set<IpAddress> disturbedByRollout(World world, long millisBetween) {
    Checks checks = new Checks(world);
    world.run(SETTLED);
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
    for (long seed = 1; seed <= seeds(6); seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(darkAfterNodeOfAbsentSpeakerDied(world))
          .as("seed %d%n%s", seed, world.timeline)
          .isEmpty();
    }
  }

  @Test
  @Tag("scale")
  void speakerKilled_thenItsNodeDies_standInIgnoresIt_isDetected() {
    assertThat(darkAfterNodeOfAbsentSpeakerDied(new World(1, 3, 6, Bug.STAND_IN_IGNORES_DEATH)))
        .isNotEmpty();
  }

  private static Set<IpAddress> darkAfterNodeOfAbsentSpeakerDied(World world) {
    world.run(SETTLED);
    world.machines.get(0).kill();
    world.run(2_000 * World.MS);
    world.machines.get(0).powerOff();
    world.run(500 * World.MS);
    return darkToClients(world);
  }

  @Test
  void nodeBoots_withoutItsSpeaker_getsNoStandInThatHasNotWatchedIt() {
    for (long seed = 1; seed <= seeds(6); seed++) {
      World world = new World(seed, 2, 6, Bug.NONE);
      assertThat(darkAfterBoot(world)).as("seed %d%n%s", seed, world.timeline).isEmpty();
    }
  }

  @Test
  @Tag("scale")
  void nodeBoots_getsAStandIn_isDetected() {
    assertThat(darkAfterBoot(new World(1, 2, 6, Bug.STANDS_IN_AFTER_A_BOOT))).isNotEmpty();
  }

  /** Both nodes lose power, and the speaker restarts on only one of them. */
  private static Set<IpAddress> darkAfterBoot(World world) {
    world.run(SETTLED);
    world.kubernetes.api.stopped = true;
    Speaker before = world.machines.get(1).speaker;
    Plan plan = before.plan();
    world.machines.forEach(Machine::powerOff);
    world.run(2_000 * World.MS);
    world.machines.get(0).boot();
    world.machines.get(1).start();
    world.machines.get(1).speaker.restore(before, plan);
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
  void nodeRetires_itsSuccessorsDie_newClientsAreStillAnswered() {
    for (long seed = 1; seed <= seeds(6); seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(unwelcoming(world)).as("seed %d%n%s", seed, world.timeline).isEmpty();
    }
  }

  @Test
  @Tag("scale")
  void nodeRetires_leavesNewClientsToDeadSuccessors_isDetected() {
    assertThat(unwelcoming(new World(1, 3, 6, Bug.RETIREMENT_NEVER_ENDS))).isNotEmpty();
  }

  /** The addresses that new clients do not find when both other nodes have lost their power. */
  private static Set<IpAddress> unwelcoming(World world) {
    world.run(SETTLED);
    Machine owner = world.machines.get(0);
    Set<IpAddress> kept = new TreeSet<>(owner.wire.announced.keySet());
    world.kubernetes.node(owner).label(Node.RETIRING_LABEL, true);
    world.run(3_000 * World.MS);
    assertThat(owner.wire.announced)
        .as("it keeps its clients")
        .containsKeys(kept.toArray(IpAddress[]::new));
    assertThat(kept)
        .as("another gets the new ones")
        .isNotEmpty()
        .noneMatch(owner::greets)
        .allMatch(
            address ->
                world.machines.stream().filter(machine -> machine.greets(address)).count() == 1);
    world.kubernetes.api.stopped = true;
    world.machines.subList(1, 3).forEach(Machine::powerOff);
    world.run(1_000 * World.MS);
    kept.removeIf(owner::greets);
    return kept;
  }

  @Test
  void ownerWithoutCarrier_noAllocator_standbyAnswersWithinASecond() {
    for (long seed = 1; seed <= seeds(6); seed++) {
      World world = new World(seed, 3, 6, Bug.NONE);
      assertThat(darkWithoutCarrier(world)).as("seed %d%n%s", seed, world.timeline).isEmpty();
    }
  }

  @Test
  @Tag("scale")
  void ownerWithoutCarrier_lossIsIgnored_isDetected() {
    assertThat(darkWithoutCarrier(new World(1, 3, 6, Bug.CARRIER_IS_NOT_REPORTED))).isNotEmpty();
  }

  /**
   * Returns the addresses that are unanswered a second after their owner lost its carrier, while
   * the API server is down.
   */
  private static Set<IpAddress> darkWithoutCarrier(World world) {
    Checks checks = new Checks(world);
    world.run(SETTLED);
    world.kubernetes.api.stopped = true;
    world.run(5_000 * World.MS);
    world.machines.get(0).carrier(false);
    world.run(1_000 * World.MS);
    Set<IpAddress> dark = new TreeSet<>(world.addresses);
    dark.removeAll(checks.answerers().keySet());
    return dark;
  }

  @Test
  void ownerLeaves_mostOthersDead_successorKeepsTheHandedOverAddresses() {
    for (long seed = 1; seed <= seeds(6); seed++) {
      World world = new World(seed, 5, 10, Bug.NONE);
      assertThat(darkAfterLeaving(world)).as("seed %d%n%s", seed, world.timeline).isEmpty();
    }
  }

  /**
   * Returns the addresses that are unanswered after three of five nodes have died and one of the
   * remaining two has left.
   */
  private static Set<IpAddress> darkAfterLeaving(World world) {
    Checks checks = new Checks(world);
    world.run(SETTLED);
    world.kubernetes.api.stopped = true;
    world.machines.subList(2, 5).forEach(Machine::powerOff);
    world.run(5_000 * World.MS);
    world.machines.get(0).speaker.leave();
    world.run(200 * World.MS);
    Set<IpAddress> dark = new TreeSet<>(world.addresses);
    dark.removeAll(checks.answerers().keySet());
    return dark;
  }

  /**
   * Returns the addresses of the first {@code first} machines that another machine answers for
   * after the rest were partitioned for a while.
   */
  private static Set<IpAddress> moved(World world, int first, long time) {
    Checks checks = new Checks(world);
    world.run(SETTLED);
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
   * After a long partition the rest return as a separate cluster, which joins the cluster of the
   * first machines.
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
    World world =
        new World(
            seed,
            2 + Math.floorMod(seed, 4),
            4,
            Math.floorMod(seed, 7) < 4 ? World.DEFAULTS : World.IMMEDIATE,
            true,
            bug);
    world.standIns = Math.floorMod(seed, 5) != 0;
    world.kubernetes.api.host = Math.floorMod(seed, 3) == 0 ? null : world.kubernetes.nodes.get(0);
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
}
