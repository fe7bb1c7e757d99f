package io.herald.placement.owners;

import io.herald.model.net.IpAddress;
import io.herald.model.problem.Fix;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The reason why an address, or one Service at it, is not announced, or is announced by a node that
 * cannot serve its traffic. Operators see it in the Service's condition {@code Announced} and in
 * events.
 */
public record Unannounced(Cause cause, String message, String fix) {

  /**
   * The advice for operators when nodes should use BGP but run no FRR, the routing daemon that
   * Herald needs for it.
   */
  public static final Fix ADD_FRR =
      Fix.text("add FRR to the speakers: ").then(Fix.ENABLE_BGP).then(" (see docs/bgp.md)");

  private static final Fix ADD_ROUTER = ADD_FRR.then(", or create an L2Advertisement for the pool");

  /**
   * The most names that a message lists. A Service condition's message is truncated, and a longer
   * list would push out the advice at its end.
   */
  private static final int MAX_NAMES = 10;

  /** Creates a reason with the default advice for its cause. */
  public Unannounced(Cause cause, String message) {
    this(cause, message, cause.fix);
  }

  /** Returns the advice as a value, which the commands word for the installation. */
  public Fix remedy() {
    return cause == Cause.NO_ROUTER ? ADD_ROUTER : Fix.text(fix);
  }

  /**
   * Joins names with commas. Names beyond {@link #MAX_NAMES} are only counted, as in "and 3 more".
   */
  public static String names(List<String> names) {
    return names.size() <= MAX_NAMES
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, MAX_NAMES))
            + " and "
            + (names.size() - MAX_NAMES)
            + " more";
  }

  public static Unannounced withoutEndpoints(Service service, Endpoints endpoints) {
    String message = "no endpoint of " + service.key() + " serves";
    return endpoints.selectsPodsWithoutPorts()
        ? new Unannounced(
            Cause.NO_ENDPOINTS,
            message + ", because its ready pods have no port with a name in targetPort",
            "check that a pod with that port is ready, or correct targetPort in spec.ports")
        : new Unannounced(Cause.NO_ENDPOINTS, message);
  }

  /**
   * Formats a map from node names to reasons for a message, grouping the nodes by reason: "a, b:
   * first reason; c: second reason".
   */
  public static <R extends Comparable<R>> String listed(Map<String, R> reasons) {
    SortedMap<R, List<String>> nodes = new TreeMap<>();
    reasons.forEach(
        (node, reason) -> nodes.computeIfAbsent(reason, unused -> new ArrayList<>()).add(node));
    return nodes.entrySet().stream()
        .map(entry -> names(entry.getValue()) + ": " + entry.getKey())
        .collect(Collectors.joining("; "));
  }

  Unannounced withPrefix(String what, IpAddress address) {
    return new Unannounced(cause, what.formatted(address) + ": " + message, fix);
  }

  /**
   * Returns a copy whose message begins by saying that {@code address} is not served. It is for a
   * Service whose address is announced, but by a node that cannot deliver the traffic.
   */
  public Unannounced unservedAt(IpAddress address) {
    return withPrefix("IP \"%s\" is not served", address);
  }

  /** Returns the description of the problem, followed by the advice on how to solve it. */
  @Override
  public String toString() {
    return message + "; " + fix;
  }

  /**
   * The kind of problem that keeps an address from being announced or served. {@code toString}
   * returns the one-word reason for the Service's condition, which is MetalLB's word where MetalLB
   * has one.
   */
  public enum Cause {
    IP_NOT_ALLOWED("IPNotAllowed", "", "add the address to spec.addresses of an IPAddressPool"),
    NO_ENDPOINTS(
        "NoEndpoints",
        "spec.selector",
        "make its spec.selector match the labels of its pods, and check that one of them is ready"),
    NO_MATCHING_ADVERTISEMENT(
        "NoMatchingAdvertisement",
        "",
        "create an L2Advertisement or a BGPAdvertisement with the pool in spec.ipAddressPools, or let spec.serviceSelectors of one match"),
    SHARED_IP_WITH_SERVICE_SELECTOR(
        "SharedIPWithServiceSelector",
        "metadata.annotations.metallb.io/allow-shared-ip",
        "remove the annotation or the serviceSelectors"),
    CONFLICTING_ADVERTISEMENTS(
        "ConflictingAdvertisements",
        "",
        "make spec.localPref and spec.asPathPrepend equal, or give them different aggregation lengths, peers or"
            + " serviceSelectors"),
    NO_PEER("NoPeer", "", "create a BGPPeer whose spec.nodeSelectors match these nodes"),
    NO_ROUTER("NoRouter", "", ADD_ROUTER.toString()),
    NO_SESSION(
        "NoSession",
        "",
        "compare that BGPPeer's spec.peerAddress, spec.myASN, spec.peerASN and password with the router's configuration"),
    NO_SUCH_INTERFACE("NoSuchInterface", "", "correct spec.interfaces of the L2Advertisement"),
    NO_USABLE_INTERFACE(
        "NoUsableInterface", "", "run a speaker on a node whose network can announce it"),
    NODE_CHECK_FAILED(
        "NodeCheckFailed",
        "",
        "repair the node, or make another one eligible, for example by running a pod there"),
    NO_NODE_IN_SUBNET("NoNodeInSubnet", "", "bring back a node in that subnet, or its speaker"),
    NO_ELIGIBLE_NODE("NoEligibleNode", "", Refusal.ASK_DOCTOR);

    private final String text;
    private final String field;
    private final String fix;

    Cause(String text, String field, String fix) {
      this.text = text;
      this.field = field;
      this.fix = fix;
    }

    /**
     * Returns the path of the Service's field that causes the problem, such as {@code
     * spec.selector}, or an empty string if no single field does.
     */
    public String field() {
      return field;
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
