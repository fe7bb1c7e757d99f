package io.herald.bootstrap.internals;

import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A TLS engine that wraps another one, and checks the peer throughout the connection instead of
 * only during the handshake. It ends the connection if the peer's certificate is no longer
 * accepted, or if the connection is stale after a long outage. Like every {@link SSLEngine}, it is
 * used by one thread at a time.
 *
 * <p>Akka has no API for resetting a connection. This class relies on Akka to reset it, and to send
 * nothing more, when the engine throws an unchecked exception.
 */
public final class PeerCheckingSslEngine extends SSLEngine {

  /**
   * The checks that the TLS engine applies to the peer of one connection. By default, every peer
   * passes.
   */
  public interface PeerChecks {

    /**
     * Throws if the peer's certificate is no longer accepted. The engine calls this before it
     * decrypts data on an established connection.
     */
    default void check(SSLSession session) throws SSLException {}

    /**
     * Returns whether the connection must be reset instead of sending more data, because its peer
     * has had a long outage since it was opened.
     */
    default boolean isStale() {
      return false;
    }

    /** Called when the TLS handshake fails, for example because a certificate was rejected. */
    default void onHandshakeFailure(SSLException reason) {}
  }

  private enum Phase {
    HANDSHAKING,
    ESTABLISHED,
    RESET
  }

  private final SSLEngine tls;
  private final PeerChecks checks;
  private final Optional<HandshakeLimiter.Handshake> handshake;
  private Phase phase = Phase.HANDSHAKING;

  /**
   * Wraps the engine {@code tls}.
   *
   * @param handshake receives the progress of an inbound handshake; empty for an outbound
   *     connection
   */
  public PeerCheckingSslEngine(
      SSLEngine tls, PeerChecks checks, Optional<HandshakeLimiter.Handshake> handshake) {
    this.tls = tls;
    this.checks = checks;
    this.handshake = handshake;
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer in, ByteBuffer[] out, int offset, int length)
      throws SSLException {
    if (phase != Phase.HANDSHAKING) {
      checks.check(tls.getSession());
    }
    return track(() -> tls.unwrap(in, out, offset, length));
  }

  @Override
  public SSLEngineResult wrap(ByteBuffer[] in, int offset, int length, ByteBuffer out)
      throws SSLException {
    if (phase == Phase.RESET) {
      throw AkkaInternals.reportBroken("a connection ends when its TLS engine throws");
    }
    if (phase == Phase.ESTABLISHED && checks.isStale()) {
      phase = Phase.RESET;
      // Throw an unchecked exception, so that Akka resets the connection. After an SSLException it
      // would close the connection gracefully, and the kernel would still deliver the outdated data
      // in its queue.
      throw new IllegalStateException("the peer has been unreachable for too long");
    }
    return track(() -> tls.wrap(in, offset, length, out));
  }

  private interface Step {
    SSLEngineResult take() throws SSLException;
  }

  private SSLEngineResult track(Step step) throws SSLException {
    try {
      SSLEngineResult result = step.take();
      if (phase == Phase.HANDSHAKING && result.getHandshakeStatus() == HandshakeStatus.FINISHED) {
        phase = Phase.ESTABLISHED;
        handshake.ifPresent(HandshakeLimiter.Handshake::onSuccess);
      } else if (phase == Phase.HANDSHAKING && result.bytesConsumed() > 0) {
        handshake.ifPresent(HandshakeLimiter.Handshake::onData);
      }
      return result;
    } catch (SSLException e) {
      if (phase == Phase.HANDSHAKING) {
        handshake.ifPresent(HandshakeLimiter.Handshake::onFailure);
        checks.onHandshakeFailure(e);
      }
      throw e;
    }
  }

  // The remaining methods only delegate to the wrapped engine.

  @Override
  public HandshakeStatus getHandshakeStatus() {
    return tls.getHandshakeStatus();
  }

  @Override
  public void beginHandshake() throws SSLException {
    tls.beginHandshake();
  }

  @Override
  public void closeInbound() throws SSLException {
    tls.closeInbound();
  }

  @Override
  public void closeOutbound() {
    tls.closeOutbound();
  }

  @Override
  public boolean isInboundDone() {
    return tls.isInboundDone();
  }

  @Override
  public boolean isOutboundDone() {
    return tls.isOutboundDone();
  }

  @Override
  public @Nullable Runnable getDelegatedTask() {
    return tls.getDelegatedTask();
  }

  @Override
  public SSLSession getSession() {
    return tls.getSession();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return tls.getSupportedCipherSuites();
  }

  @Override
  public String[] getEnabledCipherSuites() {
    return tls.getEnabledCipherSuites();
  }

  @Override
  public void setEnabledCipherSuites(String[] suites) {
    tls.setEnabledCipherSuites(suites);
  }

  @Override
  public String[] getSupportedProtocols() {
    return tls.getSupportedProtocols();
  }

  @Override
  public String[] getEnabledProtocols() {
    return tls.getEnabledProtocols();
  }

  @Override
  public void setEnabledProtocols(String[] protocols) {
    tls.setEnabledProtocols(protocols);
  }

  @Override
  public void setUseClientMode(boolean client) {
    tls.setUseClientMode(client);
  }

  @Override
  public boolean getUseClientMode() {
    return tls.getUseClientMode();
  }

  @Override
  public void setNeedClientAuth(boolean need) {
    tls.setNeedClientAuth(need);
  }

  @Override
  public boolean getNeedClientAuth() {
    return tls.getNeedClientAuth();
  }

  @Override
  public void setWantClientAuth(boolean want) {
    tls.setWantClientAuth(want);
  }

  @Override
  public boolean getWantClientAuth() {
    return tls.getWantClientAuth();
  }

  @Override
  public void setEnableSessionCreation(boolean flag) {
    tls.setEnableSessionCreation(flag);
  }

  @Override
  public boolean getEnableSessionCreation() {
    return tls.getEnableSessionCreation();
  }
}
