package io.herald.bootstrap;

import io.herald.actors.api.Event;
import io.herald.actors.meta.ObjectRef;
import io.herald.actors.watchdog.Threads;
import io.herald.bootstrap.allocation.AllocatorWiring;
import io.herald.bootstrap.settings.Settings;
import io.herald.kubernetes.KubernetesConnection;

/** Publishes Kubernetes events on this speaker's Node. */
final class NodeEvents {
  private NodeEvents() {}

  /** Publishes a warning in the background, if the API is enabled. */
  static void warn(Settings settings, String reason, String message) {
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
