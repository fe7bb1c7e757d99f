package io.herald.bootstrap.keys;

import akka.actor.ActorCell;
import akka.actor.ActorContext;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.stream.impl.FanIn;
import akka.stream.impl.io.TLSActor;
import io.herald.bootstrap.connections.ConnectionLimiter;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Limits the connections that have not completed the TLS handshake. Each uses about 100 KB, and
 * Akka would wait for them forever.
 *
 * <p>Akka has no setting for this and does not expose its connections. However, it creates the TLS
 * engine inside the connection's actor, and that actor stops on a network error message.
 */
final class Handshakes {

  /** When a key expires, each speaker reopens two connections, so this allows for 128 speakers. */
  private static final int MAX_HANDSHAKES = 256;

  private final ConnectionLimiter limiter;

  Handshakes(ActorSystem system) {
    limiter = ConnectionLimiter.of(system, MAX_HANDSHAKES);
  }

  /** Wraps the engine of a new connection. Call this on the thread that creates the engine. */
  SSLEngine watched(SSLEngine engine, WatchedEngine.Rules rules) {
    Optional<ActorRef> connection = current();
    var permit =
        limiter.enter(
            () ->
                connection.ifPresent(
                    actor ->
                        actor.tell(
                            new FanIn.OnError(
                                TLSActor.TransportIn(), new SSLException("no handshake in time")),
                            ActorRef.noSender())));
    return new WatchedEngine(engine, rules, Optional.of(permit));
  }

  /** Returns the actor that this thread is creating. Akka pushes a null above it on the stack. */
  private static Optional<ActorRef> current() {
    for (ActorContext context : CollectionConverters.asJava(ActorCell.contextStack().get())) {
      if (context != null) {
        return Optional.of(context.self());
      }
    }
    return Optional.empty();
  }
}
