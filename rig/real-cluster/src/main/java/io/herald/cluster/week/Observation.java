package io.herald.cluster.week;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What the clients and Kubernetes showed during a step. Nothing in it comes from Herald's state.
 *
 * @param nodeRules whether Herald's node rules are installed and preserve connections
 * @param lost the ports that their Services no longer had at that address when the step ended
 */
public record Observation(
    boolean nodeRules,
    List<Visit> visits,
    List<Probe> probes,
    List<Endpoint> endpoints,
    Set<Event> events,
    Set<ServicePort> lost) {

  /** The time of something that has not happened. */
  static final Instant NEVER = Instant.MAX;

  List<Endpoint> endpointsOf(ServicePort port) {
    return endpoints.stream().filter(each -> each.service().equals(port.service())).toList();
  }

  /**
   * An attempt to reach a Service at its address.
   *
   * @param owner the node through which the answer came, if the answer shows that
   * @param workingNodes the nodes whose node ports worked; they are tried only if the address does
   *     not answer at once
   */
  public record Probe(
      ServicePort port,
      Instant begun,
      boolean answered,
      Optional<String> owner,
      Set<String> workingNodes) {}

  /**
   * A period in which a pod belonged to a Service, was not terminating, and was ready according to
   * Kubernetes. A mark that Herald puts on the pod does not end the period.
   *
   * @param withdrawn the end of the period, or {@link #NEVER} if the step ended first
   */
  public record Endpoint(
      String service, String pod, String node, Instant ready, Instant withdrawn) {

    boolean isReadyAt(Instant time) {
      return !ready.isAfter(time) && withdrawn.isAfter(time);
    }
  }
}
