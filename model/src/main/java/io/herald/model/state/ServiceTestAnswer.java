package io.herald.model.state;

import io.herald.model.problem.Fix;
import io.herald.model.snapshot.Exposure;
import io.herald.model.spread.Ports;
import java.util.List;

/**
 * The result of testing one address of a Service through its owner, as a speaker sends it to {@code
 * explain}. The components' names are those of the JSON fields.
 *
 * @param node the owner; empty if nothing was sent
 * @param clientsFail whether the owner has seen real clients get no answer at a silent port
 */
public record ServiceTestAnswer(
    Obstacle obstacle, String node, List<Port> ports, boolean clientsFail) {

  /** Why a test shows nothing. The answer of another release reads as the first constant. */
  public enum Obstacle {
    /** The speaker cannot be reached, is too old, or runs without the forwarding check. */
    UNAVAILABLE,
    NONE,
    EXEMPT,
    SOURCE_RANGES,
    NO_TCP_PORT,
    /** The plan does not give the address to this Service and to a node. */
    NO_OWNER,
    /** The speaker runs on the owner, or shares no subnet with it. */
    NO_PATH,
    BUSY,
    /** The speaker could not read the Service from the API server. */
    UNREADABLE,
    /** Nothing has answered, but the owner drops the probes of other Services too. */
    PROBES_DROPPED,
    /** The address is silent, but the owner watches its clients and has seen none of them fail. */
    NO_CLIENT_FAILS,
    /** The address is silent for a node outside its subnet, which a firewall may treat apart. */
    OTHER_SUBNET;

    /** Returns what in a Service's own spec prevents a test. */
    public static Obstacle of(Exposure exposure) {
      if (!exposure.probed()) {
        return EXEMPT;
      }
      if (exposure.restricted()) {
        return SOURCE_RANGES;
      }
      return exposure.ports().values().stream().anyMatch(port -> port.protocol().equals(Ports.TCP))
          ? NONE
          : NO_TCP_PORT;
    }
  }

  /** What came back for the SYNs to one port, in the order of growing success. */
  public enum Result {
    UNTESTED,
    SILENT,
    REFUSED,
    ACCEPTED
  }

  /**
   * The results for one TCP port, at the Service's address and at the owner's node port.
   *
   * @param nodePort 0 if the port has none
   */
  public record Port(long port, Result result, long nodePort, Result nodePortResult) {}

  public static ServiceTestAnswer skipped(Obstacle obstacle) {
    return new ServiceTestAnswer(obstacle, "", List.of(), false);
  }

  /** Returns what to check if a Service with a ready pod is silent through a node. */
  public static Fix adviceForSilence(String node) {
    return Fix.text(
        "check that the forward chain of the firewall on %s admits clients (iptables -S FORWARD; Docker and ufw set its policy to DROP), that no NetworkPolicy rejects them, and that the pods accept connections"
            .formatted(node));
  }
}
