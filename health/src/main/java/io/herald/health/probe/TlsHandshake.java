package io.herald.health.probe;

import io.herald.health.probe.TcpProbe.Result;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Tests whether a process answers a TLS handshake, for {@link TcpProbe#tls}. The first byte from
 * the server decides the result, but the handshake is completed and closed cleanly, because a
 * kubelet logs every aborted one.
 */
final class TlsHandshake {
  private static final SSLSocketFactory TLS = acceptingAnyCertificate();

  private TlsHandshake() {}

  static Result probe(InetAddress local, InetSocketAddress port, Duration timeout)
      throws IOException {
    try (TimedSocket socket = new TimedSocket(timeout)) {
      socket.bind(new InetSocketAddress(local, 0));
      socket.setTcpNoDelay(true);
      try {
        socket.connectInTime(port);
      } catch (ConnectException e) {
        return Result.REFUSED;
      } catch (IOException e) {
        return Result.NONE;
      }
      try (SSLSocket tls =
          (SSLSocket) TLS.createSocket(socket, port.getHostString(), port.getPort(), true)) {
        tls.startHandshake();
        tls.shutdownOutput();
        // Read and discard all remaining data, such as session tickets. Closing a socket with
        // unread data would reset the connection.
        socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        // Ignore the failure of the handshake. Any byte that the server sent before it, even a TLS
        // alert, counts as an answer.
      }
      return socket.receivedData ? Result.ANSWERED : Result.ACCEPTED;
    }
  }

  private static SSLSocketFactory acceptingAnyCertificate() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new AnyCertificate()}, null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java runtime supports TLS", e);
    }
  }

  /**
   * A trust manager that accepts any certificate. This is safe only because the probe sends no
   * application data and uses none of the data that it receives.
   */
  private static final class AnyCertificate implements X509TrustManager {
    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) {}

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }

  /**
   * A socket whose connect and read calls share one timeout. Only the time spent in those calls
   * counts, because the first TLS handshake of a JVM spends a long time loading classes, which must
   * not make the peer look hung.
   */
  private static final class TimedSocket extends Socket {
    private long millisLeft;
    private boolean receivedData;

    TimedSocket(Duration timeout) {
      super(Proxy.NO_PROXY);
      millisLeft = Math.max(1, timeout.toMillis());
    }

    void connectInTime(InetSocketAddress port) throws IOException {
      long start = System.nanoTime();
      connect(port, nextTimeout());
      subtractWait(start);
    }

    private int nextTimeout() throws SocketTimeoutException {
      if (millisLeft <= 0) {
        throw new SocketTimeoutException();
      }
      return (int) Math.min(millisLeft, Integer.MAX_VALUE);
    }

    /**
     * Subtracts the time since {@code start} from the remaining timeout. The time is rounded up to
     * a millisecond, so that a peer that never stops sending also runs out of time.
     */
    private void subtractWait(long start) {
      millisLeft -= 1 + (System.nanoTime() - start) / 1_000_000;
    }

    @Override
    public InputStream getInputStream() throws IOException {
      InputStream in = super.getInputStream();
      return new InputStream() {
        @Override
        public int read() throws IOException {
          byte[] one = new byte[1];
          return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
          setSoTimeout(nextTimeout());
          long start = System.nanoTime();
          try {
            int count = in.read(buffer, offset, length);
            receivedData |= count > 0;
            return count;
          } finally {
            subtractWait(start);
          }
        }
      };
    }
  }
}
