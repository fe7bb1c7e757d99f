package io.herald.actors.nodes;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akka.actor.typed.javadsl.Adapter;
import java.util.Map;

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

  /** Publishes the state of the nodes that run a speaker, and keeps that of the others. */
  public synchronized void publish(NodeView next) {
    current = next.withSpeakerless(current.speakerless());
    stream.publish(current);
  }

  /** Publishes the state of the nodes without a speaker, if it has changed. */
  public synchronized void publishSpeakerless(Map<String, SpeakerlessNode> next) {
    if (!next.equals(current.speakerless())) {
      current = current.withSpeakerless(next);
      stream.publish(current);
    }
  }
}
