package io.herald.bgp;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.routing.NodeRouting;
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
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** These tests run without a responding FRR. */
@Tag("io")
@Tag("slow")
class FrrRouterTest {

  private static final NodeRouting ROUTING = RoutingCases.ALL.get("plain");

  @TempDir Path folder;

  private FrrSettings settings() {
    return settings(false);
  }

  private FrrSettings settings(boolean exclusive) {
    return new FrrSettings(
        folder,
        exclusive,
        Duration.ofMillis(20),
        Duration.ofMillis(200),
        Duration.ofMillis(100),
        Optional::empty);
  }

  @Test
  void missingFrr_isAProblem_onlyForANodeWithPeers() {
    Recorder recorder = new Recorder();
    try (Router router = FrrRouter.start(settings(), recorder)) {
      router.apply(NodeRouting.NONE);
      router.apply(ROUTING);
      await().until(() -> !recorder.problem().isEmpty());
      assertThat(recorder.problem()).contains("FRR does not answer in " + folder);
      router.apply(NodeRouting.NONE);
      await().until(() -> recorder.problem().isEmpty());
      assertThat(recorder.problems).hasSize(2);
    }
  }

  @Test
  void silentFrr_blocksNoCaller() throws IOException {
    Recorder recorder = new Recorder();
    try (ServerSocketChannel daemon = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      daemon.bind(UnixDomainSocketAddress.of(folder.resolve("bgpd.vty")));
      Router router = FrrRouter.start(settings(), recorder);
      long begin = System.nanoTime();
      for (int i = 0; i < 10_000; i++) {
        router.apply(ROUTING);
      }
      // If each call waited for FRR's timeout, they would take half an hour.
      assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(TIMEOUT);
      await().until(() -> !recorder.problem().isEmpty());
      assertThat(recorder.problem()).contains("has not answered for 200 ms");
      begin = System.nanoTime();
      router.close();
      assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(TIMEOUT);
    }
  }

  /**
   * FRR's own vtysh waits for each answer, and FRR may drop commands that arrive before it has
   * answered.
   */
  @Test
  void frrThatDropsPipelinedCommands_getsCommandsOneByOne() throws IOException {
    List<String> commands = new CopyOnWriteArrayList<>();
    Recorder recorder = new Recorder();
    try (ServerSocketChannel daemon = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      daemon.bind(UnixDomainSocketAddress.of(folder.resolve("bgpd.vty")));
      Thread thread = new Thread(() -> answerFirstCommands(daemon, commands));
      thread.setDaemon(true);
      thread.start();
      try (Router router = FrrRouter.start(settings(true), recorder)) {
        router.apply(ROUTING);
        await().until(() -> commands.stream().anyMatch(command -> command.startsWith("network ")));
      }
    }
  }

  private static void answerFirstCommands(ServerSocketChannel daemon, List<String> commands) {
    ByteBuffer read = ByteBuffer.allocate(1 << 16);
    while (daemon.isOpen()) {
      try (SocketChannel client = daemon.accept()) {
        while (client.read(read.clear()) >= 0) {
          String text = StandardCharsets.UTF_8.decode(read.flip()).toString();
          commands.add(text.substring(0, text.indexOf(0)));
          client.write(ByteBuffer.wrap(new byte[4]));
        }
      } catch (IOException e) {
        // Herald or the test has ended.
      }
    }
  }

  @Test
  void listenerThatFails_doesNotStopTheRouter() {
    Recorder recorder = new Recorder();
    RouterListener failing =
        new RouterListener() {
          @Override
          public void sessions(List<Session> sessions) {
            throw new IllegalStateException("on purpose");
          }

          @Override
          public void problem(String cause) {
            recorder.problem(cause);
            throw new IllegalStateException("on purpose");
          }

          @Override
          public void refusedExtras(List<String> refusals) {}
        };
    try (Router router = FrrRouter.start(settings(), failing)) {
      router.apply(ROUTING);
      await().until(() -> recorder.problems.size() == 1);
      router.apply(NodeRouting.NONE);
      await().until(() -> recorder.problems.size() == 2);
    }
  }
}
