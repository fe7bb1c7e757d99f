package io.herald.kubernetes.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Forwards connections to a local port. When a connection is cut, neither end is notified. */
final class Wires implements AutoCloseable {

  private static final class Wire {
    private final Socket near;
    private final Socket far;
    private volatile boolean cut;

    Wire(Socket near, Socket far) {
      this.near = near;
      this.far = far;
    }
  }

  private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  private final List<Wire> wires = new CopyOnWriteArrayList<>();
  private final int target;
  private volatile Duration delay = Duration.ZERO;

  Wires(int target) throws IOException {
    this.target = target;
    begin(this::accept);
  }

  int port() {
    return listener.getLocalPort();
  }

  /** Returns the number of connections so far. */
  int connections() {
    return wires.size();
  }

  /** Drops all further data on the existing connections. New connections work. */
  void cut() {
    wires.forEach(wire -> wire.cut = true);
  }

  /** Delays all further data by this time. */
  void delay(Duration time) {
    delay = time;
  }

  private static void begin(Runnable task) {
    Thread thread = new Thread(task, "wire");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    try {
      while (true) {
        Socket near = listener.accept();
        Wire wire = new Wire(near, new Socket(InetAddress.getLoopbackAddress(), target));
        near.setTcpNoDelay(true);
        wire.far.setTcpNoDelay(true);
        wires.add(wire);
        begin(() -> copy(wire, wire.near, wire.far));
        begin(() -> copy(wire, wire.far, wire.near));
      }
    } catch (IOException e) {
      // The socket was closed.
    }
  }

  private void copy(Wire wire, Socket from, Socket to) {
    byte[] buffer = new byte[1 << 14];
    try {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        Thread.sleep(delay.toMillis());
        if (!wire.cut) {
          out.write(buffer, 0, count);
          out.flush();
        }
      }
      if (!wire.cut) {
        to.close();
      }
    } catch (IOException | InterruptedException e) {
      // One end has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Wire wire : wires) {
      wire.near.close();
      wire.far.close();
    }
  }
}
