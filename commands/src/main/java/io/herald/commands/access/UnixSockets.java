package io.herald.commands.access;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.function.Supplier;
import javax.net.SocketFactory;

/**
 * Makes OkHttp connect to a Unix domain socket, whatever the request's host is. The sockets suit
 * only HTTP/1.1 without keep-alive, because they ignore read timeouts and cannot write during a
 * read. A call's timeout still applies.
 */
final class UnixSockets extends SocketFactory {

  private final Supplier<Path> path;

  UnixSockets(Supplier<Path> path) {
    this.path = path;
  }

  @Override
  public Socket createSocket() throws IOException {
    return new ChannelSocket(SocketChannel.open(StandardProtocolFamily.UNIX), path.get());
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw unsupported();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress local, int localPort)
      throws IOException {
    throw unsupported();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    throw unsupported();
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
      throws IOException {
    throw unsupported();
  }

  private static SocketException unsupported() {
    return new SocketException("a Unix domain socket has no host or port");
  }

  // Socket's methods are synchronized in Java 17, but the channel has its own locks.
  @SuppressWarnings("UnsynchronizedOverridesSynchronized")
  private static final class ChannelSocket extends Socket {
    private final SocketChannel channel;
    private final Path path;

    ChannelSocket(SocketChannel channel, Path path) {
      this.channel = channel;
      this.path = path;
    }

    @Override
    public void connect(SocketAddress ignored, int timeout) throws IOException {
      channel.connect(UnixDomainSocketAddress.of(path));
    }

    @Override
    public InputStream getInputStream() {
      return Channels.newInputStream(channel);
    }

    @Override
    public OutputStream getOutputStream() {
      return Channels.newOutputStream(channel);
    }

    @Override
    public void setSoTimeout(int timeout) {}

    @Override
    public void shutdownInput() throws IOException {
      channel.shutdownInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
      channel.shutdownOutput();
    }

    @Override
    public boolean isConnected() {
      return channel.isConnected();
    }

    @Override
    public boolean isClosed() {
      return !channel.isOpen();
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
