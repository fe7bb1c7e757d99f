package io.herald.bootstrap.downing;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.bootstrap.downing.DowningRule.Allocator;
import io.herald.bootstrap.downing.DowningRule.MemberView;
import io.herald.bootstrap.downing.DowningRule.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Members are numbered by age; member 100 is joining the cluster. */
class DowningRuleTest {
  private static final DowningRule.Timeouts TIMEOUTS =
      new DowningRule.Timeouts(ofSeconds(5), ofSeconds(2));
  private static final MemberView<Integer> NEWCOMER =
      new MemberView<>(100, false, true, false, true, Stage.JOINING_OR_LEAVING, Set.of());

  private DowningRule<Integer> rule = new DowningRule<>(TIMEOUTS, ofSeconds(2), Duration.ZERO);

  @ParameterizedTest
  @EnumSource(Allocator.class)
  void check_noMemberJoinsOrLeaves_allMembersStay(Allocator allocator) {
    assertThat(lookEverySecond(600, allocator, members(5, 0, Set.of(0, 1, 2)))).isEmpty();
  }

  /** Members that block the join are removed, and a single speaker decides that. */
  @ParameterizedTest(name = "{1} of {0} lost")
  @CsvSource({"1,0", "2,0", "2,1", "3,1", "3,2", "5,1", "5,2", "5,3", "7,3"})
  void check_memberJoins_allocatorsSpeakerRemovesTheLostMembers(int size, int lost) {
    var members = with(NEWCOMER, members(size, 0, range(0, size - lost)));

    assertThat(lookEverySecond(10, Allocator.HERE, members)).isEqualTo(range(size - lost, size));
    assertThat(lookEverySecond(10, Allocator.ELSEWHERE, members)).isEmpty();
  }

  /** A rack has lost power, or a partition is going to heal. */
  @ParameterizedTest(name = "{1} of {0} lost")
  @CsvSource({"5,4", "7,6", "100,50"})
  void check_manyMembersAreLost_areRemovedOnlyAfterTheLongTimeout(int size, int lost) {
    var members = with(NEWCOMER, members(size, 0, range(0, size - lost)));

    assertThat(lookEverySecond(30, Allocator.HERE, members)).isEmpty();
    assertThat(lookEverySecond(31, Allocator.HERE, members)).isEqualTo(range(size - lost, size));
  }

  /**
   * Each row has the number of members on each side of a partition; the oldest is on the left side.
   */
  @ParameterizedTest(name = "{0}+{1}, allocator {2}: {3}")
  @CsvSource({
    "1, 1, left,  left",
    "1, 1, none,  left",
    "1, 2, right, right",
    "1, 2, none,  right",
    "2, 1, left,  left",
    "2, 1, none,  left",
    "2, 3, right, right",
    "2, 3, none,  right",
    "3, 3, none,  left",
    // A member joins on each side, and the larger side has no API server, so the cluster splits in
    // two.
    "1, 4, left,  left right",
  })
  void check_partition_oneSpeakerOfOneSideRemovesTheOtherSide(
      int left, int right, String allocator, String removing) {
    var removed = new ArrayList<String>();
    for (int self = 0; self < left + right; self++) {
      boolean isLeft = self < left;
      var reachable = isLeft ? range(0, left) : range(left, left + right);
      var where =
          !allocator.equals(isLeft ? "left" : "right")
              ? Allocator.NOWHERE
              : self == 0 || self == left ? Allocator.HERE : Allocator.ELSEWHERE;
      var members = members(left + right, self, reachable);
      lookEverySecond(30, where, members);
      var seen = rule.membersToRemove(with(NEWCOMER, members), where, ofSeconds(31));
      if (!seen.isEmpty()) {
        assertThat(seen).hasSize(isLeft ? right : left);
        removed.add(isLeft ? "left" : "right");
      }
    }
    assertThat(removed).containsExactly(removing.split(" "));
  }

  /**
   * Three of six full members are lost, including the oldest, and no allocator is active. The three
   * others and a newcomer each get their turn, in case the older ones are stuck.
   */
  @ParameterizedTest(name = "speaker {0} removes at {1}")
  @CsvSource({"3, 21", "4, 26", "5, 31"})
  void check_minorityIsBlocked_itsSpeakersDecideInTurn(int self, int second) {
    var members = with(NEWCOMER, members(6, self, range(3, 6)));

    assertThat(lookEverySecond(second - 1, Allocator.NOWHERE, members)).isEmpty();
    assertThat(lookEverySecond(second, Allocator.NOWHERE, members)).isEqualTo(range(0, 3));
  }

