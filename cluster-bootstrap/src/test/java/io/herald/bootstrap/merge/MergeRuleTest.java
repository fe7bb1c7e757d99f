package io.herald.bootstrap.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.bootstrap.merge.MergeRule.Verdict;
import io.herald.model.plan.MemberId;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MergeRuleTest {

  @ParameterizedTest(name = "own {0} {1}, foreign {2} {3}: {4}")
  @CsvSource(
      textBlock =
          """
          # id, members, id, members, verdict
          1, 1, 2, 2, REJOIN
          2, 2, 1, 1, STAY
          1, 1, 2, 1, REJOIN
          2, 1, 1, 1, STAY
          1, 2, 2, 3, REJOIN
          2, 3, 1, 2, STAY
          2, 2, 1, 3, REJOIN
          1, 2, 1, 2, SAME
          0, 0, 1, 2, WAIT
          1, 2, 0, 0, WAIT
          """)
  void decide_twoClusters_givesVerdict(int ownId, int own, int id, int size, Verdict verdict) {
    var foreign = cluster(id, size, ownId == id ? "own" : "foreign");

    assertThat(MergeRule.decide(cluster(ownId, own, "own"), foreign)).isEqualTo(verdict);
  }

  @Test
  void decide_oneSideStillCountsTheOther_waits() {
    var survivor = new ClusterSummary(Optional.of(new UUID(0, 1)), Set.of("a#1"));
    var stale = new ClusterSummary(Optional.of(new UUID(0, 2)), Set.of("a#1", "b#1"));

    assertThat(MergeRule.decide(survivor, stale)).isEqualTo(Verdict.WAIT);
    assertThat(MergeRule.decide(stale, survivor)).isEqualTo(Verdict.WAIT);
  }

  @Test
  void decide_otherSideKnowsAnEarlierIncarnation_doesNotWait() {
    var restarted = new ClusterSummary(Optional.of(new UUID(0, 1)), Set.of("a#2"));
    var other = new ClusterSummary(Optional.of(new UUID(0, 2)), Set.of("a#1", "b#1"));

    assertThat(MergeRule.decide(restarted, other)).isEqualTo(Verdict.REJOIN);
  }

  @Property
  void decide_anyTwoClusters_exactlyOneYields(
      @ForAll @IntRange(min = 1, max = 9) int leftId,
      @ForAll @IntRange(min = 11, max = 19) int rightId,
      @ForAll @IntRange(min = 1, max = 5) int left,
      @ForAll @IntRange(min = 1, max = 5) int right) {
    var one = cluster(leftId, left, "left");
    var two = cluster(rightId, right, "right");

    assertThat(Set.of(MergeRule.decide(one, two), MergeRule.decide(two, one)))
        .isEqualTo(Set.of(Verdict.REJOIN, Verdict.STAY));
  }

  @Property
  void summaryFormat_anySummary_survivesARoundTrip(@ForAll @IntRange(max = 5) int size) {
    var summary = cluster(size, size, "node");

    assertThat(SummaryFormat.read(SummaryFormat.write(summary).toString())).isEqualTo(summary);
  }

  private static ClusterSummary cluster(int id, int size, String name) {
    if (id == 0) {
      return new ClusterSummary(Optional.empty(), Set.of());
    }
    var members =
        IntStream.range(0, size).mapToObj(i -> name + i + ":7946#1").collect(Collectors.toSet());
    return new ClusterSummary(Optional.of(new UUID(0, id)), members);
  }

  /**
   * This speaker is a1: host a, incarnation 1. The speaker at b answers. Members are listed oldest
   * first; "?" marks an unreachable one, "+" one that is still joining.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                                   | own             | foreign      | verdict      | removed
          only the link to it is cut               | a1 b1? c1       | a1 b1 c1     | SAME         |
          it has not heard of our admission        | b1? c1 a1       | b1 c1 a1+    | SAME         |
          we are joining, and it is slow           | b1? a1+         | b1 a1+       | SAME         |
          we are joining, and it has not heard     | b1? c1 a1+      | b1 c1        | WAIT         |
          it has removed us                        | a1 b1? c1?      | b1 c1        | REJOIN       |
          it has removed us, and is no smaller     | a1 b1?          | b1           | REJOIN       |
          it has removed us, and is smaller        | a1 b1? c1       | b1           | REMOVE       | b1
          it has removed us, heartbeats go on      | a1 b1 c1 d1 e1  | b1 c1        | REJOIN       |
          we have removed it                       | a1              | a1 b1        | WAIT         |
          it is a removed speaker's stale view     | c1 a1           | b1 c1 d1     | WAIT         |
          it has restarted and joined nobody       | a1 b1?          |              | WAIT         |
          it has restarted in another cluster      | a1 b1? c1? d1?  | b2 c2        | REMOVE       | b1 c1
          both still list a dead member            | c1? a1          | b1 c1        | REMOVE       | c1
          no full member is left in reach          | c1? a1+ d1+     | b1           | REJOIN       |
          no full member is left at all            | a1+             | b1           | REJOIN       |
          our full members decide                  | c1 a1+          | b1 d1 e1     | WAIT         |
          we have joined nobody                    |                 | b1           | WAIT         |
          it is larger                             | a1              | b1 c1        | REJOIN       |
          it is larger without our old incarnation | a1              | b1 a0 c1     | REJOIN       |
          it is larger only by old incarnations    | a1 c1           | b1 a0 c0     | REJOIN_LATER |
          it is smaller                            | a1 c1           | b1           | STAY         |
          """)
  void decide_answer_givesVerdict(
      String description, String own, String foreign, Verdict verdict, String removed) {
    var membership = membership("a1", own);
    var summary =
        foreign == null
            ? ClusterSummary.NONE
            : membership(foreign.substring(0, 2), foreign).summary();

    assertThat(MergeRule.decide(membership, "b", summary)).as(description).isEqualTo(verdict);
    if (verdict == Verdict.REMOVE) {
      assertThat(MergeRule.departed(membership, summary))
          .isEqualTo(Stream.of(removed.split(" ")).map(MergeRuleTest::memberId).toList());
    }
  }

  @Test
  void summaryFormat_joiningMembers_areNotMembersForOlderReleases() {
    var summary = membership("a1", "a1 b1+").summary();
    var json = SummaryFormat.write(summary);

    assertThat(SummaryFormat.read(json.toString())).isEqualTo(summary);
    assertThat(json.get("members").toString()).isEqualTo("[\"a:7946#1\"]");
  }

  /**
   * Only the oldest reachable member looks for non-members, so a dead member must not keep that
   * role.
   */
  @ParameterizedTest
  @CsvSource({"a1 b1, true", "b1 a1, false", "b1? a1 c1, true", "b1? a1+, false"})
  void isOldestReachable_membership_skipsTheUnreachable(String members, boolean oldest) {
    assertThat(membership("a1", members).isOldestReachable()).isEqualTo(oldest);
  }

  /** "~" marks a member that lacks our gossip. */
  static Membership membership(String self, @Nullable String members) {
    return new Membership(
        memberId(self),
        Stream.ofNullable(members)
            .flatMap(all -> Stream.of(all.split(" ")))
            .map(
                one ->
                    new Membership.Entry(
                        memberId(one), !one.contains("+"), !one.contains("?"), !one.contains("~")))
            .toList());
  }

  private static MemberId memberId(String member) {
    return new MemberId(member.charAt(0) + ":7946#" + member.charAt(1));
  }
}
