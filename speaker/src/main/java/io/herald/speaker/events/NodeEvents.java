package io.herald.speaker.events;

import io.herald.kubernetes.KubernetesConnection;
import io.herald.model.api.Event;
import io.herald.model.api.EventReason;
import io.herald.model.meta.ObjectRef;
import io.herald.runtime.threads.Threads;
import io.herald.speaker.allocation.AllocatorWiring;
import io.herald.speaker.settings.Settings;

/** Publishes Kubernetes events on the Node object of this speaker's node. */
public final class NodeEvents {
  private NodeEvents() {}

  /**
   * Publishes a warning event on this speaker's Node, on a new thread. Does nothing if the
   * Kubernetes API is disabled.
   */
  public static void warn(Settings settings, EventReason reason, String message) {
    if (settings.kubernetes().enabled()) {
      String node = settings.node().name();
      // Use the node's name as its UID, as the kubelet's events do, because "kubectl describe node"
      // looks for events with that UID.
      var event =
          new Event(
              new ObjectRef("v1", "Node", "", node, node),
              Event.Type.WARNING,
              reason,
              message,
              Event.SPEAKER,
              node);
      var kubernetes = AllocatorWiring.kubernetesSettings(settings);
      Threads.start("herald-event", () -> KubernetesConnection.publish(kubernetes, event));
    }
  }
}
