package io.herald.cluster.week;

import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * What the clients and Kubernetes showed during a step. Nothing in it comes from Herald's state.
 *
 * @param probes the short connections to the node ports
 * @param movedOnRequest the addresses that the operator asked Herald to move
 * @param lost the ports that their Services no longer had at that address when the step ended
 * @param vanished the pods that ended without closing their connections
 * @param cilium whether Cilium forwards the Services in place of kube-proxy
 */
public record Observation(
    boolean nodeRules,
    List<Visit> visits,
    List<Probe> probes,
    List<Endpoint> endpoints,
    Set<String> movedOnRequest,
    Set<ServicePort> lost,
    Set<String> vanished,
    boolean cilium) {

  /** Creates the observation of a cluster with kube-proxy. */
  public Observation(
      boolean nodeRules,
      List<Visit> visits,
      List<Probe> probes,
      List<Endpoint> endpoints,
      Set<String> movedOnRequest,
      Set<ServicePort> lost,
      Set<String> vanished) {
    this(nodeRules, visits, probes, endpoints, movedOnRequest, lost, vanished, false);
  }

  /** The time of something that has not happened. */
  static final Instant NEVER = Instant.MAX;

  Observation withVanished(Set<String> pods) {
    return new Observation(
        nodeRules, visits, probes, endpoints, movedOnRequest, lost, Set.copyOf(pods), cilium);
  }

  Observation withCilium(boolean used) {
    return new Observation(
        nodeRules, visits, probes, endpoints, movedOnRequest, lost, vanished, used);
  }

  /** An attempt to reach a Service through the node port of one node. */
  public record Probe(ServicePort port, String node, Instant begun, boolean answered) {}

  /**
   * The life of a pod in one Service. Each time is {@link #NEVER} if the step ended before it.
   *
   * @param ready when it was first ready
   * @param withdrawn when it stopped getting new clients, as a terminating pod does
   * @param left when it stopped serving according to its EndpointSlice, or left the slice
   * @param ended when its container exited
   */
  public record Endpoint(
      String service,
      String pod,
      String node,
      Instant ready,
      Instant withdrawn,
      Instant left,
      Instant ended) {

    boolean isReadyAt(Instant time) {
      return !ready.isAfter(time) && withdrawn.isAfter(time);
    }
  }
}
