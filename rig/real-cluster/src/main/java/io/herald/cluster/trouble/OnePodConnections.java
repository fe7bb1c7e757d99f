package io.herald.cluster.trouble;

import io.herald.cluster.onepod.Clients;
import io.herald.cluster.onepod.Clients.Group;
import io.herald.cluster.onepod.Clients.Kind;
import io.herald.cluster.onepod.OnePod;
import io.herald.cluster.spread.EchoConnections.Ending;
import io.herald.cluster.spread.EchoConnections.Outcome;
import io.herald.lab.network.LabException;
import io.herald.lab.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Connections to the application with one pod, which stay open until the cluster has recovered from
 * a step. None may hang then, and none may be reset if the step {@link Step#keepsEveryConnection}.
 */
final class OnePodConnections implements AutoCloseable {
  private final Look look;
  private final Step step;
  private final Node podsNode;
  private final Map<String, Set<String>> pod;
  private final boolean mustSurvive;
  private final List<Optional<ProcessHandle>> otherSpeakers;
  private final Clients clients;

  /**
   * Pins one Service away from the pod, which an earlier step may have moved, and connects.
   *
   * @throws LabException if that fails
   */
  OnePodConnections(Look look, Step step) {
    this.look = look;
    this.step = step;
    var application = look.onePod();
    podsNode = application.awaitNode();
    application.pin(OnePod.PINNED, application.otherThan(podsNode));
    pod = look.podsByNode(OnePod.APP);
    mustSurvive = step.keepsEveryConnection() && look.ringsAreFull();
    otherSpeakers = otherSpeakers();
    var addresses =
        OnePod.SERVICES.stream().flatMap(name -> application.awaitAddresses(name).stream());
    clients =
        Clients.open(
            look.cluster().clientHost(), addresses.toList(), List.of(Kind.TALKING, Kind.LISTENING));
  }

  /** Describes the violations. Call it once, when the cluster is healthy again. */
  List<String> broken() {
    try {
      var outcomes = clients.finish();
      var services = look.ledger().addresses();
      var broken = new ArrayList<String>();
      var hung = describe(outcomes, Ending.HUNG, services, "hang, although it answers again");
      if (hung.isEmpty() || !mayHaveForgottenThePod()) {
        broken.addAll(hung);
      } else {
        System.err.printf("step %d: excused by a speaker's restart: %s%n", step.number(), hung);
      }
      var reset = describe(outcomes, Ending.RESET, services, "were reset without a cause");
      if (mustSurvive && !reset.isEmpty() && pod.equals(look.podsByNode(OnePod.APP))) {
        broken.addAll(reset);
      }
      return broken;
    } catch (LabException e) {
      return List.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * datapath/limits.md states this limit: a speaker that restarts during a node's outage can lose
   * the information that the node is dead, and which pods it had.
   */
  private boolean mayHaveForgottenThePod() {
    return step.cuts(look.cluster().nodes().indexOf(podsNode))
        && !otherSpeakers.equals(otherSpeakers());
  }

  private List<Optional<ProcessHandle>> otherSpeakers() {
    return look.cluster().nodes().stream()
        .filter(node -> node != podsNode)
        .map(look.cluster().rig()::speakerProcess)
        .toList();
  }

  /**
   * Returns a line for each group in which connections have this ending.
   *
   * @param services the Service of each address
   */
  static List<String> describe(
      Map<Group, List<Outcome>> outcomes,
      Ending ending,
      Map<String, String> services,
      String what) {
    var lines = new ArrayList<String>();
    outcomes.forEach(
        (group, all) -> {
          long count = all.stream().filter(outcome -> outcome.ending() == ending).count();
          if (count > 0) {
            lines.add(
                "%s: %d of %d %s connections to %s %s"
                    .formatted(
                        services.get(group.address()),
                        count,
                        all.size(),
                        group.kind(),
                        group.address(),
                        what));
          }
        });
    return lines;
  }

  @Override
  public void close() {
    clients.close();
  }
}
