package io.herald.bootstrap.keys;

import akka.actor.ActorSystem;
import akka.remote.artery.tcp.SSLEngineProvider;
import io.herald.bootstrap.internals.HandshakeLimiter;
import io.herald.bootstrap.internals.PeerCheckingSslEngine;
import io.herald.model.net.Hosts;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Provides mutual TLS for Akka's connections between speakers. The keys may change at any time, and
 * an open connection is closed when the peer's certificate is no longer accepted. Thread-safe.
 */
public final class SpeakerTls implements SSLEngineProvider {
  private static final Logger log = LoggerFactory.getLogger(SpeakerTls.class);

  /**
   * Only TLS 1.2 is enabled, because Akka Streams closes both directions of a connection at once,
   * as that version does. TLS 1.3 closes each direction separately.
   */
  private static final String[] PROTOCOLS = {"TLSv1.2"};

  /**
   * How often an open connection checks that the peer's certificate is still accepted. Checking for
   * every message would be too expensive.
   */
  private static final long RECHECK_NANOS = Duration.ofSeconds(1).toNanos();

  private static final LogThrottle THROTTLE = new LogThrottle();

  private final SpeakerKeys keys;
  private final HandshakeLimiter handshakes;
  private final PeerOutages outages;
  private volatile @Nullable Material material;

  private record Material(
      SpeakerKey key,
      Set<X509Certificate> trusted,
      SSLContext context,
      LoggingTrustManager trust) {}

  public SpeakerTls(ActorSystem system, SpeakerKeys keys) {
    this.keys = keys;
    this.handshakes = new HandshakeLimiter(system);
    this.outages = PeerOutages.of(system);
  }

  @Override
  public SSLEngine createServerSSLEngine(String host, int port) {
    SSLEngine tls = material().context().createSSLEngine();
    tls.setUseClientMode(false);
    tls.setNeedClientAuth(true);
    tls.setEnabledProtocols(PROTOCOLS);
    return handshakes.track(
        tls,
        new CertificateChecks() {
          @Override
          public void onHandshakeFailure(SSLException reason) {
            // Log that the peer does not use TLS. A peer that does would have failed with an
            // SSLHandshakeException.
            if (!(reason instanceof SSLHandshakeException) && THROTTLE.tryAcquire()) {
              log.atWarn()
                  .addKeyValue("reason", reason.getMessage())
                  .log("refused a connection between speakers: it is not encrypted");
            }
            super.onHandshakeFailure(reason);
          }
        });
  }

  @Override
  public SSLEngine createClientSSLEngine(String host, int port) {
    String peer = Hosts.bare(host);
    long openedAt = System.nanoTime();
    SSLEngine tls = material().context().createSSLEngine(peer, port);
    tls.setUseClientMode(true);
    tls.setEnabledProtocols(PROTOCOLS);
    CertificateChecks checks =
        new CertificateChecks() {
          @Override
          public boolean isStale() {
            return outages.isConnectionStale(peer, openedAt);
          }
        };
    return new PeerCheckingSslEngine(tls, checks, Optional.empty());
  }

  @Override
  public Option<Throwable> verifyClientSession(String host, SSLSession session) {
    return Option.empty();
  }

  @Override
  public Option<Throwable> verifyServerSession(String host, SSLSession session) {
    return Option.empty();
  }

  /**
   * Allows one warning about a refused connection per {@link #PAUSE_NANOS}, because a refused
   * speaker retries every second.
   */
  private static final class LogThrottle {
    private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();
    private final AtomicLong last = new AtomicLong(System.nanoTime() - PAUSE_NANOS);

    boolean tryAcquire() {
      long now = System.nanoTime();
      long before = last.get();
      return now - before >= PAUSE_NANOS && last.compareAndSet(before, now);
    }
  }

  private class CertificateChecks implements PeerCheckingSslEngine.PeerChecks {
    private @Nullable Material checkedMaterial = material;
    private long checkedAt = System.nanoTime();

    @Override
    public void onHandshakeFailure(SSLException reason) {
      keys.readSoon();
    }

    @Override
    public void check(SSLSession session) throws SSLException {
      long time = System.nanoTime();
      if (time - checkedAt < RECHECK_NANOS) {
        return;
      }
      checkedAt = time;
      Material current = material();
      if (current == checkedMaterial) {
        return;
      }
      try {
        X509Certificate[] chain = (X509Certificate[]) session.getPeerCertificates();
        current.trust().checkServerTrusted(chain, "UNKNOWN");
        checkedMaterial = current;
      } catch (SSLPeerUnverifiedException | CertificateException e) {
        throw new SSLException("the other speaker's key is not accepted any more", e);
      }
    }
  }

  /**
   * Returns the TLS context together with the key and the trusted certificates that it was built
   * from. It is rebuilt if those have changed.
   */
  private Material material() {
    SpeakerKey key = keys.current();
    Set<X509Certificate> trusted = keys.trusted();
    Material known = material;
    if (known == null || !known.key().equals(key) || !known.trusted().equals(trusted)) {
      known = build(key, trusted);
      material = known;
    }
    return known;
  }

  private static Material build(SpeakerKey key, Set<X509Certificate> trusted) {
    try {
      LoggingTrustManager trust = new LoggingTrustManager(trusted);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(SingleKeyManager.managers(key), new TrustManager[] {trust}, null);
      return new Material(key, trusted, context, trust);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("the speakers' key cannot be used: " + e.getMessage(), e);
    }
  }

  /**
   * A trust manager that applies Java's standard certificate validation, and logs the certificates
   * that it rejects.
   */
  private static final class LoggingTrustManager implements X509TrustManager {
    private final X509TrustManager delegate;

    LoggingTrustManager(Set<X509Certificate> trusted) throws GeneralSecurityException, IOException {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      int number = 0;
      for (X509Certificate certificate : trusted) {
        store.setCertificateEntry("speaker-" + number++, certificate);
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      delegate = (X509TrustManager) factory.getTrustManagers()[0];
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      try {
        delegate.checkClientTrusted(chain, type);
      } catch (CertificateException e) {
        throw logRejection(chain[0], e);
      }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      try {
        delegate.checkServerTrusted(chain, type);
      } catch (CertificateException e) {
        throw logRejection(chain[0], e);
      }
    }

    private static CertificateException logRejection(
        X509Certificate refused, CertificateException e) {
      if (THROTTLE.tryAcquire()) {
        log.atWarn()
            .addKeyValue("certificate", refused.getSerialNumber().toString(16))
            .addKeyValue("subject", refused.getSubjectX500Principal())
            .addKeyValue("reason", e.getMessage())
            .log(
                "refused a speaker: its key is not one of this cluster's. If it holds an old one,"
                    + " restart it");
      }
      return e;
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
