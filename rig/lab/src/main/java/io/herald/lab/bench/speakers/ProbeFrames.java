package io.herald.lab.bench.speakers;

import java.time.Duration;
import java.util.regex.Pattern;

/** Counts, at the switch, the frames that one node sends for the probes of the node rules. */
final class ProbeFrames {
  private static final Duration WINDOW = Duration.ofSeconds(5);
  private static final Pattern PACKETS = Pattern.compile("packets (\\d+)");
  private static final String TABLE =
      """
      table bridge probes {
        chain count {
          type filter hook prerouting priority 0;
          iifname "%s" ip saddr 198.19.255.254 tcp dport 1 counter
        }
      }
      """;

  private ProbeFrames() {}

  /** Returns the frames in one second of the speakers' clock. */
  static long perSecond(SpeakerLab speakers) {
    var lan = speakers.lab().lan().namespace();
    var port = speakers.lab().nodes().get(speakers.size() / 2).name();
    lan.runWithInput(TABLE.formatted(port), "nft", "-f", "-").orThrow("nft");
    long start = System.nanoTime();
    speakers.clock().sleep(WINDOW);
    var listing = lan.run("nft", "list", "table", "bridge", "probes").orThrow("nft");
    double seconds = speakers.clock().secondsSince(start);
    lan.run("nft", "delete", "table", "bridge", "probes").orThrow("nft");
    return Math.round(
        Long.parseLong(PACKETS.matcher(listing).results().findFirst().orElseThrow().group(1))
            / seconds);
  }
}
