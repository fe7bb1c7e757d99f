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
 * Decides whether this node should answer ARP and NDP for an address. The decision is a function of
 * a {@link Situation} alone, and the first rule that applies wins. {@code
 * announcer/takeover-table.md} lists the outcome of every combination, and a test compares it with
 * this class.
 *
 * <p>The first of the address's owner and standbys that is not considered dead answers. An owner
 * that has never sent this node a heartbeat is assumed to be alive, since this node may have just
 * started. An earlier standby that has never sent one is skipped: waiting for it could leave the
 * address unanswered, and if both nodes answer, {@link ClaimOrder} resolves the conflict.
 *
 * <p>After a takeover, this node keeps the address even if the owner returns, because handing it
 * back would end sessions without a reason. Only a newer plan moves it.
 */
public final class Takeover {
  private final Situation situation;
  private final Assignment assignment;

  private Takeover(Situation situation, Assignment assignment) {
    this.situation = situation;
    this.assignment = assignment;
  }

  public static Decision decide(Situation situation) {
    return situation
        .assignment()
        .map(assignment -> new Takeover(situation, assignment).decide())
        .orElseGet(() -> new StopAnswering("no Service holds it"));
  }

  /**
   * Returns whether a hand-over request from the node {@code sender} is outdated because a third
   * node answers for the address. That happens when the request waited for the Akka cluster to
   * reconnect, and its sender has yielded to that node in the meantime.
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
      return yieldToBetterNode();
    }
    if (assignment.isOwnedBy(situation.node())) {
      return decideAsOwner();
    }
    return isAnswering() ? decideAsAnsweringNonOwner() : decideAsSilentNonOwner();
  }

  /**
   * Returns the claim of another node to which this node has to yield the address, if there is one.
   * The claim of a node that seems dead is ignored unless this node is answering too. If it is, it
   * stops, because a node whose message has arrived may well be alive, and it probes the LAN before
   * it takes the address again.
   */
  private Optional<Claim> winningCompetitor() {
    return outrankingClaim()
        .filter(
            competitor ->
                isAnswering() || situation.status(competitor.node()) != NodeStatus.NODE_DOWN);
  }

  /**
   * Returns another node's announcement of the address if it outranks this node's by {@link
   * ClaimOrder}. If this node does not answer, or the plan has confirmed it as the owner, the
   * comparison is with the plan's owner and epoch instead.
   */
  private Optional<Claim> outrankingClaim() {
    Claim planned = new Claim(assignment.address(), owner(), assignment.epoch(), false);
    boolean confirmed =
        assignment.isOwnedBy(situation.node()) && assignment.epoch() >= situation.ownEpoch();
    Claim effectiveClaim =
        situation
            .ownClaim()
            .map(own -> confirmed ? planned.markedInDoubt(own.inDoubt()) : own)
            .orElse(planned);
    return situation
        .competitor()
        .filter(competitor -> ClaimOrder.outranks(competitor, effectiveClaim));
  }

  // ---- This node lacks an IP address or a route for the traffic, and another node has it

  /**
   * Decides how this node gives up an address when it has lost an IP address or a route that a
   * standby still has. Clients get replies until another node answers.
   *
   * <p>The loss may have made this node unreachable. The standby then considers it dead and probes
   * for the address, so this node ignores such probes from the start. If the loss lasts for {@code
   * IpConnectivity.GRACE_PERIOD} and the standby's heartbeats still arrive, this node hands the
   * address over itself.
   */
  private Decision yieldToBetterNode() {
    String reason = "this node lacks an address or a route that others have";
    return assignment.candidates().stream()
        .map(Candidate::node)
        .filter(node -> situation.lossPersists() && situation.betterCandidates().contains(node))
        .filter(node -> situation.status(node) == NodeStatus.UP)
        .findFirst()
        .<Decision>map(node -> new HandOver(node, handOverEpoch(node), reason))
        .orElseGet(() -> new AnswerUntilReplaced(reason));
  }

  // ---- The plan names this node as the owner

  private Decision decideAsOwner() {
    long epoch = Math.max(assignment.epoch(), situation.ownEpoch());
    if (situation.highestKnownEpoch() > epoch || outrankingClaim().isPresent()) {
      // Announce with an epoch above the one that another node has used. That node is dead or took
      // over while it was cut off, and must not win a later conflict with its epoch.
      Decision above =
          new Provisional(
              nextEpoch(),
              "planned, superseding the earlier epoch " + situation.highestKnownEpoch());
      return isAnswering() ? above : ifFree(above);
    }
    if (epoch > assignment.epoch()) {
      return new Provisional(epoch, "planned, with an epoch that the plan does not have yet");
    }
    if (!isAnswering() && situation.resuming()) {
      // Probe before announcing, because another node may have taken over since the plan was made.
      // If a speaker replies, wait for its epoch or for the next plan.
      return ifFree(new Announce(epoch, "planned, resuming after an interruption"));
    }
    return situation.isNew()
        ? ifFree(new Announce(epoch, "planned, new to the LAN"))
        : new Announce(epoch, "planned");
  }

  // ---- The plan names another node as the owner