  @ParameterizedTest(name = "{0} came back: removed after 3 s: {1}")
  @CsvSource({"2, true", "3, false"})
  void check_severalLostMembersCameBack_onlyTheLongTimeoutCounts(int returned, boolean early) {
    rule.membersToRemove(
        with(NEWCOMER, members(9, 0, range(0, 9 - returned))), Allocator.HERE, Duration.ZERO);
    var silent = new MemberView<>(50, false, false, true, false, Stage.UP, Set.<Integer>of());
    var members = with(silent, with(NEWCOMER, members(9, 0, range(0, 9))));

    var removed = new ArrayList<Set<Integer>>();
    for (int second = 1; second <= 6; second++) {
      removed.add(rule.membersToRemove(members, Allocator.HERE, ofSeconds(second)));
    }

    assertThat(removed.get(3)).isEqualTo(early ? Set.of(50) : Set.of());
    assertThat(removed.get(5)).containsExactly(50);
  }

  @Test
  void check_minorityAfterALongPartition_waitsFromWhenAMemberIsBlocked() {
    var members = members(3, 2, Set.of(2));
    assertThat(lookEverySecond(60, Allocator.NOWHERE, members)).isEmpty();

    var blocked = with(NEWCOMER, members);
    for (int second = 61; second < 81; second++) {
      assertThat(rule.membersToRemove(blocked, Allocator.NOWHERE, ofSeconds(second))).isEmpty();
    }
    assertThat(rule.membersToRemove(blocked, Allocator.NOWHERE, ofSeconds(81)))
        .containsExactly(0, 1);
  }

  @Test
  void check_noFullMemberReachable_firstNewcomerRemovesTheLostMembers() {
    var leaving =
        new MemberView<>(1, false, false, true, false, Stage.JOINING_OR_LEAVING, Set.of());
    var self = new MemberView<>(2, true, true, false, true, Stage.JOINING_OR_LEAVING, Set.of());
    var members = List.of(leaving, self, NEWCOMER);

    assertThat(lookEverySecond(21, Allocator.NOWHERE, members)).containsExactly(1);
  }

  @Test
  void check_neverAdmittedThoughNoMemberIsLost_startsOver() {
    var other = new MemberView<>(1, false, true, false, false, Stage.UP, Set.of());
    var self = new MemberView<>(2, true, true, false, true, Stage.JOINING_OR_LEAVING, Set.of());

    assertThat(lookEverySecond(95, Allocator.ELSEWHERE, List.of(other, self))).isEmpty();
    assertThat(lookEverySecond(96, Allocator.ELSEWHERE, List.of(other, self))).containsExactly(2);
  }

  @Test
  void check_beforeTheTimeout_removesNoMember() {
    var members = with(NEWCOMER, members(2, 0, Set.of(0)));
    assertThat(lookEverySecond(5, Allocator.HERE, members)).isEmpty();
    assertThat(rule.membersToRemove(members, Allocator.HERE, ofSeconds(6))).containsExactly(1);
  }

  /** A node that died long ago is not waited for again. */
  @Test
  void check_lostForLong_isRemovedAsSoonAsAMemberJoins() {
    var members = members(3, 0, Set.of(0, 1));
    assertThat(lookEverySecond(60, Allocator.HERE, members)).isEmpty();
    assertThat(rule.membersToRemove(with(NEWCOMER, members), Allocator.HERE, ofSeconds(61)))
        .containsExactly(2);
  }

  @Test
  void check_memberCameBackInBetween_timeoutRestarts() {
    var one = with(NEWCOMER, members(2, 0, Set.of(0)));
    var both = with(NEWCOMER, members(2, 0, Set.of(0, 1)));
    lookEverySecond(4, Allocator.HERE, one);
    rule.membersToRemove(both, Allocator.HERE, ofSeconds(5));

    assertThat(rule.membersToRemove(one, Allocator.HERE, ofSeconds(6))).isEmpty();
    assertThat(rule.membersToRemove(one, Allocator.HERE, ofSeconds(7))).isEmpty();
  }

