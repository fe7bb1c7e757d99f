package io.herald.allocator;

import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.model.api.ClusterListener;
import io.herald.model.api.ConfigurationMemory;
import io.herald.model.api.KubernetesApi;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A term's watch of the cluster. Only a watch that started after the Lease was acquired is sure to
 * show every address that the previous holder gave out, so gaining the Lease starts a new one. It
 * is used on the term's thread.
 */
final class TermWatch {
  /** A new snapshot is waiting. */
  record Changed(Source source) implements AllocatorCommand {}

  /** The API server has started or stopped answering. */
  record Reachable(Source source, boolean reachable) implements AllocatorCommand {}

  private final KubernetesApi api;
  private final ActorRef<AllocatorCommand> term;
  private Source source;
  private KubernetesApi.Watch watch;
  private boolean readWithLease;

  TermWatch(KubernetesApi api, ActorRef<AllocatorCommand> term, ConfigurationMemory memory) {
    this.api = api;
    this.term = term;
    source = new Source(term, api.lease().term() > 0, memory);
    watch = api.watch(source);
  }

  /** Reads the cluster again if the Lease has been acquired since the watch started. */
  void restartIfAcquired() {
    if (!source.afterAcquisition && api.lease().term() > 0) {
      watch.stop();
      source = new Source(term, true, source.memory);
      watch = api.watch(source);
    }
  }

  /** Returns the newest snapshot, unless the message is from a watch that was replaced. */
  Optional<ClusterSnapshot> take(Changed changed) {
    if (changed.source() != source) {
      return Optional.empty();
    }
    readWithLease = source.afterAcquisition;
    return Optional.ofNullable(source.latest.getAndSet(null));
  }

  boolean isCurrent(Reachable changed) {
    return changed.source() == source;
  }

  /** Whether addresses may be allocated from the last snapshot that was taken. */
  boolean mayAllocate() {
    return readWithLease && api.lease().isHeld();
  }

  void stop() {
    watch.stop();
  }

  /** The listener of one watch. */
  static final class Source implements ClusterListener {
    private final ActorRef<AllocatorCommand> term;
    private final boolean afterAcquisition;
    private final ConfigurationMemory memory;

    /** Only the newest snapshot is kept, so that none pile up during a long pass. */
    private final AtomicReference<@Nullable ClusterSnapshot> latest = new AtomicReference<>();

    private Source(
        ActorRef<AllocatorCommand> term, boolean afterAcquisition, ConfigurationMemory memory) {
      this.memory = memory;
      this.term = term;
      this.afterAcquisition = afterAcquisition;
    }

    @Override
    public void onSnapshot(ClusterSnapshot seen) {
      if (latest.getAndSet(seen) == null) {
        term.tell(new Changed(this));
      }
    }

    @Override
    public ConfigurationMemory memory() {
      return memory;
    }

    @Override
    public void onReachable(boolean reachable) {
      term.tell(new Reachable(this, reachable));
    }
  }
}
