package io.herald.commands.move;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.snapshot.Node;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds the patches with which {@code drain} changes a Node's labels. kubeadm and Talos also put
 * {@code node.kubernetes.io/exclude-from-external-load-balancers} on control plane nodes. The
 * annotation {@code herald.io/drained} therefore records whether {@code drain} added that label,
 * and so whether {@code --undo} should remove it. If the label had the value {@code false}, which
 * does not exclude a node, {@code --undo} restores that value.
 */
final class DrainLabels {

  static final String ANNOTATION = Node.DRAINED_ANNOTATION;

  private static final String ADDED = "label-added";
  private static final String KEPT = "label-kept";
  private static final String WAS_FALSE = "label-was-false";
  private static final String CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

  private final JsonObject labels;
  private final String drainAnnotation;

  DrainLabels(JsonObject node) {
    labels = Json.child(node, "metadata", "labels");
    drainAnnotation = Json.text(node, "metadata", "annotations", ANNOTATION);
  }

  /**
   * Returns whether this is a control plane node that has the label {@code
   * exclude-from-external-load-balancers} without having been drained, as kubeadm and Talos set it
   * up.
   */
  boolean isExcludedByPlatform() {
    return drainAnnotation.isEmpty() && isExcluded() && Json.has(labels, CONTROL_PLANE);
  }

  /**
   * Returns whether {@link #undo} leaves the label {@code exclude-from-external-load-balancers} on
   * the node, because it was there before the drain. The annotation {@code herald.io/drained}
   * records that. If the annotation is missing, the label stays only on control plane nodes, where
   * installers such as kubeadm set it.
   */
  boolean keepsLabel() {
    return isExcluded() && (drainAnnotation.equals(KEPT) || isExcludedByPlatform());
  }

  /**
   * Returns the merge patch that adds the label {@code herald.io/retiring}, with which the node
   * keeps its current clients but gets no new ones.
   */
  Map<String, ?> retire() {
    return patch(Map.of(Node.RETIRING_LABEL, ""), ownership());
  }

  /**
   * Returns the merge patch that adds the label {@code exclude-from-external-load-balancers}, which
   * moves the addresses off the node, and removes the label {@code herald.io/retiring}.
   */
  Map<String, ?> drain() {
    Map<String, Object> change = new HashMap<>();
    change.put(Node.RETIRING_LABEL, null);
    change.put(Node.EXCLUDE_LABEL, isExcluded() ? Json.text(labels, Node.EXCLUDE_LABEL) : "");
    return patch(change, ownership());
  }

  /** Returns the merge patch that reverts {@link #retire} and {@link #drain}. */
  Map<String, ?> undo() {
    Map<String, Object> change = new HashMap<>();
    change.put(Node.RETIRING_LABEL, null);
    if (!keepsLabel()) {
      change.put(Node.EXCLUDE_LABEL, ownership().equals(WAS_FALSE) ? "false" : null);
    }
    return patch(change, null);
  }

  private String ownership() {
    if (!isExcluded()) {
      return Json.has(labels, Node.EXCLUDE_LABEL) ? WAS_FALSE : ADDED;
    }
    return drainAnnotation.equals(ADDED) || drainAnnotation.equals(WAS_FALSE)
        ? drainAnnotation
        : KEPT;
  }

  private boolean isExcluded() {
    return Json.has(labels, Node.EXCLUDE_LABEL)
        && Node.excludes(Json.text(labels, Node.EXCLUDE_LABEL));
  }

  private static Map<String, ?> patch(
      Map<String, Object> labels, @Nullable String drainAnnotation) {
    Map<String, Object> annotations = new HashMap<>();
    annotations.put(ANNOTATION, drainAnnotation);
    return Map.of("metadata", Map.of("labels", labels, "annotations", annotations));
  }
}
