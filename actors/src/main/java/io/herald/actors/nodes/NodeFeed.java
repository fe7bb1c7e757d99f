package io.herald.actors.nodes;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import io.herald.model.nodes.NodeView;

/** Distributes the {@link NodeView} within one actor system. Thread-safe. */
public final class NodeFeed implements Extension {

  private static final ExtensionId<NodeFeed> ID =
      new ExtensionId<>() {
        @Override
        public NodeFeed createExtension(ActorSystem<?> system) {
          return new NodeFeed(system);
        }
      };

  // The classic stream subscribes synchronously, so that no subscriber misses a change.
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

  /** Sends the current view and every later one, until the subscriber stops. */
  public synchronized void subscribe(ActorRef<NodeView> subscriber) {
    stream.subscribe(Adapter.toClassic(subscriber), NodeView.class);
    subscriber.tell(current);
  }

  /** Publishes a new view. Only the health monitor calls this. */
  public synchronized void publish(NodeView next) {
    current = next;
    stream.publish(current);
  }
}
