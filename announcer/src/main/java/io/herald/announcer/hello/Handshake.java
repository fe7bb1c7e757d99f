package io.herald.announcer.hello;

import io.herald.announcer.hello.HostProbes.Answer;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * A TCP connection that a node's kernel completes or refuses while it lives, whatever its processes
 * do. The answer waits in this node's kernel until somebody looks, so a busy machine cannot miss
 * it. Not thread-safe; never blocks.
 */
public final class Handshake implements AutoCloseable {
  private final SocketChannel channel;
  private Answer answer = Answer.NONE;

  private Handshake(SocketChannel channel) {
    this.channel = channel;
  }

  /**
   * Asks for a connection.
   *
   * @param local where from; {@code null} leaves that to the kernel
   * @throws IOException if no socket can be opened
   */
  public static Handshake begin(@Nullable InetSocketAddress local, InetSocketAddress node)
      throws IOException {
    Handshake begun = new Handshake(SocketChannel.open());
    begun.look(
        () -> {
          begun.channel.configureBlocking(false);
          begun.channel.bind(local);
          return begun.channel.connect(node);
        });
    return begun;
  }

  private interface Step {
    boolean isConnected() throws IOException;
  }

  private void look(Step step) {
    try {
      answer = step.isConnected() ? Answer.COMPLETED : Answer.NONE;
    } catch (ConnectException e) {
      answer = Answer.REFUSED;
      close();
    } catch (IOException e) {
      // Other errors, like a missing route, say nothing about the node.
      close();
    }
  }

  Answer answer() {
    if (isOpen() && answer == Answer.NONE) {
      look(channel::finishConnect);
    }
    return answer;
  }

  /** Whether the node's kernel has shown that it lives. */
  public boolean isAnswered() {
    return answer() != Answer.NONE;
  }

  /** Whether an answer may still come, or has come as a connection. */
  boolean isOpen() {
    return channel.isOpen();
  }

  SelectableChannel channel() {
    return channel;
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      // The connection carried nothing.
    }
  }
}
