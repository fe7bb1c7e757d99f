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
import org.junit.jupiter.api.Test;

/** Tests the invariants of every decision by trying all combinations of situations. */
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

  private static final List<Optional<Claim>> RIVALS =
      List.of(
          Optional.empty(),
          Row.claim("o", 5),
          Row.claim("s", 6),
          inDoubt(Row.claim("s", 7)),
          Row.claim("o", 7),
          Row.claim("a", 6));

  /** The probe results that allow a node to start answering for a previously announced address. */
  private static final Set<WireProbe> FREE =
      EnumSet.of(WireProbe.NOBODY, WireProbe.PROXY, WireProbe.OTHER_HOST);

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

  private static void check(Situation now, Decision decision) {
    boolean answering = now.ownClaim().isPresent();
    long seen = Math.max(now.rivalEpoch(), now.ownEpoch());
    long plan = now.assignment().map(Assignment::epoch).orElse(0L);
    if (decision instanceof Decision.Announce announce) {
      must(isOurs(now), "only the owner announces by the plan's word", now);
      must(announce.epoch() == plan, "with the plan's epoch", now);
      must(announce.epoch() >= now.ownEpoch(), "epochs do not fall", now);
    } else if (decision instanceof Decision.Provisional claim) {
      must(now.assignment().orElseThrow().candidate(ME).isPresent(), "a candidate", now);
      must(claim.epoch() > plan && claim.epoch() >= now.ownEpoch(), "epochs do not fall", now);
      boolean fresh = claim.epoch() != now.ownEpoch();
      must(!fresh || claim.epoch() > seen, "a new claim beats all seen", now);
      must(answering || FREE.contains(now.probe()), "the LAN was asked", now);
      must(answering || isOurs(now) || isGone("o", now), "the owner is gone", now);
    } else if (decision instanceof Decision.HandOver over) {
      must(answering, "only who answers hands over", now);
      must(!over.to().equals(ME) && !now.unableCandidates().contains(over.to()), "to another", now);
      must(over.epoch() > now.ownEpoch() && over.epoch() >= plan, "with a higher epoch", now);
    } else if (decision instanceof Decision.AnswerUntilReplaced) {
      must(answering && !now.betterCandidates().isEmpty(), "only for a better node", now);
    } else if (decision instanceof Decision.StopAnswering && answering) {
      boolean nobodyMay =
          now.assignment().map(assignment -> assignment.candidates().isEmpty()).orElse(true);
      must(nobodyMay || !now.carrier() || isOutranked(now), "not dark by politeness", now);
    }
  }

  private static boolean isOurs(Situation now) {
    return now.assignment().map(assignment -> assignment.isOwnedBy(ME)).orElse(false);
  }

  private static boolean isGone(String node, Situation now) {
    return now.status(node) == NODE_DOWN
        || now.status(node) == RESTARTED
        || now.unableCandidates().contains(node);
  }

  private static boolean isOutranked(Situation now) {
    return now.rival()
        .filter(rival -> ClaimOrder.outranks(rival, now.ownClaim().orElseThrow()))
        .isPresent();
  }

  /** This check is kept simple, because it is called millions of times. */
  private static void must(boolean holds, String what, Situation now) {
    if (!holds) {
      throw new AssertionError(what + ": " + Takeover.decide(now) + " for " + now);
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

  private static Situation answering(Claim own, Claim rival, Assignment plan) {
    return new Situation(
        own.node(),
        Optional.of(plan),
        Map.of(rival.node(), NodeStatus.UP),
        Set.of(),
        false,
        Optional.of(own),
        false,
        Optional.of(rival),
        rival.epoch(),
        WireProbe.NOT_ASKED,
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
            for (Optional<Claim> rival : RIVALS) {
              for (long seen : new long[] {0, 8}) {
                forEachSituation(plan, peers, own, rival, seen, each);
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
      Optional<Claim> rival,
      long seen,
      Consumer<Situation> each) {
    for (WireProbe probe : WireProbe.values()) {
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
                rival,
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
