package io.herald.commands.move;

import io.herald.kubernetes.access.Tree;
import io.herald.model.snapshot.Node;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The labels and the annotation that {@code drain} puts on a Node. kubeadm and Talos put the
 * exclude label on control plane nodes themselves, so the annotation records who added it. Pure.
 */
final class DrainLabels {

  static final String ANNOTATION = "herald.io/drained";

  private static final String ADDED = "label-added";
  private static final String KEPT = "label-kept";
  private static final String CONTROL_PLANE = "node-role.kubernetes.io/control-plane";

  private final Tree labels;
  private final String drainAnnotation;

  DrainLabels(Tree node) {
    labels = node.at("metadata", "labels");
    drainAnnotation = node.at("metadata", "annotations").text(ANNOTATION);
  }

  /** Returns whether the node is an undrained control plane node with the exclude label. */
  boolean isExcludedByPlatform() {
    return drainAnnotation.isEmpty() && labels.has(Node.EXCLUDE_LABEL) && labels.has(CONTROL_PLANE);
  }

  /** Returns whether {@link #undo} keeps the label. Earlier versions wrote no annotation. */
  boolean keepsLabel() {
    return labels.has(Node.EXCLUDE_LABEL)
        && (drainAnnotation.equals(KEPT) || isExcludedByPlatform());
  }

  /** Returns the merge patch after which the node keeps its clients but gets no new ones. */
  Map<String, ?> retire() {
    return patch(Map.of(Node.RETIRING_LABEL, ""), ownership());
  }

  /** Returns the merge patch that excludes the node. */
  Map<String, ?> drain() {
    Map<String, Object> change = new HashMap<>();
    change.put(Node.RETIRING_LABEL, null);
    change.put(Node.EXCLUDE_LABEL, labels.text(Node.EXCLUDE_LABEL));
    return patch(change, ownership());
  }

  /** Returns the merge patch that reverts {@link #retire} and {@link #drain}. */
  Map<String, ?> undo() {
    Map<String, Object> change = new HashMap<>();
    change.put(Node.RETIRING_LABEL, null);
    if (!keepsLabel()) {
      change.put(Node.EXCLUDE_LABEL, null);
    }
    return patch(change, null);
  }

  private String ownership() {
    return labels.has(Node.EXCLUDE_LABEL) && !drainAnnotation.equals(ADDED) ? KEPT : ADDED;
  }

  private static Map<String, ?> patch(
      Map<String, Object> labels, @Nullable String drainAnnotation) {
    Map<String, Object> annotations = new HashMap<>();
    annotations.put(ANNOTATION, drainAnnotation);
    return Map.of("metadata", Map.of("labels", labels, "annotations", annotations));
  }
}
