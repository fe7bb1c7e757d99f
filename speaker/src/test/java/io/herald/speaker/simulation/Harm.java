package io.herald.speaker.simulation;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.SessionKind;
import io.herald.model.sessions.MoveEffects;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * A bug that harms clients, which {@link PlantedBugTest} puts into Herald by changing the result of
 * one method. Herald has had all of them, except for the last two.
 */
public enum Harm {
  /** A silence of 250 ms moves an address, and cuts its sessions. */
  TAKEOVER_DOES_NOT_WAIT(
      "model.sessions.TakeoverHarm.needsProof", "without proof", 2, always(false)),

  /** The pods of a briefly silent node are marked as not ready. */
  MARKS_DO_NOT_WAIT(
      "health.deadnodes.verdict.Suspect.mayMark", "is marked as not ready", 2, always(true)),

  /** A node loses its addresses to a firewall that drops only the probes. */
  UNANSWERED_PROBES_COUNT_AS_PROOF(
      "health.forwarding.FailureProof.isHarmless", "without proof", 131, always(true)),

  /** A node loses its addresses when only its speaker is away. */
  ABSENT_SPEAKER_COUNTS_AS_DEAD_NODE(
      "health.liveness.NodeState.status",
      "without proof",
      26,
      (arguments, status) -> status == NodeStatus.SPEAKER_DOWN ? NodeStatus.NODE_DOWN : status),

  /** A speaker that has just started takes the addresses of a node whose speaker is away too. */
  KUBELETS_ARE_NOT_ASKED(
      "health.liveness.NodeStates.awaitingConfirmation", "without proof", 299, always(List.of())),

  /** An address leaves a node that forwards, because the Node is not Ready or its proxy is down. */
  SUSPICION_MOVES_AT_ANY_COST(
      "placement.owners.RankedNodes.isOnlySuspected", "without proof", 142, always(false)),

  /** An address follows its only pod in a rolling update, and cuts that pod's connections. */
  FOLLOWING_A_POD_CUTS_TCP(Harm.GATE, "TCP", 68, ignores("ALL_PODS_ELSEWHERE", SessionKind.TCP)),

  /**
   * An address with the policy Local goes to a job's pod, which has none of the Service's ports.
   */
  JOB_COUNTS_AS_ENDPOINT(
      "kubernetes.watch.ObjectReader.labels", "new clients", 452, Harm::withoutManager),

  /**
   * A node that is cut off takes over the addresses of all others, and keeps them when it returns.
   */
  CUT_OFF_NODE_TAKES_OVER(
      "health.liveness.OwnConnectivity.explains", "without proof", 31, always(false)),

  /** An allocator that is cut off gives the addresses of the speakers that it misses to others. */
  PLAN_DROPS_UNREACHABLE_OWNERS(
      "allocator.observation.SpeakerWatch$Speakers.missingSpeakers",
      "without proof",
      17,
      always(Map.of())),

  /** A brief loss of the carrier is reported at once, and moves the node's addresses. */
  LOST_CARRIER_DOES_NOT_WAIT(
      "speaker.adapters.OwnReportCore.lossDelay", "without proof", 3, always(Duration.ZERO)),

  CORDON_IGNORES_UDP(Harm.GATE, "UDP", 204, ignores("CORDON", SessionKind.UDP)),
  BALANCE_IGNORES_THE_NODE_RULES(Harm.GATE, "TCP", 584, ignores("BALANCE", SessionKind.TCP));

  /** The method that lists the effects for which the planner refuses a move. */
  private static final String GATE = "placement.owners.MoveGate.unaccepted";

  /** The bug that Herald has now, if any. Only the copies of the classes read it. */
  static Harm planted;

  /** The bugs that would have changed a result, while none was planted. */
  static final Set<Harm> REACHED = EnumSet.noneOf(Harm.class);

  private static final List<Harm> ALL = List.of(values());

  final String method;

  /** A part of the violation's message. */
  final String symptom;

  /**
   * The history that is tried first, because it found the bug when this number was last updated.
   */
  final long seed;

  private final BiFunction<Object[], Object, Object> change;

  Harm(String method, String symptom, long seed, BiFunction<Object[], Object, Object> change) {
    this.method = "io.herald." + method;
    this.symptom = symptom;
    this.seed = seed;
    this.change = change;
  }

  /** Returns what a method returns with the planted bug. */
  public static Object resultOf(String method, Object[] arguments, Object result) {
    if (planted != null) {
      return planted.method.equals(method) ? planted.change.apply(arguments, result) : result;
    }
    for (Harm harm : ALL) {
      if (harm.method.equals(method) && !result.equals(harm.change.apply(arguments, result))) {
        REACHED.add(harm);
      }
    }
    return result;
  }

  private static BiFunction<Object[], Object, Object> always(Object wrong) {
    return (arguments, result) -> wrong;
  }

  private static BiFunction<Object[], Object, Object> ignores(String reason, SessionKind kind) {
    return (arguments, effects) ->
        arguments[0].toString().equals(reason)
            ? ((List<?>) effects)
                .stream().filter(it -> ((MoveEffects.Effect) it).kind() != kind).toList()
            : effects;
  }

  private static Object withoutManager(Object[] arguments, Object labels) {
    Map<?, ?> rest = new HashMap<>((Map<?, ?>) labels);
    JsonObject object = (JsonObject) arguments[0];
    if (Json.objects(object, "ports").isEmpty() && !Json.objects(object, "endpoints").isEmpty()) {
      rest.remove("endpointslice.kubernetes.io/managed-by");
    }
    return rest;
  }
}
