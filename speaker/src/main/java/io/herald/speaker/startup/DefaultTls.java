package io.herald.speaker.startup;

import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Replaces the JVM's default TLS context with one that trusts no certificate, to save memory. Akka
 * Streams loads the default context for its first connection, even without TLS, and the system's CA
 * certificates would take more than a megabyte. The Kubernetes client is not affected, because it
 * has its own context.
 */
public final class DefaultTls {
  private DefaultTls() {}

  /**
   * Installs a default TLS context without any trusted certificate. Call this once, before any
   * connection is opened.
   */
  public static void trustNobody() {
    try {
      var context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[0], null);
      SSLContext.setDefault(context);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java has no TLS", e);
    }
  }
}
