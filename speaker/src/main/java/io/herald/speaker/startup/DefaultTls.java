package io.herald.speaker.startup;

import java.security.GeneralSecurityException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Empties the JVM's default TLS context. Akka Streams loads it for the first connection, even
 * without TLS, and the system's CA certificates would waste more than a megabyte. The Kubernetes
 * client has its own context.
 */
public final class DefaultTls {
  private DefaultTls() {}

  /** Call this once, before any connection is opened. */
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
