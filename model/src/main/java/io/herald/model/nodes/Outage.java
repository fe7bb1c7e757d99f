package io.herald.model.nodes;

import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.Map;

/**
 * The record of one outage of another node. The failure detector keeps it, and whatever ends a
 * session reads from it whether the outage is proven.
 *
 * @param since the value of {@link System#nanoTime} at which the outage was noticed
 * @param speakerOnly whether only the node's speaker is down, while the node seems to work
 * @param reportsBefore the speakers' reports when the outage began, by node name. Later reports no
 *     longer show that packets could be passed to the node
 * @param proven whether the outage has lasted long enough, at once or together with the outages
 *     before it, or a health check has failed for long enough
 * @param inDoubt whether this node has reached no other host since, and so may be the one that is
 *     cut off
 */
public record Outage(
    long since,
    boolean speakerOnly,
    Map<String, SpeakerReport> reportsBefore,
    boolean proven,
    boolean inDoubt) {

  /** The silence that proves a failure by default. MetalLB waits about as long. */
  public static final Duration DEFAULT_PROOF = Duration.ofSeconds(5);

  /** Creates the record of an outage that this node's own network does not explain. */
  public Outage(
      long since, boolean speakerOnly, Map<String, SpeakerReport> reportsBefore, boolean proven) {
    this(since, speakerOnly, reportsBefore, proven, false);
  }
}
