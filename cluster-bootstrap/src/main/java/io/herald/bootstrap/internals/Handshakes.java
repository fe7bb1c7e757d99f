package io.herald.bootstrap.internals;

import akka.actor.ActorCell;
import akka.actor.ActorContext;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.stream.impl.FanIn;
import akka.stream.impl.io.TLSActor;
import io.herald.bootstrap.connections.ConnectionLimiter;
import java.util.Objects;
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
public final class Handshakes {

  /** When a key expires, each speaker reopens two connections, so this allows for 128 speakers. */
  private static final int MAX_HANDSHAKES = 256;

  private final ConnectionLimiter limiter;

  public Handshakes(ActorSystem system) {
    limiter = ConnectionLimiter.of(system, MAX_HANDSHAKES);
  }

  /**
   * Wraps the engine of a new connection.
   *
   * @throws IllegalStateException unless this thread is creating the connection's actor
   */
  public SSLEngine watched(SSLEngine engine, WatchedEngine.Rules rules) {
    ActorRef connection = currentConnection();
    return new WatchedEngine(engine, rules, Optional.of(limiter.enter(() -> abort(connection))));
  }

  private static void abort(ActorRef connection) {
    connection.tell(
        new FanIn.OnError(TLSActor.TransportIn(), new SSLException("no handshake in time")),
        ActorRef.noSender());
  }

  /** Returns the actor that this thread is creating. Akka pushes a null above it on the stack. */
  private static ActorRef currentConnection() {
    return CollectionConverters.asJava(ActorCell.contextStack().get()).stream()
        .filter(Objects::nonNull)
        .findFirst()
        .filter(actor -> actor.props().actorClass().equals(TLSActor.class))
        .map(ActorContext::self)
        .orElseThrow(
            () ->
                AkkaInternals.reportBroken(
                    "a TLS engine is created in the constructor of its TLSActor"));
  }
}
