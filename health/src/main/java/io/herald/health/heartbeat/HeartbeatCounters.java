package io.herald.health.heartbeat;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** The counters of a {@link HeartbeatService}. Thread-safe. */
final class HeartbeatCounters {
  final LongAdder sent = new LongAdder();
  final LongAdder sendErrors = new LongAdder();
  final LongAdder received = new LongAdder();
  final LongAdder refusals = new LongAdder();
  final LongAdder stalls = new LongAdder();
  private final Map<Rejection, LongAdder> rejected = new EnumMap<>(Rejection.class);

  HeartbeatCounters() {
    for (Rejection reason : Rejection.values()) {
      rejected.put(reason, new LongAdder());
    }
  }

  void rejected(Rejection reason) {
    rejected.get(reason).increment();
  }

  HeartbeatStats stats(PeerKernelProbes probes) {
    Map<Rejection, Long> reasons = new EnumMap<>(Rejection.class);
    rejected.forEach((reason, count) -> reasons.put(reason, count.sum()));
    return new HeartbeatStats(
        sent.sum(),
        sendErrors.sum(),
        received.sum(),
        reasons,
        refusals.sum(),
        probes.tried(),
        probes.answered(),
        stalls.sum());
  }
}
