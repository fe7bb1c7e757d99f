package io.herald.model.api;

import io.herald.model.config.ConfigurationProblem;
import java.util.List;
import java.util.Set;

/**
 * The desired state of the ConfigurationState objects: one for the allocator, one for each speaker.
 *
 * @param speakers the nodes that have a speaker
 * @param nodes every Node; the object of a speaker without a Node is deleted
 */
public record ConfigurationReport(
    Set<String> speakers, Set<String> nodes, List<ConfigurationProblem> problems) {

  public ConfigurationReport {
    speakers = Set.copyOf(speakers);
    nodes = Set.copyOf(nodes);
    problems = List.copyOf(problems);
  }
}
