package io.herald.model.noderules;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.SessionKind;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.table.AddressEntry;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The data that each node's nftables rules need about one announced address, so that they can skip
 * the pods of dead nodes, answer ping, use a virtual MAC address and send replies to a gateway. The
 * allocator replicates a table of these entries to every speaker.
 *
 * @param virtualMac whether the address should be announced with a virtual MAC address, which moves
 *     with it from node to node
 * @param pingSources the client networks whose pings are answered. None of them contains another
 * @param ports the Service ports whose connections may go to pods on other nodes
 * @param gateway the router to which replies from the address are sent; empty if they follow the
 *     node's routing table
 * @param otherPods the pods that {@code ports} does not list. The Optional is empty if the entry
 *     may lack some pods, because there are too many
 * @param probed whether the address's pods may be probed, which any of its Services can forbid
 * @param sampledPorts the TCP ports at which a node reports clients that get no answer. They belong
 *     to the Services that have a ready pod and that the forwarding check can probe
 * @param podNodes the nodes that have a pod of the address. The Optional is empty unless all its
 *     Services have policy {@code Local}, so that no other node can serve it
 */
public record NodeRulesAddress(
    IpAddress address,
    boolean virtualMac,
    List<Cidr> pingSources,
    List<Port> ports,
    Optional<IpAddress> gateway,
    Optional<OtherPods> otherPods,
    boolean probed,
    List<Integer> sampledPorts,
    Optional<PodNodes> podNodes)
    implements AddressEntry {

  /** Creates an entry that lists only the ready pods. */
  public NodeRulesAddress(
      IpAddress address,
      boolean virtualMac,
      List<Cidr> pingSources,
      List<Port> ports,
      Optional<IpAddress> gateway) {
    this(
        address,
        virtualMac,
        pingSources,
        ports,
        gateway,
        Optional.empty(),
        true,
        List.of(),
        Optional.empty());
  }

  public NodeRulesAddress withSampledPorts(List<Integer> next) {
    return new NodeRulesAddress(
        address, virtualMac, pingSources, ports, gateway, otherPods, probed, next, podNodes);
  }

  public NodeRulesAddress withPodNodes(PodNodes next) {
    return new NodeRulesAddress(
        address,
        virtualMac,
        pingSources,
        ports,
        gateway,
        otherPods,
        probed,
        sampledPorts,
        Optional.of(next));
  }

  /** Returns the IP addresses of all pods, or empty if this entry may lack some. */
  public Optional<Set<IpAddress>> allPods() {
    return otherPods.map(
        others -> {
          Set<IpAddress> all = new HashSet<>(others.ready());
          all.addAll(others.unready());
          ports.forEach(port -> port.pods().forEach(pod -> all.add(pod.address())));
          return all;
        });
  }

  public boolean isTerminating(IpAddress pod) {
    return otherPods.isPresent() && otherPods.get().terminating().contains(pod);
  }

  /**
   * Returns whether the pod is listed as not ready. Such a pod may be starting, terminating or
   * failing its readiness probe. It may also have ended, because Kubernetes can go on listing it.
   */
  public boolean isUnready(IpAddress pod) {
    return otherPods.isPresent() && otherPods.get().unready().contains(pod);
  }

  /**
   * The pods that the ports do not list.
   *
   * @param ready the ready pods, such as those of a Service with policy {@code Local}
   * @param terminating those of the other two sets that are terminating
   */
  public record OtherPods(
      Set<IpAddress> ready, Set<IpAddress> unready, Set<IpAddress> terminating) {
    public static final OtherPods NONE = new OtherPods(Set.of(), Set.of(), Set.of());

    public OtherPods {
      ready = Set.copyOf(ready);
      unready = Set.copyOf(unready);
      terminating = Set.copyOf(terminating);
    }

    public int size() {
      return ready.size() + unready.size() + terminating.size();
    }
  }

  /**
   * The nodes that have a pod of an address.
   *
   * @param running the nodes whose pods serve or are terminating
   * @param unready the other nodes. Their pods are not ready, and may have ended
   */
  public record PodNodes(Set<String> running, Set<String> unready) {
    public PodNodes {
      running = Set.copyOf(running);
      unready = Set.copyOf(unready);
    }

    public int size() {
      return running.size() + unready.size();
    }
  }

  /**
   * A Service port and its ready pods.
   *
   * @param selective whether kube-proxy does not treat all clients and pods alike, because the
   *     Service has source ranges, session affinity or topology hints
   * @param affinity whether the Service has session affinity, so that a client must stay with one
   *     pod. Such a port is always selective
   * @param udpSessions false if the Service says that its UDP flows are no sessions
   */
  public record Port(
      ServicePort port, boolean selective, boolean affinity, boolean udpSessions, List<Pod> pods) {

    /** Creates the port of a Service that says nothing about its UDP flows. */
    public Port(ServicePort port, boolean selective, boolean affinity, List<Pod> pods) {
      this(port, selective, affinity, true, pods);
    }

    /** Returns whether this is a UDP port whose flows are sessions. */
    public boolean hasUdpSessions() {
      return SessionKind.of(port, udpSessions).equals(Optional.of(SessionKind.UDP));
    }
  }

  /**
   * A ready endpoint of a Service port.
   *
   * @param node the name of the endpoint's node, or an empty string if the endpoint is outside the
   *     cluster
   */
  public record Pod(IpAddress address, int port, String node) {}
}
