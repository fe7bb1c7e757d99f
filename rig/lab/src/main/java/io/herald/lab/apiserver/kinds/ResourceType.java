package io.herald.lab.apiserver.kinds;

import java.util.List;

/**
 * One resource in one version of one group.
 *
 * @param group empty for the core group
 * @param version for example {@code v1}
 * @param plural the name in paths, such as {@code services}
 * @param kind for example {@code Service}
 * @param shortNames the aliases that {@code kubectl get} accepts
 * @param hasStatus whether {@code /status} is a subresource that is written separately
 * @param builtIn whether it is built into Kubernetes
 * @param collection where the store keeps it; all versions of a resource share one
 * @param columns what {@code kubectl get} shows
 * @param strategy the rules of the kind
 */
public record ResourceType(
    String group,
    String version,
    String plural,
    String kind,
    boolean namespaced,
    List<String> shortNames,
    boolean hasStatus,
    boolean builtIn,
    String collection,
    List<Column> columns,
    Strategy strategy) {
  /** The value of {@code apiVersion}, such as {@code v1} or {@code apps/v1}. */
  public String apiVersion() {
    return group.isEmpty() ? version : group + "/" + version;
  }

  /** Formats an object's name for messages, such as {@code leases.coordination.k8s.io "x"}. */
  String quoted(String name) {
    return (group.isEmpty() ? plural : plural + "." + group) + " \"" + name + "\"";
  }
}
