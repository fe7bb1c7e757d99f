package io.herald.speaker.events;

import io.herald.bootstrap.settings.Settings;
import io.herald.kubernetes.KubernetesConnection;
import io.herald.model.api.Event;
import io.herald.model.meta.ObjectRef;
import io.herald.model.threads.Threads;
import io.herald.speaker.allocation.AllocatorWiring;

/** Publishes Kubernetes events on this speaker's Node. */
public final class NodeEvents {
  private NodeEvents() {}

  /** Publishes a warning in the background, if the API is enabled. */
  public static void warn(Settings settings, String reason, String message) {
    if (settings.kubernetes().enabled()) {
      String node = settings.node().name();
      // The uid is the name, as in the kubelet's events, so that kubectl finds the event.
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
