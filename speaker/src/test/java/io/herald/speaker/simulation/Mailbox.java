package io.herald.speaker.simulation;

import akka.actor.ActorPath;
import akka.actor.Address;
import akka.actor.RootActorPath;
import akka.actor.typed.ActorRef;
import java.util.function.Consumer;

/** An actor reference for the simulation, which has no actor system. */
record Mailbox<T>(String host, Consumer<T> receiver) implements ActorRef<T> {

  @Override
  public void tell(T message) {
    receiver.accept(message);
  }

  @Override
  public ActorPath path() {
    return new RootActorPath(new Address("akka", "herald", host, 7946), "/");
  }

  @Override
  public <U extends T> ActorRef<U> narrow() {
    throw new UnsupportedOperationException();
  }

  @Override
  public <U> ActorRef<U> unsafeUpcast() {
    throw new UnsupportedOperationException();
  }

  @Override
  public int compareTo(ActorRef<?> other) {
    return path().compareTo(other.path());
  }
}
