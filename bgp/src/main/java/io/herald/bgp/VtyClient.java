package io.herald.bgp;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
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
import java.util.Optional;

/**
 * A client for the Unix socket of one FRR daemon, with the protocol that vtysh uses. A command ends
 * with a zero byte, and its answer ends with three zero bytes and a status byte. Herald does not
 * run vtysh, whose command line would expose passwords to other processes.
 */
final class VtyClient implements AutoCloseable {

  /** The size limit of one answer. Reading an answer takes up to three times its size in heap. */
  private static final int MAX_RESPONSE_BYTES = 24 << 20;

  /** A daemon's answer to one command. The status is 0 on success. */
  record Answer(int status, String text) {
    boolean isSuccess() {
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

  /** Connects to a daemon's socket. {@code timeout} applies to each call of {@code ask}. */
  static VtyClient connect(Path socket, Duration timeout) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      // Connect without blocking, since a blocking call would wait forever once the accept queue of
      // a hung daemon is full. A Unix socket connects or fails at once, so there is nothing to wait
      // for.
      channel.configureBlocking(false);
      if (!channel.connect(UnixDomainSocketAddress.of(socket))) {
        throw new IOException(socket.getFileName() + " accepts no connection; is FRR overloaded?");
      }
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

  /** A line that the daemon did not accept, with its position among those that were sent. */
  record Rejection(int index, String line, String reason) {}

  /**
   * Enters configuration mode and sends the lines one by one. It stops at the first line that the
   * daemon rejects, and returns that rejection.
   */
  Optional<Rejection> configure(List<String> lines) throws IOException {
    beginConfiguring();
    Optional<Rejection> rejection = Optional.empty();
    for (int i = 0; i < lines.size() && rejection.isEmpty(); i++) {
      Answer answer = ask(lines.get(i));
      if (!answer.isSuccess()) {
        rejection = Optional.of(new Rejection(i, lines.get(i), answer.text()));
      }
    }
    ask("end");
    return rejection;
  }

  void beginConfiguring() throws IOException {
    Answer answer = ask("configure terminal");
    if (!answer.isSuccess()) {
      throw new IOException(name + " refuses to enter configuration mode: " + answer.text());
    }
  }

  Answer ask(String command) throws IOException {
    return ask(List.of(command)).get(0);
  }

  /**
   * Sends all commands at once, and returns their answers in order. The daemon executes each
   * command even if an earlier one has failed.
   */
  List<Answer> ask(List<String> commands) throws IOException {
    return ask(commands, timeout);
  }

  List<Answer> ask(List<String> commands, Duration limit) throws IOException {
    long deadline = System.nanoTime() + limit.toNanos();
    ByteBuffer request = StandardCharsets.UTF_8.encode(String.join("\0", commands) + "\0");
    while (request.hasRemaining()) {
      if (channel.write(request) == 0) {
        await(SelectionKey.OP_WRITE, deadline, limit);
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
        await(SelectionKey.OP_READ, deadline, limit);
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
        throw new IOException(name + " sent a response that is too large");
      }
    }
    return answers;
  }

  private void await(int operation, long deadline, Duration limit) throws IOException {
    long left = (deadline - System.nanoTime()) / 1_000_000;
    channel.keyFor(selector).interestOps(operation);
    if (left <= 0 || selector.select(left) == 0) {
      throw new SocketTimeoutException(
          name + " has not answered for " + limit.toMillis() + " ms; is FRR overloaded?");
    }
    selector.selectedKeys().clear();
  }

  @Override
  public void close() throws IOException {
    selector.close();
    channel.close();
  }
}
