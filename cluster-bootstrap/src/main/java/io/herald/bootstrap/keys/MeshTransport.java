package io.herald.bootstrap.keys;

import java.io.IOException;
import java.net.InetSocketAddress;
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

/** The transport that another speaker uses on its mesh port. */
public enum MeshTransport {
  /** The speaker presents a certificate. */
  ENCRYPTED,
  /** The speaker closes a connection that starts with a TLS handshake. */
  PLAIN,
  /** The speaker accepts the connection but does not respond, so its transport is unknown. */
  SILENT,
  /** The connection fails. */
  NONE;

  private static final int CONNECT_TIMEOUT_MILLIS = 1000;
  private static final int READ_TIMEOUT_MILLIS = 3000;

  /** Runs a TLS handshake up to the server's certificate. Blocks for a few seconds at most. */
  public static MeshTransport of(String host, int port) {
    AtomicBoolean encrypts = new AtomicBoolean();
    boolean connected = false;
    try (Socket socket = new Socket()) {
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
      return !connected ? NONE : e instanceof SocketTimeoutException ? SILENT : PLAIN;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has TLS", e);
    }
  }

  /** Returns true for a silent speaker too, because it may only be stalled. */
  boolean mayEncrypt() {
    return this == ENCRYPTED || this == SILENT;
  }

  /** Records that the server presented a certificate, and rejects it. */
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
