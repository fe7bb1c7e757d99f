package io.herald.bootstrap.internals;

import akka.actor.ActorCell;
import akka.actor.ActorContext;
import akka.actor.ActorRef;
import akka.actor.ActorSystem;
import akka.stream.impl.FanIn;
import akka.stream.impl.io.TLSActor;
import io.herald.bootstrap.connections.ConnectionLimiter;
import io.herald.bootstrap.connections.HandshakeRate;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Limits the number and the duration of inbound TLS handshakes. Each uses about 100 KB, and Akka
 * would wait forever for a client that sends nothing. A {@link ConnectionLimiter} closes such a
 * connection soon, and allows more time for one that has sent data but has not finished its
 * handshake.
 *
 * <p>Akka has no setting for this, and does not expose its connections. This class relies on two
 * details of its implementation: the TLS engine is created in the constructor of the connection's
 * actor, and that actor stops when it receives a stream error.
 */
public final class HandshakeLimiter {

  /**
   * The maximum number of concurrent inbound TLS handshakes. When a key expires, every other
   * speaker reopens two connections to this one at the same time, so this allows for 128 speakers.
   */
  private static final int MAX_HANDSHAKES = 256;

  private final ConnectionLimiter limiter;
  private final HandshakeRate rate;

  public HandshakeLimiter(ActorSystem system) {
    limiter = ConnectionLimiter.of(system, MAX_HANDSHAKES);
    rate = HandshakeRate.of(system.settings().setup());
  }

  /**
   * Wraps the TLS engine of a newly accepted connection, so that the connection counts toward the
   * handshake limit and is closed if its handshake takes too long.
   *
   * @throws IllegalStateException unless this thread is running the constructor of the connection's
   *     actor
   */
  public SSLEngine track(SSLEngine engine, PeerCheckingSslEngine.PeerChecks checks) {
    ActorRef connection = currentConnection();
    return new PeerCheckingSslEngine(
        engine, checks, Optional.of(new Handshake(limiter.enter(() -> abort(connection)), rate)));
  }

  private static void abort(ActorRef connection) {
    connection.tell(
        new FanIn.OnError(TLSActor.TransportIn(), new SSLException("no handshake in time")),
        ActorRef.noSender());
  }

  /**
   * Returns the connection's {@code TLSActor}, whose constructor is running on this thread. Akka
   * keeps the actors under construction on a thread-local stack, and pushes a null marker on top,
   * which is skipped here.
   */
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

  /** One inbound handshake, whose progress the connection's TLS engine reports. */
  public static final class Handshake {
    private final ConnectionLimiter.Connection connection;
    private final HandshakeRate rate;
    private boolean started;

    private Handshake(ConnectionLimiter.Connection connection, HandshakeRate rate) {
      this.connection = connection;
      this.rate = rate;
    }

    void onData() {
      connection.onData();
      if (!started) {
        started = true;
        rate.onStart();
      }
    }

    void onSuccess() {
      connection.release();
      rate.onSuccess();
    }

    void onFailure() {
      connection.release();
    }
  }
}