  @Test
  void check_unreachableButSeesGossip_staysForever() {
    var badlyConnected = new MemberView<>(1, false, false, true, true, Stage.UP, Set.of());

    assertThat(lookEverySecond(600, Allocator.HERE, List.of(self(), badlyConnected, NEWCOMER)))
        .isEmpty();
  }

  @Test
  void check_selfReportedUnreachableByOthers_isNotRemoved() {
    var accused = new MemberView<>(0, true, false, false, false, Stage.UP, Set.of());
    var other = new MemberView<>(1, false, true, false, true, Stage.UP, Set.of());

    assertThat(lookEverySecond(600, Allocator.HERE, List.of(accused, other, NEWCOMER))).isEmpty();
  }

  @Test
  void check_alreadyDown_isNotRemovedAgain() {
    var down = new MemberView<>(1, false, false, false, false, Stage.DOWN, Set.of());

    assertThat(lookEverySecond(60, Allocator.HERE, List.of(self(), down, NEWCOMER))).isEmpty();
  }

  /**
   * Two nodes lost power, one after the other. The first is back, and its previous process must
   * leave the cluster before it can join. That requires the cluster to converge without the second
   * node.
   */
  @Test
  void check_newcomersPreviousProcessIsStillAMember_otherLostMembersAreRemoved() {
    var last = new MemberView<>(1, false, false, true, false, Stage.DOWN, Set.of());
    var lost = new MemberView<>(2, false, false, true, false, Stage.UP, Set.of());

    assertThat(lookEverySecond(10, Allocator.HERE, List.of(self(), last, lost))).containsExactly(2);
  }

  /** The oldest member died just after another had joined, and no other member will ever join. */
  @Test
  void check_memberIsStillStarting_lostMembersAreRemoved() {
    var oldest = new MemberView<>(1, false, false, true, false, Stage.UP, Set.of());
    var joined = new MemberView<>(2, false, true, false, true, Stage.STARTING, Set.of());

    assertThat(lookEverySecond(10, Allocator.HERE, List.of(oldest, self(), joined)))
        .containsExactly(1);
    // The starting member counts like any other when no allocator is active.
    assertThat(lookEverySecond(20, Allocator.NOWHERE, List.of(oldest, self(), joined)))
        .containsExactly(1);
    var lostAtOnce = new MemberView<>(2, false, false, true, false, Stage.STARTING, Set.of());
    assertThat(lookEverySecond(600, Allocator.HERE, List.of(oldest, self(), lostAtOnce))).isEmpty();
  }

  @Test
  void check_afterOwnPause_everyMemberGetsANewGracePeriod() {
    var all = with(NEWCOMER, members(3, 0, Set.of(0, 1, 2)));
    var alone = with(NEWCOMER, members(3, 0, Set.of(0)));
    rule.membersToRemove(all, Allocator.HERE, ofSeconds(1));
    rule.membersToRemove(alone, Allocator.HERE, ofSeconds(2));

    // This speaker was paused for half a minute; the first check shows all members as unreachable.
    assertThat(rule.membersToRemove(alone, Allocator.HERE, ofSeconds(32))).isEmpty();
    assertThat(rule.membersToRemove(alone, Allocator.HERE, ofSeconds(33))).isEmpty();
    assertThat(rule.membersToRemove(all, Allocator.HERE, ofSeconds(34))).isEmpty();
  }

  /**
   * Each row has the second from which each of the two detectors suspects node 1, as unreachable or
   * as sending no heartbeats; 99 means never.
   */
  @ParameterizedTest(name = "unreachable from {0}, silent from {1}: removed at {2}")
  @CsvSource({
    "1,1,3",
    "1,99,6",
    "1,2,4",
    "1,4,6",
    "1,9,6",
    "4,1,6",
    "99,1,99",
    "99,99,99",
  })
  void check_twoDetectorsAgree_removesSoonerThanWithOne(int unreachable, int silent, int removed) {
    int seen = 99;
    for (int second = 1; second < 30 && seen == 99; second++) {
      var one =
          new MemberView<>(
              1, false, second < unreachable, second >= silent, false, Stage.UP, Set.of());
      var now = ofSeconds(second);
      seen =
          rule.membersToRemove(List.of(self(), one, NEWCOMER), Allocator.HERE, now).isEmpty()
              ? 99
              : second;
    }

    assertThat(seen).isEqualTo(removed);
  }

