package io.herald.allocator.placement;

import io.herald.actors.net.IpAddress;
import io.herald.actors.snapshot.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The reason why an address or one of its Services is not announced or not served. */
public record Unannounced(Cause cause, String message) {

  /** Returns the reason for a Service without serving pods. */
  public static Unannounced withoutEndpoints(Service service) {
    return new Unannounced(Cause.NO_ENDPOINTS, "no endpoint of " + service.key() + " serves");
  }

  /** Formats the reasons as a list, each preceded by the nodes that it applies to. */
  public static <R extends Comparable<R>> String listed(Map<String, R> reasons) {
    SortedMap<R, List<String>> nodes = new TreeMap<>();
    reasons.forEach(
        (node, reason) -> nodes.computeIfAbsent(reason, unused -> new ArrayList<>()).add(node));
    return nodes.entrySet().stream()
        .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey())
        .collect(Collectors.joining("; "));
  }

  Unannounced withPrefix(String what, IpAddress address) {
    return new Unannounced(cause, what.formatted(address) + ": " + message);
  }

  /** Rewords the reason for a Service whose address is announced but not served. */
  public Unannounced unservedAt(IpAddress address) {
    return withPrefix("IP \"%s\" is not served", address);
  }

  /** Returns the message followed by the fix. */
  @Override
  public String toString() {
    return message + "; " + cause.fix();
  }

  /** The cause as a single word, which is the same as MetalLB's where MetalLB has one. */
  public enum Cause {
    IP_NOT_ALLOWED("IPNotAllowed", "spec.type", "add the address to a pool"),
    NO_ENDPOINTS(
        "NoEndpoints",
        "spec.selector",
        "look at its pods, and whether its selector matches their labels"),
    NO_MATCHING_ADVERTISEMENT(
        "NoMatchingAdvertisement",
        "spec.type",
        "create an L2Advertisement or a BGPAdvertisement for the pool, or let the serviceSelectors"
            + " of one match"),
    SHARED_IP_WITH_SERVICE_SELECTOR(
        "SharedIPWithServiceSelector",
        "metadata.annotations.metallb.io/allow-shared-ip",
        "remove the annotation or the serviceSelectors"),
    CONFLICTING_ADVERTISEMENTS(
        "ConflictingAdvertisements",
        "metadata.labels",
        "make spec.localPref equal, or give them different aggregation lengths, peers or"
            + " serviceSelectors"),
    NO_PEER(
        "NoPeer",
        "spec.type",
        "create a BGPPeer whose nodeSelectors match these nodes, or correct spec.peers of the"
            + " BGPAdvertisement"),
    NO_ROUTER(
        "NoRouter",
        "spec.type",
        "install one of the overlays with BGP, or create an L2Advertisement for the pool"),
    NO_SESSION(
        "NoSession",
        "spec.type",
        "compare the BGPPeer's address, AS numbers and password with the router's"),
    NO_SUCH_INTERFACE(
        "NoSuchInterface", "spec.type", "correct spec.interfaces of the L2Advertisement"),
    NO_USABLE_INTERFACE(
        "NoUsableInterface", "spec.type", "run a speaker on a node whose network can announce it"),
    NODE_CHECK_FAILED(
        "NodeCheckFailed",
        "spec.type",
        "repair the node, or make another one eligible, for example by running a pod there"),
    NO_NODE_IN_SUBNET(
        "NoNodeInSubnet", "spec.type", "bring back a node in that subnet, or its speaker"),
    NO_ELIGIBLE_NODE("NoEligibleNode", "spec.type", "make one of the nodes eligible");

    private final String text;
    private final String field;
    private final String fix;

    Cause(String text, String field, String fix) {
      this.text = text;
      this.field = field;
      this.fix = fix;
    }

    /** Returns the path of the Service's field that cannot be satisfied. */
    public String field() {
      return field;
    }

    public String fix() {
      return fix;
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
