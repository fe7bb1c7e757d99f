package io.herald.kubernetes.watch;

import io.herald.model.snapshot.Labels;
import java.util.Map;
import java.util.Optional;

/**
 * The budget for the labels of Namespaces, for clusters in which tenants create their own. Only
 * labels beyond an ordinary size are charged, so any number of ordinary Namespaces fit.
 */
record NamespaceLabelBudget(HeapShares heap) implements Budget<String, Map<String, String>> {
  /** The size of about twelve labels. */
  private static final int ORDINARY_BYTES = 2000;

  @Override
  public long bytesPerNamespace() {
    return totalBytes();
  }

  @Override
  public long totalBytes() {
    return heap.namespaceLabels();
  }

  @Override
  public String namespace(String name) {
    return name;
  }

  @Override
  public long bytes(Map<String, String> labels) {
    return Math.max(0, Budget.bytesOfLabels(labels) - ORDINARY_BYTES);
  }

  @Override
  public boolean isNeeded(Map<String, String> labels, boolean wasKept) {
    return true;
  }

  @Override
  public Optional<Map<String, String>> minimum(Map<String, String> labels) {
    return Optional.of(Labels.UNREAD);
  }
}
