package io.herald.kubernetes.watch;

import io.herald.model.snapshot.ServiceKey;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The memory {@link Budget} for cached EndpointSlices. A namespace that exceeds its limit keeps
 * only the slices of the Services whose addresses Herald announces, as far as they fit.
 *
 * @param isAnnounced tests whether Herald may announce an address of a Service
 */
record SliceBudget(HeapShares heap, Predicate<ServiceKey> isAnnounced)
    implements Budget<ServiceKey, Slice> {
  private static final int BYTES_PER_SLICE = 1000;
  private static final int BYTES_PER_POD = 24;
  private static final int BYTES_PER_UNREADY_POD = 48;
  private static final int BYTES_PER_PORT = 50;
  private static final int BYTES_PER_NODE_NAME = 8;

  /** The estimated memory for each node on which a Service has endpoints. */
  private static final int BYTES_PER_NODE = 60;

  /**
   * The number of nodes that the memory estimate assumes at most. A slice whose endpoints name no
   * node is estimated with this many, because Herald treats it as having an endpoint on every node.
   */
  private static final int MAX_NODES = 100;

  @Override
  public long bytesPerNamespace() {
    return heap.slicesPerNamespace();
  }

  @Override
  public long totalBytes() {
    return heap.slices();
  }

  @Override
  public void onUse(long bytes) {
    heap.setUsedBySlices(bytes);
  }

  @Override
  public String namespace(ServiceKey key) {
    return key.namespace();
  }

  @Override
  public long bytes(Slice slice) {
    int names = slice.serving().size() + slice.notServing().size();
    int nodes = slice.anyServing() && slice.serving().isEmpty() ? MAX_NODES : names;
    return BYTES_PER_SLICE
        + BYTES_PER_NODE_NAME * ((long) names + slice.ready().size())
        + BYTES_PER_NODE * (long) Math.min(nodes, MAX_NODES)
        + BYTES_PER_UNREADY_POD
            * ((long) slice.unreadyPods().size() + slice.terminatingPods().size())
        + slice
            .readyPods()
            .map(pods -> BYTES_PER_POD * pods.size() + BYTES_PER_PORT * pods.portCount())
            .orElse(0);
  }

  @Override
  public boolean isNeeded(Slice slice, boolean wasKept) {
    return slice.service().filter(isAnnounced).isPresent();
  }

  @Override
  public Optional<Slice> minimum(Slice slice) {
    return Optional.empty();
  }
}
