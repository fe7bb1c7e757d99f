package io.herald.bootstrap.internals;

import akka.actor.AbstractExtensionId;
import akka.actor.ExtendedActorSystem;
import akka.actor.Extension;
import akka.actor.ExtensionId;
import akka.actor.ExtensionIdProvider;
import akka.event.EventStream;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Makes the number of cluster members available to Herald's failure detectors, whose timeout
 * depends on it. Akka gives a detector only the event stream of its actor system, so a static map
 * leads from that stream to this object. Thread-safe.
 */
public final class ClusterSize implements Extension {
  private static final Map<EventStream, ClusterSize> BY_STREAM =
      Collections.synchronizedMap(new WeakHashMap<>());

  private static final AbstractExtensionId<ClusterSize> ID =
      new AbstractExtensionId<>() {
        @Override
        public ClusterSize createExtension(ExtendedActorSystem system) {
          return BY_STREAM.computeIfAbsent(system.eventStream(), stream -> new ClusterSize());
        }
      };

  /**
   * Creates the {@link ClusterSize} of an actor system at its start, before Akka creates any
   * failure detector. {@code herald-akka.conf} lists this class as an extension.
   */
  public static final class Loader implements ExtensionIdProvider {
    @Override
    public ExtensionId<ClusterSize> lookup() {
      return ID;
    }
  }

  private volatile int members;

  private ClusterSize() {}

  /**
   * Returns the {@link ClusterSize} of the actor system that owns {@code stream}.
   *
   * @throws IllegalStateException if that actor system has not loaded this extension
   */
  public static ClusterSize of(EventStream stream) {
    ClusterSize size = BY_STREAM.get(stream);
    if (size == null) {
      throw AkkaInternals.reportBroken(
          "a failure detector gets the event stream of a system that has loaded ClusterSize");
    }
    return size;
  }

  public int get() {
    return members;
  }

  public void set(int members) {
    this.members = members;
  }
}
