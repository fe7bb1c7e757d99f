package io.herald.lab.bench.allocator;

import io.herald.lab.bench.Distribution;

/**
 * The result of one phase.
 *
 * @param services the number of existing Services
 * @param allocated the Services that got an address in this phase
 * @param inVain the Services that were deleted before they had an address
 * @param seconds the time from the start of the phase to the last address
 * @param fromLeaseSeconds the time from acquiring the Lease to the last address; in {@code churn},
 *     from the last change
 * @param firstMillis the time from acquiring the Lease to the first new address; 0 in {@code churn}
 * @param waiting the time from a Service's creation to its address, in milliseconds, for Services
 *     created while the allocator was running
 * @param statusWrites the requests that wrote a status
 * @param allocationEvents the writes of allocation events
 * @param otherEvents the writes of other events, such as announcements
 * @param requests all requests except those for the Lease
 * @param moved the Services whose address changed, which must be 0
 * @param cpu the share of one core over the whole phase
 * @param privateMiB the memory that the process is charged for at the end
 * @param peakMiB the peak memory, including shared pages
 */
record Phase(
    String name,
    int services,
    int allocated,
    int inVain,
    double seconds,
    double fromLeaseSeconds,
    double firstMillis,
    Distribution waiting,
    long statusWrites,
    long allocationEvents,
    long otherEvents,
    long requests,
    int moved,
    double cpu,
    double privateMiB,
    double peakMiB) {

  double statusWritesPerService() {
    return allocated == 0 ? 0 : (double) statusWrites / allocated;
  }

  double allocationEventsPerService() {
    return allocated == 0 ? 0 : (double) allocationEvents / allocated;
  }
}
