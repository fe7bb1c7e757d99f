package io.herald.bgp;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Speaks with a daemon of FRR as vtysh does: a command ends with a zero byte, its answer with three
 * of them and a status. Commands never stand in the arguments of a process, where others could read
 * their passwords.
 */
final class VtyClient implements AutoCloseable {

  /** More than any answer that is asked for. */
  private static final int MAX_RESPONSE_BYTES = 64 << 20;

  /**
   * An answer.
   *
   * @param status 0 when the command was done
   * @param text what the daemon has to say, stripped
   */
  record Answer(int status, String text) {
    boolean isDone() {
      return status == 0;
    }
  }

  private final SocketChannel channel;
  private final Selector selector;
  private final Duration timeout;
  private final String name;

  private VtyClient(SocketChannel channel, Selector selector, Duration timeout, String name) {
    this.channel = channel;
    this.selector = selector;
    this.timeout = timeout;
    this.name = name;
  }

  /** Connects to a daemon's socket; no command may take longer than {@code timeout}. */
  static VtyClient connect(Path socket, Duration timeout) throws IOException {
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    try {
      channel.configureBlocking(false);
      Selector selector = Selector.open();
      VtyClient client =
          new VtyClient(channel, selector, timeout, String.valueOf(socket.getFileName()));
      try {
        channel.register(selector, SelectionKey.OP_READ);
        client.ask("enable");
        return client;
      } catch (IOException | RuntimeException e) {
        selector.close();
        throw e;
      }
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  /** Has the daemon do one command, whatever it answers. */
  Answer ask(String command) throws IOException {
    return ask(List.of(command)).get(0);
  }

  /**
   * Has the daemon do several, each whatever became of those before it. They wait for each other
   * there and not here, which matters where the machine is busy.
   */
  List<Answer> ask(List<String> commands) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    ByteBuffer request = StandardCharsets.UTF_8.encode(String.join("\0", commands) + "\0");
    while (request.hasRemaining()) {
      if (channel.write(request) == 0) {
        await(SelectionKey.OP_WRITE, deadline);
      }
    }
    List<Answer> answers = new ArrayList<>();
    ByteArrayOutputStream text = new ByteArrayOutputStream();
    ByteBuffer buffer = ByteBuffer.allocate(1 << 16);
    int zeros = 0;
    while (answers.size() < commands.size()) {
      int count = channel.read(buffer.clear());
      if (count < 0) {
        throw new IOException("FRR has closed " + name);
      }
      if (count == 0) {
        await(SelectionKey.OP_READ, deadline);
      }
      for (int i = 0; i < count; i++) {
        byte next = buffer.get(i);
        if (zeros == 3) {
          answers.add(new Answer(next, text.toString(StandardCharsets.UTF_8).strip()));
          text.reset();
          zeros = 0;
        } else if (next == 0) {
          zeros++;
        } else {
          text.write(next);
        }
      }
      if (text.size() > MAX_RESPONSE_BYTES) {
        throw new IOException(name + " answers without end");
      }
    }
    return answers;
  }

  private void await(int operation, long deadline) throws IOException {
    long left = (deadline - System.nanoTime()) / 1_000_000;
    channel.keyFor(selector).interestOps(operation);
    if (left <= 0 || selector.select(left) == 0) {
      throw new SocketTimeoutException(
          name + " has not answered for " + timeout.toMillis() + " ms; is FRR overloaded?");
    }
    selector.selectedKeys().clear();
  }

  @Override
  public void close() throws IOException {
    selector.close();
    channel.close();
  }
}
