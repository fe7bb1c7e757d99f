package io.herald.model.api;

import io.herald.model.config.ConfigurationProblem;
import java.util.List;
import java.util.Set;

/**
 * The desired content of the ConfigurationState objects, which show operators whether the
 * configuration is valid. There is one object for the allocator and one for each speaker.
 *
 * @param speakers the names of the nodes that have a speaker
 * @param nodes the names of all Nodes. A speaker's ConfigurationState is deleted if its Node is not
 *     among them
 */
public record ConfigurationReport(
    Set<String> speakers, Set<String> nodes, List<ConfigurationProblem> problems) {

  public ConfigurationReport {
    speakers = Set.copyOf(speakers);
    nodes = Set.copyOf(nodes);
    problems = List.copyOf(problems);
  }
}
