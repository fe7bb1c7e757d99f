package io.herald.datapath.pods.ledger;

import io.herald.model.net.IpAddress;
import io.herald.model.net.TcpConnection;
import io.herald.model.snapshot.ServicePort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * The actions that apply the {@link Treatment} of all pods at one moment.
 *
 * @param detours the ports of which some pods are skipped
 * @param held the ports whose packets are dropped if no node knows their connection
 * @param deletions the conntrack entries that must be deleted once the detours are in effect
 * @param probes for each node that is dead or that a held port waits for, the probe of one of its
 *     pods. An answer shows that the pod network still works
 */
public record PodDecisions(
    List<Detour> detours, Set<HeldPort> held, Set<Deletion> deletions, Map<String, Check> probes) {

  /** A TCP port of a Service's address. */
  public record HeldPort(IpAddress address, int port) {}

  /** The conntrack entries that lead from a Service port to one pod, as far as they are covered. */
  public record Deletion(ServicePod pod, ServicePort port, Evidence evidence) {}

  /**
   * A test of whether a pod still runs.
   *
   * @param probePort the pod's port to which a probe must be sent, or empty if it gets no probe
   * @param connections the connections to look up in conntrack, to see which work or have stalled
   */
  public record Check(ServicePod pod, OptionalInt probePort, List<TcpConnection> connections) {}

  static PodDecisions empty() {
    return new PodDecisions(
        new ArrayList<>(),
        new TreeSet<>(Comparator.comparing(HeldPort::address).thenComparingInt(HeldPort::port)),
        new HashSet<>(),
        new HashMap<>());
  }
}
