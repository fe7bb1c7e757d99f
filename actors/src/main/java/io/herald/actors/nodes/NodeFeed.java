package io.herald.actors.nodes;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import io.herald.model.nodes.NodeView;

/**
 * Distributes this speaker's view of the other nodes' health ({@link NodeView}) to the actors of
 * its actor system. Thread-safe.
 */
public final class NodeFeed implements Extension {

  private static final ExtensionId<NodeFeed> ID =
      new ExtensionId<>() {
        @Override
        public NodeFeed createExtension(ActorSystem<?> system) {
          return new NodeFeed(system);
        }
      };

  // This is Akka's classic event stream, because unlike the typed one it subscribes synchronously.
  // A new subscriber therefore cannot miss a change.
  private final akka.event.EventStream stream;
  private volatile NodeView current = NodeView.EMPTY;

  private NodeFeed(ActorSystem<?> system) {
    stream = system.classicSystem().eventStream();
  }

  public static NodeFeed of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public NodeView current() {
    return current;
  }

  /**
   * Sends the subscriber the current view of the other nodes, and then every later view until the
   * subscriber stops.
   */
  public synchronized void subscribe(ActorRef<NodeView> subscriber) {
    stream.subscribe(Adapter.toClassic(subscriber), NodeView.class);
    subscriber.tell(current);
  }

  /**
   * Sends a new view of the other nodes to all subscribers. Only the actor {@code
   * NodeFailureDetector} calls this method.
   */
  public synchronized void publish(NodeView next) {
    current = next;
    stream.publish(current);
  }
}
