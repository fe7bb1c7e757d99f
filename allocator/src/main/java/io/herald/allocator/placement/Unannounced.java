package io.herald.allocator.placement;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The reason why an address or one of its Services is not announced or not served. */
public record Unannounced(Cause cause, String message, String fix) {

  /** The fix for nodes without FRR. */
  public static final String ADD_FRR =
      "add FRR to the speakers with bin/install --bgp, the Helm value speaker.frr.enabled=true or the overlay bgp (see docs/bgp.md)";

  /** A longer list would push the fix out of a condition's message. */
  private static final int MAX_NAMES = 10;

  /** Creates a reason with the usual fix for its cause. */
  public Unannounced(Cause cause, String message) {
    this(cause, message, cause.fix);
  }

  /** Joins names with commas, and replaces the end of a long list by its length. */
  public static String names(List<String> names) {
    return names.size() <= MAX_NAMES
        ? String.join(", ", names)
        : String.join(", ", names.subList(0, MAX_NAMES))
            + " and "
            + (names.size() - MAX_NAMES)
            + " more";
  }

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
        .map(entry -> names(entry.getValue()) + ": " + entry.getKey())
        .collect(Collectors.joining("; "));
  }

  Unannounced withPrefix(String what, IpAddress address) {
    return new Unannounced(cause, what.formatted(address) + ": " + message, fix);
  }

  /** Rewords the reason for a Service whose address is announced but not served. */
  public Unannounced unservedAt(IpAddress address) {
    return withPrefix("IP \"%s\" is not served", address);
  }

  /** Returns the message followed by the fix. */
  @Override
  public String toString() {
    return message + "; " + fix;
  }

  /** The cause as a single word, which is the same as MetalLB's where MetalLB has one. */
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
        "make spec.localPref equal, or give them different aggregation lengths, peers or"
            + " serviceSelectors"),
    NO_PEER("NoPeer", "", "create a BGPPeer whose spec.nodeSelectors match these nodes"),
    NO_ROUTER("NoRouter", "", ADD_FRR + ", or create an L2Advertisement for the pool"),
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

    /** Returns the path of the Service's field that is at fault, or an empty string. */
    public String field() {
      return field;
    }

    @Override
    public String toString() {
      return text;
    }
  }
}
