package io.herald.configuration;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Everything that configures Herald at one point in time.
 *
 * @param resources every custom resource of group {@code metallb.io}
 * @param nodeLabels the labels of each Node, by name; empty if the nodes are unknown
 * @param kindsWithoutCrd the kinds whose CRD is or was missing, and that have had no object since
 */
public record ConfigurationInput(
    Optional<ConfigMapSource> configMap,
    List<ResourceSource> resources,
    Map<String, Map<String, String>> nodeLabels,
    Set<String> kindsWithoutCrd) {

  public ConfigurationInput {
    resources = List.copyOf(resources);
    nodeLabels = Map.copyOf(nodeLabels);
    kindsWithoutCrd = Set.copyOf(kindsWithoutCrd);
  }

  /** Creates the input for a cluster that has all CRDs. */
  public ConfigurationInput(
      Optional<ConfigMapSource> configMap,
      List<ResourceSource> resources,
      Map<String, Map<String, String>> nodeLabels) {
    this(configMap, resources, nodeLabels, Set.of());
  }

  /** Returns whether the kind has no objects because its CRD is or was missing. */
  boolean lacksCrd(String kind) {
    return kindsWithoutCrd.contains(kind);
  }

  public List<ResourceSource> ofKind(String kind) {
    return resources.stream().filter(source -> source.ref().kind().equals(kind)).toList();
  }

  ConfigurationInput withResources(List<ResourceSource> others) {
    return new ConfigurationInput(configMap, others, nodeLabels, kindsWithoutCrd);
  }
}
