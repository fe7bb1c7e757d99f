package io.herald.health.deadnodes.verdict;

import io.herald.health.deadnodes.verdict.VerdictAction.RecordAlive;
import io.herald.health.deadnodes.verdict.VerdictEvent.NodesChanged;
import io.herald.health.deadnodes.verdict.VerdictEvent.VoteCast;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.nodes.NodeView;
import io.herald.model.nodes.SpeakerlessNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The state machine with which one speaker decides which nodes are dead. It turns {@link
 * VerdictEvent}s into {@link VerdictAction}s, and keeps a {@link Suspect} for each node from the
 * moment when the node goes silent until it returns. Not thread-safe.
 */
public final class Verdicts {
  /** The role of a speaker in the votes on dead nodes. */
  public enum Role {
    /** The speaker starts votes on silent nodes, and also votes when other speakers ask. */
    INITIATOR,
    /**
     * The speaker starts no votes, because it is configured neither to mark nor to skip the pods of
     * dead nodes. It still votes when other speakers ask.
     */
    VOTER
  }

  private final Role role;
  private final Map<String, Suspect> suspects = new TreeMap<>();

  public Verdicts(Role role) {
    this.role = role;
  }

  /**
   * Applies an event at the time {@code now}, in nanoseconds, and returns the actions that the
   * caller must carry out, in order.
   */
  public List<VerdictAction> handle(VerdictEvent event, Facts facts, long now) {
    Transition step = new Transition(facts, now, suspects, new ArrayList<>());
    if (event instanceof VoteCast vote && vote.alive()) {
      step.emit(new RecordAlive(vote.node()));
    }
    if (event instanceof NodesChanged changed) {
      followEvidence(changed.before(), step);
      followHeartbeats(changed.before(), step);
      followSpeakerless(changed.before(), step);
    } else if (event instanceof VerdictEvent.OfNode ofNode && suspects.containsKey(ofNode.node())) {
      suspects.get(ofNode.node()).handle(ofNode, step);
    }
    return step.actions();
  }

  /**
   * Returns the nodes that a vote has found dead and that have shown no sign of life since. Another
   * speaker's verdict counts only for a node that is silent to this speaker too. Otherwise the node
   * would stay dead here if the message about its return were lost.
   */
  public Set<String> declaredDead() {
    return suspects.keySet().stream()
        .filter(node -> suspects.get(node).isDeclaredDead())
        .collect(Collectors.toUnmodifiableSet());
  }

  public boolean isSuspected(String node) {
    return suspects.containsKey(node);
  }

  public Voters voters(Facts facts) {
    return facts.voters(suspects.keySet());
  }

  private void followHeartbeats(NodeView before, Transition step) {
    Facts facts = step.facts();
    for (String node : new TreeSet<>(facts.view().nodes().keySet())) {
      HeartbeatStatus heartbeat = facts.view().entry(node).heartbeat();
      if (heartbeat.isMissed() && (!facts.isSpeakerless(node) || facts.failsKubeletCheck(node))) {
        suspect(node, step);
      } else if (heartbeat.isArriving() && !before.entry(node).heartbeat().isArriving()) {
        endSuspicion(node, suspect -> suspect.rebootBeforeHeartbeat(facts), step);
      }
    }
    for (String node : new TreeSet<>(before.nodes().keySet())) {
      if (!facts.view().nodes().containsKey(node) && !facts.isSpeakerless(node)) {
        // Stop suspecting a node that has disappeared from the view, because it has been deleted.
        endSuspicion(node, suspect -> Reboot.POSSIBLE, step);
      }
    }
  }

  private void followSpeakerless(NodeView before, Transition step) {
    Facts facts = step.facts();
    for (String node : before.speakerless(SpeakerlessNode::isSilent)) {
      if (!facts.isSpeakerless(node)) {
        // End the vote on a silent node that has dropped out of the probes for nodes without a
        // speaker. The node has been deleted, now runs a speaker, or has another IP address.
        endSuspicion(node, suspect -> Reboot.POSSIBLE, step);
      }
    }
    for (String node : facts.view().speakerless(SpeakerlessNode::isSilent)) {
      if (!facts.view().entry(node).heartbeat().isArriving()) {
        suspect(node, step);
      }
    }
    for (String node : facts.view().speakerless(SpeakerlessNode::answers)) {
      if (isSuspected(node) && !facts.failsKubeletCheck(node)) {
        endSuspicion(node, suspect -> suspect.rebootBeforeAnswer(step.now()), step);
      }
    }
  }

  /**
   * Schedules a vote on each silent node whose kubelet has just been found unresponsive, or whose
   * failure has just been proven, so that the vote does not wait for the next regular probe.
   */
  private void followEvidence(NodeView before, Transition step) {
    NodeView view = step.facts().view();
    suspects.forEach(
        (node, suspect) -> {
          if ((view.failsKubeletCheck(node) && !before.failsKubeletCheck(node))
              || (view.hasFailed(node) && !before.hasFailed(node))) {
            suspect.awaitTurn(step);
          }
        });
  }

  private void suspect(String node, Transition step) {
    if (role == Role.INITIATOR
        && !isSuspected(node)
        && !step.facts().view().awaited().contains(node)) {
      Suspect suspect = new Suspect(node, step.facts(), step.now());
      suspects.put(node, suspect);
      suspect.awaitTurn(step);
      suspects.values().stream()
          .filter(other -> other != suspect)
          .forEach(other -> other.advanceIfFirst(step));
    }
  }

  private void endSuspicion(String node, Function<Suspect, Reboot> reboot, Transition step) {
    step.emit(new RecordAlive(node));
    Suspect suspect = suspects.remove(node);
    if (suspect != null) {
      suspect.endSuspicion(reboot.apply(suspect), step);
    }
  }
}
