package io.herald.commands.check;

import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.ServiceAllocation;
import io.herald.model.meta.LabelSelector;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Labels;
import io.herald.model.snapshot.Service;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Finds objects that have too many labels for Herald to match selectors against. */
final class LabelChecks {

  private static final String FIELD = "metadata.labels";
  private static final String LIMIT =
      "more than %d labels or %d characters of labels"
          .formatted(Labels.MAX_LABELS, Labels.MAX_CHARACTERS);
  private static final String NODE_LIMIT = "more than 1000 labels or 65536 characters of labels";

  private LabelChecks() {}

  static List<ConfigurationProblem> of(ClusterSnapshot snapshot) {
    List<ConfigurationProblem> problems = new ArrayList<>();
    new TreeMap<>(snapshot.nodes())
        .forEach(
            (name, node) ->
                warning("Node", "", name, Labels.areUnread(node.labels()))
                    .ifPresent(problems::add));
    new TreeMap<>(snapshot.namespaceLabels())
        .forEach(
            (name, labels) ->
                warning("Namespace", "", name, Labels.areUnread(labels)).ifPresent(problems::add));
    new TreeMap<>(snapshot.services())
        .forEach(
            (key, service) ->
                warning("Service", key.namespace(), key.name(), service.omissions().labels())
                    .ifPresent(problems::add));
    return problems;
  }

  private static Optional<ConfigurationProblem> warning(
      String kind, String namespace, String name, boolean tooMany) {
    if (!tooMany) {
      return Optional.empty();
    }
    return Optional.of(
        ConfigurationProblem.warning(
            new ObjectRef("v1", kind, namespace, name, ""),
            FIELD,
            "has " + (kind.equals("Node") ? NODE_LIMIT : LIMIT) + ", so Herald reads none of them",
            "remove some labels"));
  }

  /**
   * Returns an error if a Service that has no address, or its Namespace, has so many labels that
   * Herald ignores them all, and a pool selects by such labels. The labels are then the likely
   * reason why the Service has no address.
   */
  static Optional<ConfigurationProblem> unassigned(
      ObjectRef object, Service service, ClusterSnapshot snapshot) {
    boolean own = service.omissions().labels();
    boolean ofNamespace =
        Labels.areUnread(snapshot.namespaceLabels().getOrDefault(object.namespace(), Map.of()));
    if (!own && !ofNamespace) {
      return Optional.empty();
    }
    List<ServiceAllocation> rules =
        snapshot.configuration().stream()
            .flatMap(configuration -> configuration.pools().stream())
            .flatMap(pool -> pool.serviceAllocation().stream())
            .toList();
    String reason = "has no address: %s has " + LIMIT + ", so no pool selects it by label";
    if (own
        && rules.stream()
            .flatMap(rule -> rule.serviceSelectors().stream())
            .anyMatch(selector -> !selector.equals(LabelSelector.EVERYTHING))) {
      return Optional.of(
          new ConfigurationProblem(object, FIELD, reason.formatted("it"), "remove some labels"));
    }
    if (ofNamespace && rules.stream().anyMatch(rule -> !rule.namespaceSelectors().isEmpty())) {
      return Optional.of(
          new ConfigurationProblem(
              object,
              "metadata.namespace",
              reason.formatted("Namespace " + object.namespace()),
              "remove some labels from the Namespace"));
    }
    return Optional.empty();
  }
}
