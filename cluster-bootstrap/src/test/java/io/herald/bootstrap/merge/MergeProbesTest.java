package io.herald.bootstrap.merge;

import static io.herald.bootstrap.merge.MergeRuleTest.membership;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.plan.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Memberships are written as in {@link MergeRuleTest}. */
class MergeProbesTest {
  private final ClusterView view = new ClusterView();
  private final MergeProbes probes = new MergeProbes(view);

  /** A probed speaker probes back, so two members would otherwise probe each other forever. */
  @Test
  void nextRound_memberHasProbed_isNotProbedBack() {
    view.recordRequester("b");

    assertThat(probes.nextRound(membership("a1", "a1 b1"))).isEmpty();
    assertThat(view.foreignHosts()).isEmpty();
  }

  @Test
  void nextRound_memberHasProbedFromAnIpv6Address_isRecognized() {
    var self = new Membership.Entry(new MemberId("[fd00::1]:7946#1"), true, true, true);
    var other = new Membership.Entry(new MemberId("[fd00::2]:7946#1"), true, true, true);
    view.recordRequester("fd00:0:0:0:0:0:0:2");

    assertThat(probes.nextRound(new Membership(self.memberId(), List.of(self, other)))).isEmpty();
  }

  @Test
  void nextRound_unreachableMembers_areProbedInTurn_andAgainToConfirmARejoin() {
    var own = membership("a1", "a1 b1? c1? d1?");
    assertThat(probes.nextRound(own)).containsExactly("b");
    probes.unanswered("b");
    assertThat(probes.nextRound(own)).containsExactly("c");
    probes.answered(own, "c", membership("c1", "c1 d1").summary());

    assertThat(probes.nextRound(own)).containsExactly("c", "d");
  }

  @Test
  void nextRound_memberLacksOurGossip_isProbedFromTheSecondRound() {
    var own = membership("a1", "a1 b1~");

    assertThat(probes.nextRound(own)).isEmpty();
    assertThat(probes.nextRound(own)).containsExactly("b");
  }

  @Test
  void nextRound_formerMember_isProbedUntilItHasLongBeenSilent() {
    var own = membership("a1", "a1");
    probes.update(membership("a1", "a1 b1?"));
    probes.update(own);

    for (int round = 0; round <= 30; round++) {
      assertThat(probes.nextRound(own)).containsExactly("b");
      probes.unanswered("b");
    }
    assertThat(probes.nextRound(own)).isEmpty();
  }

  @Test
  void answered_speakerWithoutACluster_isNotProbedAgain() {
    var own = membership("a1", "a1");
    view.addForeignHost("b");

    probes.answered(own, "b", ClusterSummary.NONE);

    assertThat(probes.nextRound(own)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"b1 d1 e1, 2", "b1 a0 c0, 4"})
  void answered_largerCluster_rejoinsAfterEnoughConsecutiveAnswers(String members, int answers) {
    var own = membership("a1", "a1 c1");
    var foreign = membership("b1", members).summary();
    probes.answered(own, "b", foreign);
    probes.unanswered("b");

    for (int answer = 1; answer <= answers; answer++) {
      assertThat(probes.answered(own, "b", foreign).rejoinNow()).isEqualTo(answer == answers);
    }
  }

  @Test
  void nextRound_manyForeignSpeakers_areProbedAFewAtATime_andInTurn() {
    var own = membership("a1", "a1");
    List.of("b", "c", "d", "e", "f").forEach(view::addForeignHost);

    assertThat(probes.nextRound(own)).containsExactly("b", "c", "d");
    assertThat(probes.nextRound(own)).containsExactly("b", "e", "f");
    assertThat(probes.nextRound(own)).containsExactly("c", "d", "e");
  }

  @Test
  void update_joiningSpeaker_hasItsClustersIdentityForItsHeartbeats_butNoSummary() {
    List<Optional<UUID>> identities = new ArrayList<>();
    view.onIdentity(identities::add);

    probes.update(membership("b1", "a1 b1+"));

    assertThat(identities)
        .containsExactly(Optional.empty(), membership("a1", "a1 b1+").summary().identity());
    assertThat(view.own()).isEqualTo(ClusterSummary.NONE);
  }
}
