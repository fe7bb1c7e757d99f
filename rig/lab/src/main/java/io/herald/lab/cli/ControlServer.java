package io.herald.lab.cli;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Accepts commands from the subcommands of {@code bin/lab}. Each connection carries one JSON array
 * of words and gets one {@link Reply}. The socket is in the lab's folder, which only root can
 * access.
 */
public final class ControlServer implements AutoCloseable {
  static final ObjectMapper JSON = new ObjectMapper();

  private final Orders orders;
  private final ServerSocketChannel listener;
  private final Path socket;

  /**
   * The result of a command.
   *
   * @param done whether the command was executed
   * @param text the message for the user
   */
  record Reply(boolean done, String text) {}

  private ControlServer(Orders orders, ServerSocketChannel listener, Path socket) {
    this.orders = orders;
    this.listener = listener;
    this.socket = socket;
  }

  /**
   * Starts listening.
   *
   * @param folder the lab's folder
   */
  public static ControlServer start(Path folder, Orders orders) {
    try {
      var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      listener.bind(UnixDomainSocketAddress.of(socket(folder)));
      var server = new ControlServer(orders, listener, socket(folder));
      var thread = new Thread(server::serve, "lab-control");
      thread.setDaemon(true);
      thread.start();
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen for orders", e);
    }
  }

  /** The control socket of the lab in the given folder. */
  static Path socket(Path folder) {
    return folder.resolve("control.sock");
  }

  private void serve() {
    while (listener.isOpen()) {
      try (var connection = listener.accept()) {
        answer(connection);
      } catch (IOException e) {
        // The caller has disconnected, or the lab is shutting down.
      }
    }
  }

  private void answer(SocketChannel connection) throws IOException {
    var in = new BufferedReader(Channels.newReader(connection, StandardCharsets.UTF_8));
    var out = new PrintWriter(Channels.newWriter(connection, StandardCharsets.UTF_8), true);
    Reply reply;
    try {
      reply =
          new Reply(true, orders.carryOut(List.of(JSON.readValue(in.readLine(), String[].class))));
    } catch (RuntimeException e) {
      reply = new Reply(false, String.valueOf(e.getMessage()));
    }
    out.println(JSON.writeValueAsString(reply));
  }

  @Override
  public void close() throws IOException {
    listener.close();
    // Otherwise no later server could listen in this folder.
    Files.deleteIfExists(socket);
  }
}
