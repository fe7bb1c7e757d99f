package io.herald.allocator.explain;

import io.herald.model.net.IpAddress;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.snapshot.Service;
import io.herald.model.state.AllocatorSection.LastMove;
import java.util.List;
import java.util.Optional;

/**
 * What the allocator has decided for one Service, as it is sent to commands such as {@code
 * explain}. The components' names are those of the JSON fields.
 *
 * @param version the resource version of the Service that the decision is based on
 * @param ours whether Herald allocates the Service's addresses
 * @param foreign the addresses from another controller or {@code externalIPs} that Herald announces
 * @param foreignRefused why Herald refuses to announce other such addresses, or an empty string
 * @param unannouncedByNodes whether a node that is down or fails a health check may be the cause of
 *     {@code unannounced}
 * @param routed whether BGP announces the Service
 * @param readyNodes the nodes with a ready pod of the Service
 * @param nodes whether each node may announce the Service on layer 2; empty if only BGP is used
 * @param pools whether each pool could serve the Service; empty if the Service has an address
 * @param leftOut why some nodes get no connections, if the Service's address is spread
 * @param problems the problems that the Service's conditions do not show
 * @param refusesConnections whether none of the Service's ports leads to a pod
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

  /**
   * Why a Service has no address or is not announced. All components are empty if there is no such
   * problem.
   */
  public record Reason(String cause, String message, String fix, List<Fix.Part> fixParts) {
    static final Reason NONE = new Reason("", "", "");

    Reason(String cause, String message, String fix) {
      this(cause, message, fix, List.of());
    }

    Reason(String cause, String message, Fix fix) {
      this(cause, message, fix.toString(), fix.partsForJson());
    }

    public Fix remedy() {
      return Fix.read(fix, fixParts);
    }

    public boolean exists() {
      return !cause.isEmpty();
    }
  }

  /**
   * An address of the Service, with the nodes that may not announce it.
   *
   * @param gateway the gateway for replies from the address; empty if it has none
   * @param moves the last moves of the address, the newest first
   */
  public record Address(
      String address, String gateway, List<Refused> refusals, List<LastMove> moves) {}

  /**
   * A node that may not announce an address, with the reason.
   *
   * @param selected whether an L2Advertisement selects the node
   */
  public record Refused(String node, boolean selected, String reason) {}

  /**
   * Says whether a node may announce the Service on layer 2.
   *
   * @param may "yes", "no", "if no other can" or "unknown"
   * @param reason why the answer is not "yes"
   */
  public record Eligibility(String node, String may, String reason) {}

  /**
   * Says whether a pool could give the Service an address.
   *
   * @param objection why it cannot; empty if it can
   */
  public record Pool(String pool, String objection) {}

  public Optional<Address> address(IpAddress wanted) {
    return addresses.stream()
        .filter(address -> address.address().equals(wanted.toString()))
        .findFirst();
  }

  public Optional<Refused> refusal(IpAddress address, String node) {
    return address(address).stream()
        .flatMap(found -> found.refusals().stream())
        .filter(refused -> refused.node().equals(node))
        .findFirst();
  }

  /**
   * Returns the Service with the addresses that Herald announces for it in its status. For a
   * Service that Herald does not manage, these come from another controller or {@code externalIPs}.
   */
  public Service asAnnounced(Service service) {
    return ours || foreign.isEmpty()
        ? service
        : service.withIngress(foreign.stream().map(IpAddress::parse).toList());
  }
}
