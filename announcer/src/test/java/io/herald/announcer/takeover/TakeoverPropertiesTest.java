package io.herald.announcer.takeover;

import static io.herald.announcer.takeover.Row.ME;
import static io.herald.model.nodes.NodeStatus.NODE_DOWN;
import static io.herald.model.nodes.NodeStatus.RESTARTED;
import static io.herald.model.nodes.NodeStatus.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the invariants of every decision by trying all combinations of situations. */
@Tag("slow")
class TakeoverPropertiesTest {

  /**
   * The possible plans: this node is the owner, the first or the second standby, or not a
   * candidate, or the address has no owner.
   */
  private static final List<Optional<Assignment>> PLANS =
      Stream.concat(
              Stream.of(Optional.<Assignment>empty()),
              Stream.of(
                      List.of(ME, "o", "s"),
                      List.of("o", ME, "s"),
                      List.of("o", "s", ME),
                      List.of("o", "s"),
                      List.<String>of())
                  .map(nodes -> Optional.of(Row.assignment(5, nodes))))
          .toList();

  private static final List<Optional<Claim>> OWN =
      List.of(
          Optional.empty(),
          Row.claim(ME, 4),
          Row.claim(ME, 5),
          Row.claim(ME, 6),
          inDoubt(Row.claim(ME, 6)));

  private static final List<Optional<Claim>> COMPETITORS =
      List.of(
          Optional.empty(),
          Row.claim("o", 5),
          Row.claim("s", 6),
          inDoubt(Row.claim("s", 7)),
          Row.claim("o", 7),
          Row.claim("a", 6));

  /** The probe results that allow a node to start answering for a previously announced address. */
  private static final Set<LanProbeState> FREE =
      EnumSet.of(LanProbeState.NOBODY, LanProbeState.PROXY, LanProbeState.OTHER_HOST);

  private static Optional<Claim> inDoubt(Optional<Claim> claim) {
    return claim.map(sure -> sure.markedInDoubt(true));
  }

  @Test
  void decide_everyCombination_keepsTheInvariants() {
    int[] count = {0};
    forEachSituation(
        situation -> {
          count[0]++;
          check(situation, Takeover.decide(situation));
        });

    assertThat(count[0]).isGreaterThan(500_000);
  }

  private static void check(Situation situation, Decision decision) {
    boolean answering = situation.ownClaim().isPresent();
    long seen = Math.max(situation.highestKnownEpoch(), situation.ownEpoch());
    long plan = situation.assignment().map(Assignment::epoch).orElse(0L);
    if (decision instanceof Decision.Announce announce) {
      must(isOurs(situation), "only the owner announces by the plan's word", situation);
      must(announce.epoch() == plan, "with the plan's epoch", situation);
      must(announce.epoch() >= situation.ownEpoch(), "epochs do not fall", situation);
    } else if (decision instanceof Decision.Provisional claim) {
      must(
          situation.assignment().orElseThrow().candidate(ME).isPresent(), "a candidate", situation);
      must(
          claim.epoch() > plan && claim.epoch() >= situation.ownEpoch(),
          "epochs do not fall",
          situation);
      boolean fresh = claim.epoch() != situation.ownEpoch();
      must(!fresh || claim.epoch() > seen, "a new claim beats all seen", situation);
      must(answering || FREE.contains(situation.probe()), "the LAN was asked", situation);
      must(
          answering || isOurs(situation) || isGone("o", situation), "the owner is gone", situation);
    } else if (decision instanceof Decision.HandOver over) {
      must(answering, "only who answers hands over", situation);
      must(
          !over.to().equals(ME) && !situation.unableCandidates().contains(over.to()),
          "to another",
          situation);
      must(
          over.epoch() > situation.ownEpoch() && over.epoch() >= plan,
          "with a higher epoch",
          situation);
    } else if (decision instanceof Decision.AnswerUntilReplaced) {
      must(
          answering && !situation.betterCandidates().isEmpty(),
          "only for a better node",
          situation);
    } else if (decision instanceof Decision.StopAnswering && answering) {
      boolean nobodyMay =
          situation.assignment().map(assignment -> assignment.candidates().isEmpty()).orElse(true);
      must(
          nobodyMay || !situation.carrier() || isOutranked(situation),
          "not dark by politeness",
          situation);
    }
  }

