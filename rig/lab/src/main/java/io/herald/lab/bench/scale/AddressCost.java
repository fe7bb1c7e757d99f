package io.herald.lab.bench.scale;

import java.util.List;

/**
 * The cost of a given number of addresses.
 *
 * @param coldStartMillis the time from the simultaneous start of all speakers to the last address
 *     on the wire
 * @param lost the number of addresses on the node that was powered off
 * @param takeoverMillis the time from the power-off until the last of them was on the wire again
 * @param planChangeMillis the time from writing one more Service to its address on the wire, for
 *     each attempt
 * @param ordinaryMb the highest private memory of any ordinary speaker
 * @param allocatorMb the private memory of the allocator's speaker
 * @param ordinaryCpu the highest share of a core that any ordinary speaker uses when idle
 * @param allocatorCpu the share of a core that the allocator's speaker uses when idle
 */
record AddressCost(
    int addresses,
    double coldStartMillis,
    int lost,
    double takeoverMillis,
    List<Double> planChangeMillis,
    double ordinaryMb,
    double allocatorMb,
    double ordinaryCpu,
    double allocatorCpu) {

  AddressCost {
    planChangeMillis = List.copyOf(planChangeMillis);
  }
}
