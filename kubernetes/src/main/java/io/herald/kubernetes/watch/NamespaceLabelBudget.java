package io.herald.kubernetes.watch;

import io.herald.model.snapshot.Labels;
import java.util.Map;
import java.util.Optional;

/**
 * The memory {@link Budget} for the labels of Namespaces, for clusters in which tenants create
 * their own. Only the bytes beyond an ordinary size count, so any number of ordinary Namespaces
 * fit.
 */
record NamespaceLabelBudget(HeapShares heap) implements Budget<String, Map<String, String>> {
  /**
   * The bytes of each Namespace's labels that do not count toward the memory limit, which is enough
   * for about twelve labels.
   */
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