  private static boolean isOurs(Situation situation) {
    return situation.assignment().map(assignment -> assignment.isOwnedBy(ME)).orElse(false);
  }

  private static boolean isGone(String node, Situation situation) {
    return situation.status(node) == NODE_DOWN
        || situation.status(node) == RESTARTED
        || situation.unableCandidates().contains(node);
  }

  private static boolean isOutranked(Situation situation) {
    return situation
        .competitor()
        .filter(competitor -> ClaimOrder.outranks(competitor, situation.ownClaim().orElseThrow()))
        .isPresent();
  }

  /** This check is kept simple, because it is called millions of times. */
  private static void must(boolean holds, String what, Situation situation) {
    if (!holds) {
      throw new AssertionError(what + ": " + Takeover.decide(situation) + " for " + situation);
    }
  }

  /**
   * Each node has heard the other, and either may have the older plan. At least one keeps
   * answering.
   */
  @Test
  void decide_twoNodesAnswer_neverBothYield() {
    for (Claim one : claims("o")) {
      for (Claim other : claims("s")) {
        for (Assignment plan : plans()) {
          for (Assignment otherPlan : plans()) {
            boolean bothYield =
                Takeover.decide(answering(one, other, plan)) instanceof Decision.StopAnswering
                    && Takeover.decide(answering(other, one, otherPlan))
                        instanceof Decision.StopAnswering;
            assertThat(bothYield).as("%s %s, %s %s", one, plan, other, otherPlan).isFalse();
          }
        }
      }
    }
  }

  private static List<Claim> claims(String node) {
    return Stream.of(4, 5, 6)
        .flatMap(epoch -> Row.claim(node, epoch).stream())
        .flatMap(claim -> Stream.of(claim, claim.markedInDoubt(true)))
        .toList();
  }

  private static List<Assignment> plans() {
    return Stream.of(4, 5, 6)
        .flatMap(
            epoch ->
                Stream.of(List.of("o", "s"), List.of("s", "o"))
                    .map(nodes -> Row.assignment(epoch, nodes)))
        .toList();
  }

  private static Situation answering(Claim own, Claim competitor, Assignment plan) {
    return new Situation(
        own.node(),
        Optional.of(plan),
        Map.of(competitor.node(), NodeStatus.UP),
        Set.of(),
        false,
        Optional.of(own),
        false,
        Optional.of(competitor),
        competitor.epoch(),
        LanProbeState.NOT_PROBED,
        true,
        true,
        Set.of(),
        false);
  }

  private static void forEachSituation(Consumer<Situation> each) {
    for (Optional<Assignment> plan : PLANS) {
      for (NodeStatus owner : NodeStatus.values()) {
        for (NodeStatus standby : NodeStatus.values()) {
          Map<String, NodeStatus> peers = Map.of("o", owner, "s", standby, "a", UNKNOWN);
          for (Optional<Claim> own : OWN) {
            for (Optional<Claim> competitor : COMPETITORS) {
              for (long seen : new long[] {0, 8}) {
                forEachSituation(plan, peers, own, competitor, seen, each);
              }
            }
          }
        }
      }
    }
  }

  private static void forEachSituation(
      Optional<Assignment> plan,
      Map<String, NodeStatus> peers,
      Optional<Claim> own,
      Optional<Claim> competitor,
      long seen,
      Consumer<Situation> each) {
    for (LanProbeState probe : LanProbeState.values()) {
      for (int bits = 0; bits < 96; bits++) {
        each.accept(
            new Situation(
                ME,
                plan,
                peers,
                (bits & 16) != 0 ? Set.of("o") : Set.of(),
                (bits & 1) != 0,
                own,
                (bits & 8) != 0,
                competitor,
                seen,
                probe,
                (bits & 2) != 0,
                (bits & 4) != 0,
                bits < 32 ? Set.of() : Set.of("s"),
                bits >= 64));
      }
    }
  }
}
