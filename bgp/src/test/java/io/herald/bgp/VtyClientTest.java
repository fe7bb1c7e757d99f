package io.herald.bgp;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("io")
class VtyClientTest {

  private static final String DONE = "\0\0\0\0";

  @TempDir Path folder;
  private Path socket;
  private ServerSocketChannel daemon;

  @BeforeEach
  void listen() throws IOException {
    socket = folder.resolve("bgpd.vty");
    daemon = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    daemon.bind(UnixDomainSocketAddress.of(socket));
  }

  @AfterEach
  void close() throws IOException {
    daemon.close();
  }

  /** Answers the second command in these pieces, and then closes the connection if requested. */
  private void answer(boolean hangUp, String... pieces) {
    Thread thread =
        new Thread(
            () -> {
              try {
                SocketChannel client = daemon.accept();
                awaitCommand(client);
                client.write(ByteBuffer.wrap(DONE.getBytes(StandardCharsets.UTF_8)));
                awaitCommand(client);
                for (String piece : pieces) {
                  client.write(ByteBuffer.wrap(piece.getBytes(StandardCharsets.UTF_8)));
                  Thread.sleep(5);
                }
                if (hangUp) {
                  client.close();
                }
              } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
              }
            });
    thread.setDaemon(true);
    thread.start();
  }

  private static void awaitCommand(SocketChannel client) throws IOException {
    ByteBuffer read = ByteBuffer.allocate(1000);
    while (client.read(read) >= 0 && read.get(read.position() - 1) != 0) {
      // Keep reading until the command is complete.
    }
  }

  @Test
  void answer_inPieces_isReassembled() throws IOException {
    answer(false, "% Unknown", " command\n\0", "\0", "\0\2");
    try (VtyClient client = VtyClient.connect(socket, TIMEOUT)) {
      assertThat(client.ask("bogus")).isEqualTo(new VtyClient.Answer(2, "% Unknown command"));
    }
  }

  @Test
  void noAnswer_timesOut() throws IOException {
    for (String begun : List.of("", "half an answer\0\0")) {
      answer(false, begun);
      try (VtyClient client = VtyClient.connect(socket, TIMEOUT)) {
        assertThatThrownBy(
                () ->
                    client.ask(
                        List.of("neighbor 10.0.0.1 password secret"), Duration.ofMillis(100)))
            .isInstanceOf(IOException.class)
            .hasMessageContaining("bgpd.vty has not answered for 100 ms")
            .hasMessageNotContaining("secret");
      }
    }
  }

  /** The connection is retried every few seconds, for as long as the daemon is busy. */
  @Test
  void connect_noAnswer_leavesNothingOpen() throws IOException {
    assertThatThrownBy(() -> VtyClient.connect(socket, Duration.ofMillis(1)))
        .isInstanceOf(IOException.class);
    int before = openFiles();
    for (int i = 0; i < 20; i++) {
      assertThatThrownBy(() -> VtyClient.connect(socket, Duration.ofMillis(1)))
          .isInstanceOf(IOException.class);
    }
    assertThat(openFiles()).isLessThan(before + 20);
  }

  /** Each attempt stays in the accept queue of a daemon that hangs. */
  @Test
  void connect_acceptQueueIsFull_failsInsteadOfWaiting() throws IOException {
    Path hung = folder.resolve("zebra.vty");
    try (var listener = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      listener.bind(UnixDomainSocketAddress.of(hung), 1);
      for (int i = 0; i < 5; i++) {
        assertThatThrownBy(() -> VtyClient.connect(hung, Duration.ofMillis(1)))
            .isInstanceOf(IOException.class);
      }
    }
  }

  private static int openFiles() {
    return Objects.requireNonNull(new File("/proc/self/fd").list()).length;
  }

  @Test
  void daemonThatExits_isDetected() throws IOException {
    answer(true, "half an answer");
    try (VtyClient client = VtyClient.connect(socket, TIMEOUT)) {
      assertThatThrownBy(() -> client.ask("show version")).isInstanceOf(IOException.class);
    }
  }
}
