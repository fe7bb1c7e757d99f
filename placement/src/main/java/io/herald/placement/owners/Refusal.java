package io.herald.placement.owners;

import io.herald.model.config.L2Advertisement;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The reason why a node may not announce an address with ARP or NDP. In messages, the text of each
 * constant follows the node's name.
 */
public enum Refusal {
  /**
   * The node has a pod that the Service requires, but no live speaker. This constant is first
   * because messages list the reasons in this order, and a long message is truncated.
   */
  NO_SPEAKER("an endpoint serves there, but it has no working speaker"),
  NOT_SELECTED("no matching L2Advertisement selects it"),
  ON_ANOTHER_NODE("another node has the address on an interface"),
  NETWORK_UNAVAILABLE("its condition NetworkUnavailable is true"),
  NO_LOCAL_ENDPOINT("externalTrafficPolicy is Local and no endpoint serves there"),
  FAILS_CHECK("it fails a node check that another node passes"),
  SERVES_FEWER("another node serves more of the Services that share the address"),
  EXCLUDED("it has the label node.kubernetes.io/exclude-from-external-load-balancers"),
  NO_SUCH_INTERFACE("none of the interfaces that the L2Advertisement names exists there"),
  NO_USABLE_INTERFACE(
      "no interface for the address is up, has a carrier and supports its IP family"),
  NOT_ON_LINK("none of its interfaces has the address in its subnet");

  static final String ASK_DOCTOR =
      "run \"kubectl herald doctor\" to find out why a speaker does not work";

  private final String text;

  Refusal(String text) {
    this.text = text;
  }

  @Override
  public String toString() {
    return text;
  }

  /**
   * Returns advice for operators on how to remove this reason. {@code advertisements} names the
   * L2Advertisements that apply to the address.
   */
  private String fix(String advertisements) {
    return switch (this) {
      case NO_SPEAKER -> ASK_DOCTOR;
      case NOT_SELECTED ->
          "correct spec.nodeSelectors of "
              + advertisements
              + ", or give a node the labels that they select";
      case ON_ANOTHER_NODE -> "ask for an address that no node has on an interface";
      case NETWORK_UNAVAILABLE -> "repair the node's network plugin";
      case NO_LOCAL_ENDPOINT ->
          "run its pods on a node that may announce it, or set externalTrafficPolicy: Cluster";
      case FAILS_CHECK -> "repair the node that fails the check";
      case SERVES_FEWER -> "run the pods of the Services that share the address on the same nodes";
      case EXCLUDED -> "remove that label from a node";
      case NO_SUCH_INTERFACE -> "correct or remove spec.interfaces of " + advertisements;
      case NO_USABLE_INTERFACE ->
          "connect the node's interface, or see its speaker's log for why the interface is not used";
      case NOT_ON_LINK -> "give the node an address in that subnet";
    };
  }

  /**
   * Returns the advice on how to remove each of the given reasons, joined by "or", since one
   * eligible node is enough to announce the address.
   */
  static String fixes(Collection<Refusal> refusals, List<L2Advertisement> advertisements) {
    String names = names(advertisements);
    return refusals.stream()
        .sorted()
        .distinct()
        .map(refusal -> refusal.fix(names))
        .collect(Collectors.joining(", or "));
  }

  /**
   * Returns a phrase that names the advertisements in a message, such as "L2Advertisement a, b".
   */
  static String names(List<L2Advertisement> advertisements) {
    return "L2Advertisement "
        + Unannounced.names(
            advertisements.stream().map(L2Advertisement::name).sorted().distinct().toList());
  }
}
