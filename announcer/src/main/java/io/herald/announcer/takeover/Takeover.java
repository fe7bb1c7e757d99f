package io.herald.announcer.takeover;

import io.herald.announcer.takeover.Decision.Announce;
import io.herald.announcer.takeover.Decision.AnswerUntilReplaced;
import io.herald.announcer.takeover.Decision.HandOver;
import io.herald.announcer.takeover.Decision.Hold;
import io.herald.announcer.takeover.Decision.Probe;
import io.herald.announcer.takeover.Decision.Provisional;
import io.herald.announcer.takeover.Decision.StopAnswering;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import java.util.Optional;

/**
 * Decides whether this node should answer for an address. In {@link #decide}, the first rule that
 * applies wins. {@code announcer/DESIGN.md} has the full table, and a test compares the two.
 *
 * <p>An owner that was never heard is assumed to be alive, since this node may have just started.
 * An earlier standby that was never heard is skipped: waiting for it could leave the address
 * unanswered, and if both nodes answer, epochs and names settle the conflict.
 */
public final class Takeover {
  private final Situation situation;
  private final Assignment assignment;

  private Takeover(Situation situation, Assignment assignment) {
    this.situation = situation;
    this.assignment = assignment;
  }

  /** Decides what this node does about an address. */
  public static Decision decide(Situation situation) {
    return situation
        .assignment()
        .map(assignment -> new Takeover(situation, assignment).decide())
        .orElseGet(() -> new StopAnswering("no Service holds it"));
  }

  /**
   * Returns whether a hand-over from {@code sender} is outdated because another node answers by
   * now. That happens when the message waited for the cluster to reconnect, and its sender has
   * yielded.
   */
  static boolean isOutdatedHandOver(Situation situation, String sender) {
    return situation.ownClaim().isEmpty()
        && situation
            .competitor()
            .map(Claim::node)
            .or(() -> situation.assignment().flatMap(Assignment::owner).map(Candidate::node))
            .filter(answerer -> !answerer.equals(sender) && !answerer.equals(situation.node()))
            .filter(answerer -> situation.status(answerer) == NodeStatus.UP)
            .isPresent();
  }

  private Decision decide() {
    if (assignment.candidates().isEmpty()) {
      return new StopAnswering("no node may announce it");
    }
    if (!situation.carrier()) {
      return new StopAnswering("no carrier");
    }
    Optional<Claim> competitor = winningCompetitor();
    if (competitor.isPresent()) {
      return new StopAnswering(
          "node " + competitor.get().node() + " answers with epoch " + competitor.get().epoch());
    }
    if (!situation.eligible()) {
      return isAnswering()
          ? handOverToAny("this node is not eligible")
          : new StopAnswering("not eligible");
    }
    if (isAnswering() && !situation.betterCandidates().isEmpty()) {
      return stepBack();
    }
    if (assignment.isOwnedBy(situation.node())) {
      return planned();
    }
    return isAnswering() ? answeringUnplanned() : silentUnplanned();
  }

  /**
   * Returns the claim that this node has to yield to. A node that answers also yields to a node
   * that seems down, since its claim did arrive, and the LAN must be probed before overriding it.
   */
  private Optional<Claim> winningCompetitor() {
    return outrankingClaim()
        .filter(
            competitor ->
                isAnswering() || situation.status(competitor.node()) != NodeStatus.NODE_DOWN);
  }

  /** The claim of another node that outranks ours or, while we are silent, the plan's. */
  private Optional<Claim> outrankingClaim() {
    Claim planned = new Claim(assignment.address(), owner(), assignment.epoch(), false);
    boolean confirmed =
        assignment.isOwnedBy(situation.node()) && assignment.epoch() >= situation.ownEpoch();
    Claim effectiveClaim = situation.ownClaim().filter(own -> !confirmed).orElse(planned);
    return situation
        .competitor()
        .filter(competitor -> ClaimOrder.outranks(competitor, effectiveClaim));
  }

  // ---- this node cannot carry the traffic, and another can

  /**
   * A node that has lost its address or routes may be unreachable. Its standby then considers it
   * dead and probes for the address, so this node has to ignore such probes from the start. If the
   * loss lasts and the node is still heard, it hands the address over itself. In both cases it
   * answers until another node does.
   */
  private Decision stepBack() {
    String reason = "this node lacks an address or a route that others have";
    return assignment.candidates().stream()
        .map(Candidate::node)
        .filter(
            node -> situation.hasBetterAlternative() && situation.betterCandidates().contains(node))
        .filter(node -> situation.status(node) == NodeStatus.UP)
        .findFirst()
        .<Decision>map(node -> new HandOver(node, handOverEpoch(node), reason))
        .orElseGet(() -> new AnswerUntilReplaced(reason));
  }

  // ---- the plan names this node

