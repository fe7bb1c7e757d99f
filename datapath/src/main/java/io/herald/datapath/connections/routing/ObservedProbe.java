package io.herald.datapath.connections.routing;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServicePort;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The kernel's record that one of this node's {@link PathProbe} packets has reached a certain point
 * in the network stack within the last {@link #LIFETIME}. It is an element of the nftables set
 * {@code probes}.
 */
public record ObservedProbe(IpAddress address, ServicePort port, Stage stage) {
  /** How long the kernel keeps the nftables set element that records a probe. */
  public static final Duration LIFETIME = Duration.ofSeconds(4);

  /**
   * A point in this node's network stack at which {@code ProbeRules} records a probe, or the pod's
   * reply to a probe.
   */
  public enum Stage {

    /** The probe has come back from another node, and has reached the prerouting hook. */
    ARRIVED,

    /** The copy of the probe that this node passed to the other node has come back too. */
    SEARCHED,

    /** The kernel has routed the probe, so {@code rp_filter} has not dropped it. */
    ACCEPTED,

    /** This node has a route to the probe's source address. */
    HAS_ROUTE,

    /** The route to the probe's source address uses the interface on which the probe arrived. */
    HAS_ROUTE_ON_LINK,

    /**
     * A pod's reply to the probe was routed to another interface than that of the spread address.
     */
    REPLIED_ELSEWHERE,

    /** A pod's reply to the probe was routed to the interface of the spread address. */
    REPLIED_ON_LINK,

    /**
     * A pod on this node has replied to the probe. The record contains the probe's source port
     * instead of the Service's port, so that each reply creates a new record.
     */
    LOCAL_POD,

    /**
     * A pod on another node has replied to the probe, as the lower TTL of the reply shows. The
     * record contains the probe's source port.
     */
    REMOTE_POD;

    /**
     * Returns the number that stands for this stage in nftables rules and sets. It is written as a
     * packet priority, such as "1:3".
     */
    public String code() {
      return "1:" + (STAGES.indexOf(this) + 1);
    }
  }

  private static final List<Stage> STAGES = List.of(Stage.values());

  private static final Pattern ELEMENT =
      Pattern.compile("([\\p{XDigit}.:]+) \\. (tcp|udp|6|17) \\. (\\d+) \\. 1:([1-9])");

  /**
   * Parses the output of {@code nft list set} for the set {@code probes}. nft prints protocols as
   * names if /etc/protocols exists, and as numbers otherwise.
   */
  public static Set<ObservedProbe> parse(String listing) {
    return ELEMENT
        .matcher(listing)
        .results()
        .map(
            match ->
                new ObservedProbe(
                    IpAddress.parse(match.group(1)),
                    new ServicePort(protocol(match.group(2)), Integer.parseInt(match.group(3))),
                    STAGES.get(Integer.parseInt(match.group(4)) - 1)))
        .collect(Collectors.toSet());
  }

  private static String protocol(String printed) {
    return switch (printed) {
      case "6" -> "TCP";
      case "17" -> "UDP";
      default -> printed.toUpperCase(Locale.ROOT);
    };
  }
}
