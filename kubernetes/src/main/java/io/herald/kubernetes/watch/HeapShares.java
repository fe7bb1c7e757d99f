package io.herald.kubernetes.watch;

/**
 * Divides the JVM's heap among the kinds of objects that tenants can write. Together they get 62%.
 * The speaker itself needs a fifth, and the rest is room for the garbage collector. Services and
 * EndpointSlices share their part, because clusters have them in very different proportions.
 * Thread-safe.
 */
final class HeapShares {
  private static final int SERVICES_AND_SLICES_PERCENT = 59;

  private final long heapBytes;
  private volatile long usedByServices;
  private volatile long usedBySlices;

  HeapShares(long heapBytes) {
    this.heapBytes = heapBytes;
  }

  long servicesPerNamespace() {
    return percent(42);
  }

  long services() {
    return Math.min(percent(50), percent(SERVICES_AND_SLICES_PERCENT) - usedBySlices);
  }

  long slicesPerNamespace() {
    return percent(11);
  }

  long slices() {
    return Math.min(percent(22), percent(SERVICES_AND_SLICES_PERCENT) - usedByServices);
  }

  long namespaceLabels() {
    return percent(3);
  }

  void setUsedByServices(long bytes) {
    usedByServices = bytes;
  }

  void setUsedBySlices(long bytes) {
    usedBySlices = bytes;
  }

  private long percent(int percent) {
    return heapBytes / 100 * percent;
  }
}
