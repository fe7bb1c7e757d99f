package io.herald.allocator.explain;

import io.herald.model.net.IpAddress;
import io.herald.model.problem.Problem;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Optional;

/**
 * What the allocator has decided for one Service. The components' names are those of the JSON
 * fields.
 *
 * @param version the resource version of the Service that was decided on
 * @param ours whether Herald allocates its addresses
 * @param foreign the addresses from elsewhere that Herald announces for it
 * @param foreignRefused why others are not announced, or an empty string
 * @param unannouncedByNodes whether a node that is down or fails a check may explain {@code
 *     unannounced}
 * @param routed whether BGP announces it
 * @param readyNodes the nodes with a ready pod
 * @param nodes whether each node may announce it at layer 2; empty if it is only routed
 * @param leftOut why nodes get no share of it, if it is spread
 * @param problems the problems that an announced Service can have too
 * @param refusesConnections whether none of its ports leads to a pod
 */
public record ServiceAnswer(
    String version,
    boolean ours,
    List<String> foreign,
    String foreignRefused,
    Reason unassigned,
    Reason unannounced,
    boolean unannouncedByNodes,
    boolean routed,
    List<String> readyNodes,
    List<Address> addresses,
    List<Eligibility> nodes,
    List<Pool> pools,
    List<String> leftOut,
    List<Problem> problems,
    boolean refusesConnections) {

  /** Why something did not happen. The cause is empty if it did. */
  public record Reason(String cause, String message, String fix) {
    static final Reason NONE = new Reason("", "", "");

    public boolean exists() {
      return !cause.isEmpty();
    }
  }

  /** An address with its gateway, which may be empty, and the nodes that may not announce it. */
  public record Address(String address, String gateway, List<Refused> refusals) {}

  /** {@code selected} says whether an advertisement selects the node. */
  public record Refused(String node, boolean selected, String reason) {}

  /** {@code may} is "yes", "no", "if no other can" or "unknown". */
  public record Eligibility(String node, String may, String reason) {}

  /** {@code objection} is empty if the pool can serve the Service. */
  public record Pool(String pool, String objection) {}

  public Optional<Address> address(IpAddress wanted) {
    return addresses.stream()
        .filter(address -> address.address().equals(wanted.toString()))
        .findFirst();
  }

  public Optional<Refused> refusal(IpAddress address, String node) {
    return address(address).stream()
        .flatMap(one -> one.refusals().stream())
        .filter(refused -> refused.node().equals(node))
        .findFirst();
  }

  /** Returns the Service with its announced addresses, even those from another controller. */
  public Service asAnnounced(Service service) {
    return ours || foreign.isEmpty()
        ? service
        : service.withIngress(foreign.stream().map(IpAddress::parse).toList());
  }
}
