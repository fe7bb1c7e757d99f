package io.herald.placement.owners;

import io.herald.model.report.SpeakerReport;
import java.util.List;
import java.util.Set;

/**
 * The speakers that have been unreachable for {@code SpeakerWatch.UNREACHABLE_TIMEOUT}, or were
 * removed from the cluster, without having announced their shutdown.
 *
 * @param onLiveNodes the last reports of those among them whose nodes are known to be alive
 */
public record MissingSpeakers(Set<String> nodes, List<SpeakerReport> onLiveNodes) {

  public static final MissingSpeakers NONE = new MissingSpeakers(Set.of(), List.of());

  public MissingSpeakers {
    nodes = Set.copyOf(nodes);
    onLiveNodes = List.copyOf(onLiveNodes);
  }
}