  /**
   * Member 1 is lost, and had reported another member as unreachable: 0 is this speaker, 2 is
   * alive, and 3 is lost as well. The test uses Herald's default timeouts; 99 means never.
   */
  @ParameterizedTest(name = "accuses {0} from {1}, silent {2}, sees gossip {3}: removed at {4}")
  @CsvSource({
    "2,  1, true,  false, 11",
    "0,  1, true,  false, 11",
    "2,  1, false, false, 31",
    "3,  1, true,  false, 99",
    // When a partition heals, the other side's reports arrive first.
    "2, 60, true,  false, 70",
    "2, 60, false, false, 90",
    // Only the link between the two is cut.
    "2,  1, true,  true,  99",
  })
  void check_lostMemberReportedALiveOneUnreachable_onlyTheLostOneIsRemoved(
      int accused, int from, boolean silent, boolean seesGossip, int removed) {
    var waitTimeout = new DowningRule.Timeouts(ofSeconds(30), ofSeconds(2));
    rule = new DowningRule<>(waitTimeout, ofSeconds(2), Duration.ZERO);
    var living = new MemberView<>(2, false, accused != 2, false, true, Stage.UP, Set.of());
    var dead = new MemberView<>(3, false, false, true, false, Stage.UP, Set.of());
    int seen = 99;
    for (int second = 1; second < 99 && seen == 99; second++) {
      Set<Integer> accuses = second < from ? Set.of() : Set.of(accused);
      var lost = new MemberView<>(1, false, false, silent, seesGossip, Stage.UP, accuses);
      var members = List.of(self(), lost, living, dead);
      var named = rule.membersToRemove(members, Allocator.HERE, ofSeconds(second));
      assertThat(named).isSubsetOf(1);
      seen = named.isEmpty() ? 99 : second;
    }

    assertThat(seen).isEqualTo(removed);
  }

  /** A large cluster may need longer than the timeout to retract all reports after a partition. */
  @ParameterizedTest(name = "silent {0}: removed at {1}")
  @CsvSource({"true, 6", "false, 12"})
  void check_membersAreComingBack_reporterThatSendsHeartbeatsGetsMoreTime(
      boolean silent, int removed) {
    var accused = new MemberView<>(50, false, false, false, true, Stage.UP, Set.<Integer>of());
    var reporter = new MemberView<>(51, false, false, silent, false, Stage.UP, Set.of(50));
    int second = 0;
    Set<Integer> named = Set.of();
    while (named.isEmpty() && second < 60) {
      second++;
      var others = members(9, 0, range(0, second < 2 ? 6 : 9));
      named =
          rule.membersToRemove(
              with(reporter, with(accused, others)), Allocator.HERE, ofSeconds(second));
    }

    assertThat(named).containsExactly(51);
    assertThat(second).isEqualTo(removed);
  }

  /**
   * Runs the check every second, starting at the first; {@link #rule} keeps the resulting state.
   */
  private Set<Integer> lookEverySecond(
      int seconds, Allocator allocator, List<MemberView<Integer>> members) {
    rule = new DowningRule<>(TIMEOUTS, ofSeconds(2), Duration.ZERO);
    var removed = new HashSet<Integer>();
    for (int second = 1; second <= seconds; second++) {
      removed.addAll(rule.membersToRemove(members, allocator, ofSeconds(second)));
    }
    return removed;
  }

  private static Set<Integer> range(int from, int to) {
    return Set.copyOf(IntStream.range(from, to).boxed().toList());
  }

  private static List<MemberView<Integer>> with(
      MemberView<Integer> one, List<MemberView<Integer>> members) {
    var all = new ArrayList<>(members);
    all.add(one);
    return all;
  }

  private static List<MemberView<Integer>> members(int size, int self, Set<Integer> reachable) {
    return IntStream.range(0, size)
        .mapToObj(
            i ->
                new MemberView<>(
                    i,
                    i == self,
                    reachable.contains(i),
                    false,
                    reachable.contains(i),
                    Stage.UP,
                    Set.of()))
        .toList();
  }

  private static MemberView<Integer> self() {
    return new MemberView<>(0, true, true, false, true, Stage.UP, Set.of());
  }
}
