package io.herald.kubernetes.watch;

/**
 * Divides the JVM's heap among the kinds of objects that tenants can write. Together they get 51%:
 * 49% for Services and EndpointSlices, and 2% for the labels of Namespaces. The rest is for the
 * speaker itself, for queued events, and for the temporary objects of an allocation pass. Services
 * and EndpointSlices share their part, because clusters have them in very different proportions.
 * Thread-safe.
 */
final class HeapShares {
  private static final int SERVICES_AND_SLICES_PERCENT = 49;

  private final long heapBytes;
  private volatile long usedByServices;
  private volatile long usedBySlices;

  HeapShares(long heapBytes) {
    this.heapBytes = heapBytes;
  }

  long servicesPerNamespace() {
    return percent(35);
  }

  long services() {
    return Math.min(percent(41), percent(SERVICES_AND_SLICES_PERCENT) - usedBySlices);
  }

  long slicesPerNamespace() {
    return percent(9);
  }

  long slices() {
    return Math.min(percent(18), percent(SERVICES_AND_SLICES_PERCENT) - usedByServices);
  }

  long namespaceLabels() {
    return percent(2);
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
