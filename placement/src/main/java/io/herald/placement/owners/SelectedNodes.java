package io.herald.placement.owners;

import io.herald.model.config.L2Advertisement;
import io.herald.model.config.L2Advertisement.PreferredNode;
import io.herald.model.meta.LabelSelector;
import java.util.HashMap;
import java.util.Map;

/**
 * The nodes that one L2Advertisement selects with its {@code nodeSelectors}, each with its score
 * from the advertisement's {@code preferredNodeSelectors}.
 */
final class SelectedNodes {

  private final L2Advertisement advertisement;
  private final Map<String, Integer> scores = new HashMap<>();

  SelectedNodes(L2Advertisement advertisement, Iterable<Speaker> speakers) {
    this.advertisement = advertisement;
    for (Speaker speaker : speakers) {
      if (advertisement.nodeSelectors().isEmpty()
          || LabelSelector.anyMatches(advertisement.nodeSelectors(), speaker.labels())) {
        scores.put(
            speaker.node(),
            advertisement.preferredNodes().stream()
                .filter(preferred -> preferred.preference().matches(speaker.labels()))
                .mapToInt(PreferredNode::weight)
                .sum());
      }
    }
  }

  L2Advertisement advertisement() {
    return advertisement;
  }

  boolean includes(String node) {
    return scores.containsKey(node);
  }

  /**
   * Returns the sum of the weights of the {@code preferredNodeSelectors} that match the node, or 0
   * if the advertisement does not select the node.
   */
  int score(String node) {
    return scores.getOrDefault(node, 0);
  }
}
