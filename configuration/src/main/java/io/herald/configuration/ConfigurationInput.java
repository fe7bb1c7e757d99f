package io.herald.configuration;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The Kubernetes objects that configure Herald at one point in time, before they are validated.
 *
 * @param configMap MetalLB's v0.9 ConfigMap, if it exists
 * @param resources the custom resources of group {@code metallb.io}
 * @param nodeLabels the labels of each Node, by name; empty if the nodes are unknown
 * @param kindsWithoutCrd the kinds whose CRD is missing, or was missing and has had no object since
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

  /**
   * Returns whether the kind's CRD is missing, or was missing and has had no object since. The
   * absence of objects then does not mean that the user wanted to delete them.
   */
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
