package io.herald.datapath.pods.ledger;

import io.herald.model.net.Flow;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * A bounded selection of the established connections to one pod. It has connections in every state
 * that occurs, so that many stalled ones cannot hide one that works. Not thread-safe.
 */
final class Sample {

  /** The number of connections that are kept whatever their state. */
  static final int SIZE = 64;

  /** The number of connections in each state that are kept even beyond the {@link #SIZE}. */
  static final int PER_STATE = 8;

  private final List<Flow> flows = new ArrayList<>();
  private final Map<Flow.TcpState, Integer> counts = new EnumMap<>(Flow.TcpState.class);
  private boolean partial;

  void add(Flow flow) {
    if (counts.merge(flow.state(), 1, Integer::sum) <= PER_STATE || flows.size() < SIZE) {
      flows.add(flow);
    } else {
      partial = true;
    }
  }

  List<Flow> flows() {
    return flows;
  }

  /** Returns whether some connections were left out. */
  boolean isPartial() {
    return partial;
  }
}