  private Decision planned() {
    long epoch = Math.max(assignment.epoch(), situation.ownEpoch());
    if (situation.competitorEpoch() > epoch || outrankingClaim().isPresent()) {
      // The node that had that epoch is gone or in doubt, and must not win with it later.
      Decision above =
          new Provisional(
              nextEpoch(), "planned, above the epoch " + situation.competitorEpoch() + " seen");
      return isAnswering() ? above : ifFree(above);
    }
    if (epoch > assignment.epoch()) {
      return new Provisional(epoch, "planned, ahead of the plan's epoch");
    }
    if (!isAnswering() && situation.resuming()) {
      // Another node may have taken over since the plan was made.
      return ifFree(new Announce(epoch, "planned, after a silence"));
    }
    return situation.isNew()
        ? ifFree(new Announce(epoch, "planned, new to the LAN"))
        : new Announce(epoch, "planned");
  }

  // ---- the plan names another node

  private Decision answeringUnplanned() {
    Optional<String> first = firstInLine();
    if (first.isEmpty()) {
      return new Hold("nobody else can answer");
    }
    String node = first.get();
    boolean ahead =
        situation.ownEpoch() > assignment.epoch()
            && assignment.candidate(situation.node()).isPresent();
    if (node.equals(situation.node())) {
      return ahead ? holding() : new Provisional(nextEpoch(), ownerIsGone());
    }
    if (!ahead) {
      return new HandOver(node, handOverEpoch(node), "the plan says node " + node);
    }
    return giveBack() ? new HandOver(owner(), nextEpoch(), "the owner is alive") : holding();
  }

  private Decision holding() {
    return situation.probe() == WireProbe.SPEAKER && isAble(owner())
        ? new HandOver(owner(), nextEpoch(), "the owner still answers on the LAN")
        : new Provisional(situation.ownEpoch(), "holding until the plan confirms");
  }

  /** Whether the owner should have its address back although we took it over. */
  private boolean giveBack() {
    boolean back = situation.status(owner()) == NodeStatus.UP && situation.ownerSettled();
    return isAble(owner()) && (back || situation.probe() == WireProbe.SPEAKER);
  }

  private Decision silentUnplanned() {
    if (assignment.candidate(situation.node()).isEmpty()) {
      return new StopAnswering("not a candidate");
    }
    String node = firstInLine().orElseThrow();
    if (node.equals(situation.node())) {
      return ifFree(new Provisional(nextEpoch(), ownerIsGone()));
    }
    return node.equals(owner()) && situation.status(node) == NodeStatus.LEAVING
        ? new Hold("the owner is leaving and hands over")
        : new StopAnswering("node " + node + " comes first");
  }

  /** The first candidate that may be alive: the owner unless suspected, a standby that is heard. */
  private Optional<String> firstInLine() {
    return assignment.candidates().stream()
        .map(Candidate::node)
        .filter(this::mayAnswer)
        .findFirst();
  }

  private boolean mayAnswer(String node) {
    return isAble(node)
        && switch (situation.status(node)) {
          case UP -> true;
          case LEAVING, SPEAKER_DOWN -> node.equals(owner()) && !isAnswering();
          case UNKNOWN -> node.equals(owner());
          case NODE_DOWN, RESTARTED -> false;
        };
  }

  private boolean isAble(String node) {
    return !situation.unableCandidates().contains(node);
  }

  // ---- probing the LAN

  /**
   * Claims the address unless the LAN shows that it is taken. An address in use is defended against
   * another host (RFC 5227, section 2.4); a new one is left to that host.
   */
  private Decision ifFree(Decision claim) {
    String reason = claim.reason();
    // A speaker that still answers for an address that is new to the plan has not read the plan
    // yet.
    boolean leftOver = situation.isNew() && !situation.resuming();
    return switch (situation.probe()) {
      case NOT_ASKED -> new Probe(reason);
      case ASKED -> new Hold("the LAN is asked: " + reason);
      case SPEAKER -> leftOver ? claim : new Hold("a speaker answers on the LAN: " + reason);
      case OTHER_HOST -> situation.isNew() ? new StopAnswering("another host holds it") : claim;
      case NOBODY, PROXY -> claim;
    };
  }

  // ---- handing the address over

  private Decision handOverToAny(String reason) {
    return assignment.candidates().stream()
        .map(Candidate::node)
        .filter(node -> !node.equals(situation.node()) && isAble(node))
        .filter(node -> situation.status(node) == NodeStatus.UP)
        .findFirst()
        .<Decision>map(node -> new HandOver(node, handOverEpoch(node), reason))
        .orElseGet(() -> new Hold("nobody else can answer, though " + reason));
  }

  /** The plan's epoch if the plan names that node, else one above all that were seen. */
  private long handOverEpoch(String to) {
    boolean planned = to.equals(owner()) && assignment.epoch() > situation.ownEpoch();
    return planned ? assignment.epoch() : nextEpoch();
  }

  private long nextEpoch() {
    return Claim.epochAfter(
        Math.max(assignment.epoch(), Math.max(situation.ownEpoch(), situation.competitorEpoch())));
  }

  private boolean isAnswering() {
    return situation.ownClaim().isPresent();
  }

  private String owner() {
    return assignment.candidates().get(0).node();
  }

  private String ownerIsGone() {
    return "owner "
        + owner()
        + (isAble(owner()) ? " is gone" : " fails a check or has no usable interface");
  }
}
