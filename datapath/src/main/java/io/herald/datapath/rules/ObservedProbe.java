package io.herald.datapath.rules;

import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServicePort;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The kernel's record that a path probe has reached a stage within {@link #LIFETIME}. */
public record ObservedProbe(IpAddress address, ServicePort port, Stage stage) {
  /** The time after which the kernel forgets a sighting. */
  public static final Duration LIFETIME = Duration.ofSeconds(4);

  /** A point in {@link ProbeRules}. */
  public enum Stage {
    ARRIVED,
    SEARCHED,
    ACCEPTED,
    HAS_ROUTE,
    HAS_ROUTE_ON_LINK,
    REPLIED_ELSEWHERE,
    REPLIED_ON_LINK,

    /** A pod on this node replied. The port is the probe's source port, so each reply counts. */
    LOCAL_POD,

    /** The same for a pod on another node. */
    REMOTE_POD;

    /** The value of the priority field that stands for this stage. */
    String code() {
      return "1:" + (STAGES.indexOf(this) + 1);
    }
  }

  private static final List<Stage> STAGES = List.of(Stage.values());

  private static final Pattern ELEMENT =
      Pattern.compile("([\\p{XDigit}.:]+) \\. (tcp|udp|6|17) \\. (\\d+) \\. 1:([1-9])");

  /** Reads the output of {@code nft list set}, which names protocols if /etc/protocols exists. */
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
