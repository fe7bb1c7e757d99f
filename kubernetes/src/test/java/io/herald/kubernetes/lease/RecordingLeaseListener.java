package io.herald.kubernetes.lease;

import io.herald.model.api.AllocatorLease;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records the acquisitions and losses of the Lease in order. */
final class RecordingLeaseListener implements AllocatorLease.Listener {

  final List<Long> terms = new CopyOnWriteArrayList<>();
  final List<String> losses = new CopyOnWriteArrayList<>();

  @Override
  public void onAcquired(long term) {
    terms.add(term);
  }

  @Override
  public void onLost(String reason) {
    losses.add(reason);
  }
}
