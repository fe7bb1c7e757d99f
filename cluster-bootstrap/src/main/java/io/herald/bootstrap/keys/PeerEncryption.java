package io.herald.bootstrap.keys;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * The result of probing whether another speaker uses TLS on its Akka remoting port (the setting
 * {@code mesh-port}).
 */
public enum PeerEncryption {
  /** The speaker uses TLS: it presented a certificate. */
  ENCRYPTED,
  /** The speaker does not use TLS: it closed the connection in response to a TLS handshake. */
  PLAIN,
  /**
   * The speaker accepted the connection but did not respond, so it is unknown whether it uses TLS.
   */
  UNKNOWN,
  /** No TCP connection to the speaker could be opened. */
  UNREACHABLE;

  private static final int CONNECT_TIMEOUT_MILLIS = 1000;
  private static final int READ_TIMEOUT_MILLIS = 3000;

  /**
   * Finds out whether the speaker at {@code host} uses TLS, by running a handshake until it
   * presents its certificate. Blocks for at most {@link #CONNECT_TIMEOUT_MILLIS} to connect, and
   * {@link #READ_TIMEOUT_MILLIS} for each read.
   */
  public static PeerEncryption probe(String host, int port) {
    AtomicBoolean encrypts = new AtomicBoolean();
    boolean connected = false;
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new CertificateDetector(encrypts)}, null);
      socket.connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MILLIS);
      socket.setSoTimeout(READ_TIMEOUT_MILLIS);
      connected = true;
      try (SSLSocket tls =
          (SSLSocket) context.getSocketFactory().createSocket(socket, host, port, true)) {
        tls.startHandshake();
      }
      return ENCRYPTED;
    } catch (IOException e) {
      if (encrypts.get()) {
        return ENCRYPTED;
      }
      return !connected ? UNREACHABLE : e instanceof SocketTimeoutException ? UNKNOWN : PLAIN;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }

  /**
   * Returns whether the probed speaker uses TLS or might do so. One that accepted the connection
   * but did not respond counts too, because it may only be paused.
   */
  boolean mayEncrypt() {
    return this == ENCRYPTED || this == UNKNOWN;
  }

  /**
   * A trust manager that only records that the server presented a certificate. It then rejects the
   * certificate, which ends the handshake.
   */
  private record CertificateDetector(AtomicBoolean seen) implements X509TrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      seen.set(true);
      throw new CertificateException("the probe trusts no certificate");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("the probe is not a server");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
