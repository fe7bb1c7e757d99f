package io.herald.allocator;

import io.herald.actors.protocol.AllocatorCommand;
import io.herald.model.api.ClusterListener;
import io.herald.model.api.ConfigurationMemory;
import io.herald.model.api.KubernetesApi;
import io.herald.model.snapshot.ClusterSnapshot;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The allocator's watch of the Kubernetes API, which delivers snapshots to the {@link
 * AllocatorCore} and knows whether addresses may be allocated from them.
 *
 * <p>Only a watch that started after the Lease was acquired is sure to show every address that the
 * previous holder gave out. So acquiring the Lease starts a new watch, and the allocator does not
 * allocate until that watch has delivered a snapshot. Only the actor's thread may call this class.
 */
final class SnapshotWatch {
  /**
   * Tells the allocator that a new snapshot of the Kubernetes objects is ready for {@link
   * SnapshotWatch#take}.
   */
  record Changed(Source source) implements AllocatorCommand {}

  /** The API server has started or stopped answering. */
  record Reachable(Source source, boolean reachable) implements AllocatorCommand {}

  private final KubernetesApi api;
  private final Consumer<AllocatorCommand> allocator;
  private Source source;
  private KubernetesApi.Watch watch;
  private boolean readWithLease;
  private boolean behind;

  SnapshotWatch(
      KubernetesApi api, Consumer<AllocatorCommand> allocator, ConfigurationMemory memory) {
    this.api = api;
    this.allocator = allocator;
    source = new Source(allocator, api.lease().term() > 0, memory);
    watch = api.watch(source);
  }

  /**
   * Restarts the watch, which lists all objects again, if the Lease was acquired after the watch
   * started.
   */
  void restartIfAcquired() {
    if (!source.afterAcquisition && api.lease().term() > 0) {
      restart();
    }
  }

  /**
   * Lists all objects again, because another allocator may have planned from newer ones than this
   * watch has delivered. That is the case after this process was paused.
   */
  void catchUp() {
    behind = true;
    restart();
  }

  /** Returns whether the snapshot that {@link #catchUp} has asked for is still missing. */
  boolean isBehind() {
    return behind;
  }

  private void restart() {
    watch.stop();
    source = new Source(allocator, api.lease().term() > 0, source.memory);
    watch = api.watch(source);
  }

  /**
   * Removes and returns the newest snapshot of the Kubernetes objects. Returns empty if the message
   * comes from an earlier watch that has been stopped.
   */
  Optional<ClusterSnapshot> take(Changed changed) {
    if (changed.source() != source) {
      return Optional.empty();
    }
    readWithLease = source.afterAcquisition;
    behind = false;
    return Optional.ofNullable(source.latest.getAndSet(null));
  }

  boolean isCurrent(Reachable changed) {
    return changed.source() == source;
  }

  /**
   * Returns whether addresses may be allocated: the Lease is held, and the last snapshot came from
   * a watch that started after the Lease was acquired.
   */
  boolean mayAllocate() {
    return readWithLease && api.lease().isHeld();
  }

  void stop() {
    watch.stop();
  }

  /**
   * Receives the callbacks of one watch of the API server, on the watch's thread, and turns them
   * into messages to the allocator.
   */
  static final class Source implements ClusterListener {
    private final Consumer<AllocatorCommand> allocator;
    private final boolean afterAcquisition;
    private final ConfigurationMemory memory;

    /**
     * The snapshot that the allocator has not taken yet. Only the newest is kept, so that snapshots
     * do not pile up in the mailbox during a long allocation pass.
     */
    private final AtomicReference<@Nullable ClusterSnapshot> latest = new AtomicReference<>();

    private Source(
        Consumer<AllocatorCommand> allocator,
        boolean afterAcquisition,
        ConfigurationMemory memory) {
      this.memory = memory;
      this.allocator = allocator;
      this.afterAcquisition = afterAcquisition;
    }

    @Override
    public void onSnapshot(ClusterSnapshot seen) {
      if (latest.getAndSet(seen) == null) {
        allocator.accept(new Changed(this));
      }
    }

    @Override
    public ConfigurationMemory memory() {
      return memory;
    }

    @Override
    public void onReachable(boolean reachable) {
      allocator.accept(new Reachable(this, reachable));
    }
  }
}
