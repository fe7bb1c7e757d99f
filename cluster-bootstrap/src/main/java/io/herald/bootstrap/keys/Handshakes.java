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
 * The connections to a port that have not completed the TLS handshake. Each costs some 100 KB, and
 * Akka would wait for them for ever.
 *
 * <p>Akka has no setting for that, and gives no access to a connection. But it asks for the TLS
 * engine in the very actor that has the connection, and that actor can be told that the network has
 * failed.
 */
final class Handshakes {

  /**
   * A handshake takes some 10 ms, so a speaker gets through whatever comes in meanwhile. When a key
   * ends, every other speaker opens its two connections anew within a second: this is room for 128.
   */
  private static final int MAX_HANDSHAKES = 256;

  private final ConnectionLimiter callers;

  Handshakes(ActorSystem system) {
    callers = ConnectionLimiter.of(system, MAX_HANDSHAKES);
  }

  /** Call it where the engine of a new connection is made, which may stay after its handshake. */
  SSLEngine watched(SSLEngine engine, WatchedEngine.Rules rules) {
    Optional<ActorRef> connection = current();
    var caller =
        callers.enter(
            () ->
                connection.ifPresent(
                    actor ->
                        actor.tell(
                            new FanIn.OnError(
                                TLSActor.TransportIn(), new SSLException("no handshake in time")),
                            ActorRef.noSender())));
    return new WatchedEngine(engine, rules, Optional.of(caller));
  }

  /** The actor that this thread is creating. Its own constructor has covered it with a null. */
  private static Optional<ActorRef> current() {
    for (ActorContext context : CollectionConverters.asJava(ActorCell.contextStack().get())) {
      if (context != null) {
        return Optional.of(context.self());
      }
    }
    return Optional.empty();
  }
}