  private Decision decideAsAnsweringNonOwner() {
    Optional<String> first = firstInLine();
    if (first.isEmpty()) {
      return new Hold("nobody else can answer");
    }
    String node = first.get();
    boolean ahead =
        situation.ownEpoch() > assignment.epoch()
            && assignment.candidate(situation.node()).isPresent();
    if (node.equals(situation.node())) {
      // The allocator can see a restarted speaker rejoin the cluster before this node does. This
      // node keeps answering without a takeover, which would undo the move to that speaker.
      if (!ahead && situation.status(owner()) == NodeStatus.RESTARTED) {
        return new Hold("the new owner's speaker has just started");
      }
      return ahead ? keepUnlessOwnerAnswers() : new Provisional(nextEpoch(), takeoverReason());
    }
    if (!ahead && situation.ownEpoch() > assignment.epoch() && mayHaveOlderPlanThanOwner(node)) {
      return new Hold("the owner has handed it over, and the plan may be outdated");
    }
    if (!ahead) {
      return new HandOver(node, handOverEpoch(node), "the plan says node " + node);
    }
    return keepUnlessOwnerAnswers();
  }

  /**
   * Returns whether the owner may have handed the address to this node under a plan that has not
   * arrived here yet. A speaker that has just started is not even a standby in the older plan.
   */
  private boolean mayHaveOlderPlanThanOwner(String firstInLine) {
    return firstInLine.equals(owner())
        && situation.status(owner()) == NodeStatus.UP
        && !situation.ownerSettled();
  }

  private Decision keepUnlessOwnerAnswers() {
    return situation.probe() == LanProbeState.SPEAKER && isAble(owner())
        ? new HandOver(owner(), nextEpoch(), "the owner still answers on the LAN")
        : new Provisional(situation.ownEpoch(), "keeping the takeover until the plan confirms it");
  }

  private Decision decideAsSilentNonOwner() {
    if (assignment.candidate(situation.node()).isEmpty()) {
      return new StopAnswering("not a candidate");
    }
    String node = firstInLine().orElseThrow();
    if (node.equals(situation.node())) {
      return ifFree(new Provisional(nextEpoch(), takeoverReason()));
    }
    return node.equals(owner()) && situation.status(node) == NodeStatus.LEAVING
        ? new Hold("the owner is leaving and hands over")
        : new StopAnswering("node " + node + " comes first");
  }

  /**
   * Returns the node that should answer: the first of the owner and standbys that is usable and not
   * considered dead. A standby counts only if its heartbeats arrive, whereas the owner also counts
   * if its status is unknown.
   */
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
          // A speaker whose pod is being replaced still accepts an address that the plan gives it.
          // Taking that back would leave the address on a node that may have lost its pods.
          case LEAVING -> node.equals(owner()) && situation.ownEpoch() <= assignment.epoch();
          case SPEAKER_DOWN -> node.equals(owner()) && !isAnswering();
          case UNKNOWN -> node.equals(owner());
          case NODE_DOWN, RESTARTED -> false;
        };
  }

  private boolean isAble(String node) {
    return !situation.unableCandidates().contains(node);
  }

  // ---- Probing the LAN before announcing

  /**
   * Returns the given decision to announce once an ARP or NDP probe has shown that the address is
   * free, and until then a decision to probe or to wait. If a foreign host replies, an address that
   * Herald has announced before is defended (RFC 5227, section 2.4), and a new one is left to that
   * host.
   */
  private Decision ifFree(Decision claim) {
    String reason = claim.reason();
    // Do not wait for a speaker that replies for a newly allocated address. That speaker still
    // answers for the address's previous Service, and will stop when it reads the plan.
    boolean leftOver = situation.isNew() && !situation.resuming();
    return switch (situation.probe()) {
      case NOT_PROBED -> new Probe(reason);
      case PENDING -> new Hold("the LAN is asked: " + reason);
      case SPEAKER -> leftOver ? claim : new Hold("a speaker answers on the LAN: " + reason);
      case OTHER_HOST -> situation.isNew() ? new StopAnswering("another host holds it") : claim;
      case NOBODY, PROXY -> claim;
    };
  }

  // ---- Handing the address over

  private Decision handOverToAny(String reason) {
    return assignment.candidates().stream()
        .map(Candidate::node)
        .filter(node -> !node.equals(situation.node()) && isAble(node))
        .filter(node -> situation.status(node) == NodeStatus.UP)
        .findFirst()
        .<Decision>map(node -> new HandOver(node, handOverEpoch(node), reason))
        .orElseGet(() -> new Hold("nobody else can answer, though " + reason));
  }

  /**
   * Returns the epoch that node {@code to} is to use after a hand-over. That is the plan's epoch if
   * the plan has moved the address to that node, and otherwise one above all known epochs.
   */
  private long handOverEpoch(String to) {
    boolean planned = to.equals(owner()) && assignment.epoch() > situation.ownEpoch();
    return planned ? assignment.epoch() : nextEpoch();
  }

  private long nextEpoch() {
    return Claim.epochAfter(
        Math.max(
            assignment.epoch(), Math.max(situation.ownEpoch(), situation.highestKnownEpoch())));
  }

  private boolean isAnswering() {
    return situation.ownClaim().isPresent();
  }

  private String owner() {
    return assignment.candidates().get(0).node();
  }

  private String takeoverReason() {
    return "owner "
        + owner()
        + (isAble(owner()) ? " is gone" : " fails a check or has no usable interface");
  }
}
