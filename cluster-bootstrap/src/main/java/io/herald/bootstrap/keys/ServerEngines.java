package io.herald.bootstrap.keys;

import java.security.GeneralSecurityException;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Creates the TLS engines of an HTTP server that presents a key which may change. Thread-safe. */
public final class ServerEngines {

  private static final int MAX_SESSIONS = 16;

  private record Prepared(SpeakerKey key, SSLContext context) {}

  private final Supplier<SpeakerKey> keys;
  private @Nullable Prepared prepared;

  public ServerEngines(Supplier<SpeakerKey> keys) {
    this.keys = keys;
  }

  /** Returns the engine for a new connection, with the current key. */
  public synchronized SSLEngine create() {
    SpeakerKey key = keys.get();
    if (prepared == null || !prepared.key().equals(key)) {
      prepared = new Prepared(key, context(key));
    }
    SSLEngine engine = prepared.context().createSSLEngine();
    engine.setUseClientMode(false);
    return engine;
  }

  private static SSLContext context(SpeakerKey key) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(SingleKeyManager.managers(key), null, null);
      // Any client can start handshakes, so their sessions must not accumulate.
      context.getServerSessionContext().setSessionCacheSize(MAX_SESSIONS);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }
}
