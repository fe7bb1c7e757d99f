package io.herald.cluster.spread;

import java.io.EOFException;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The client's side of the pods' protocols. Call its methods on a thread in the client's namespace.
 */
final class Sockets {
  static final int TIMEOUT_MILLIS = 5000;

  /** Lets the kernel choose the client's address. */
  static final InetSocketAddress ANY = new InetSocketAddress(0);

  private static final int MAX_LINE = 200;

  private Sockets() {}

  static Socket connect(InetSocketAddress from, InetSocketAddress to, int timeoutMillis)
      throws IOException {
    var socket = SocketChannel.open().socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(timeoutMillis);
      // Otherwise thousands of ports stay in TIME_WAIT.
      socket.setSoLinger(true, 0);
      if (!from.equals(ANY)) {
        socket.bind(from);
      }
      socket.connect(to, timeoutMillis);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw new IOException("cannot connect to " + to + ": " + e.getMessage(), e);
    }
  }

  /** Reads a line, after which the server must send nothing until the next request. */
  static String readLine(Socket socket) throws IOException {
    var buffer = new byte[MAX_LINE];
    int length = socket.getInputStream().read(buffer);
    if (length < 0) {
      throw new EOFException();
    }
    return new String(buffer, 0, length, StandardCharsets.US_ASCII).strip();
  }

  /** Makes a short connection. Returns empty if it fails. */
  static Optional<Greeting> greeting(InetSocketAddress from, Target to, int timeoutMillis) {
    try (var socket = connect(from, to.port(Target.ECHO_PORT), timeoutMillis)) {
      return Optional.of(Greeting.parse(readLine(socket)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Makes short connections, and stops at the first that fails. */
  static List<Greeting> greetings(InetSocketAddress from, Target to, int count, int timeoutMillis) {
    return Stream.generate(() -> greeting(from, to, timeoutMillis))
        .limit(count)
        .takeWhile(Optional::isPresent)
        .map(Optional::orElseThrow)
        .toList();
  }

  /** Sends one query on a connected socket. Returns empty unless the pod has received all of it. */
  static Optional<Greeting> query(DatagramSocket socket, int length) {
    try {
      socket.setSoTimeout(TIMEOUT_MILLIS);
      socket.send(new DatagramPacket(new byte[length], length));
      var answer = new DatagramPacket(new byte[MAX_LINE], MAX_LINE);
      socket.receive(answer);
      var line = new String(answer.getData(), 0, answer.getLength(), StandardCharsets.US_ASCII);
      return line.endsWith(" " + length) ? Optional.of(Greeting.parse(line)) : Optional.empty();
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
