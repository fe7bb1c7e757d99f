package io.herald.bootstrap.merge;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import com.sun.net.httpserver.HttpServer;
import com.typesafe.config.ConfigFactory;
import io.herald.bootstrap.keys.KeyGenerator;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.bootstrap.testing.LocalSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * If responses were not authenticated, anything that responds on a speaker's port could redirect a
 * whole cluster: a pod on the node's network, or a host that answers ARP for the node.
 */
@Tag("actors")
@Tag("slow")
class SummaryClientTest {
  private static final String STRONGER =
      "{\"identity\":\"f0000000-0000-0000-0000-000000000000\",\"members\":[\"10.0.0.9:7946#1\"]}";

  private static final int ATTEMPTS = 10;

  @TempDir private Path folder;
  private final ActorTestKit kit = ActorTestKit.create(ConfigFactory.load());
  private SpeakerKeys keys;
  private HttpServer server;

  private String body = STRONGER;

  @BeforeEach
  void openKeys() throws IOException {
    for (var file : KeyGenerator.generate(Instant.now()).entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    keys = new SpeakerKeys(LocalSettings.withKeys(folder.toString()));
    keys.open(() -> false);
    server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.start();
  }

  @AfterEach
  void close() {
    server.stop(0);
    keys.close();
    kit.shutdownTestKit();
  }

  /**
   * Returns the summary that the client reads from a response.
   *
   * @param signature computes the signature from the nonce of the request
   */
  private ClusterSummary ask(UnaryOperator<String> signature) throws Exception {
    server.createContext(
        "/herald/cluster",
        exchange -> {
          var nonce = exchange.getRequestHeaders().getFirst(SummaryClient.NONCE);
          var signed = signature.apply(nonce);
          if (!signed.isEmpty()) {
            exchange.getResponseHeaders().add(SummaryClient.SIGNATURE, signed);
          }
          byte[] answer = body.getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, answer.length);
          exchange.getResponseBody().write(answer);
          exchange.close();
        });
    var client = new SummaryClient(kit.system(), server.getAddress().getPort(), keys);
    // A real speaker also retries, because a cold JVM on a busy machine can exceed the client's
    // timeout.
    for (int attempt = 1; ; attempt++) {
      try {
        return client
            .ask("127.0.0.1")
            .toCompletableFuture()
            .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      } catch (ExecutionException e) {
        if (attempt == ATTEMPTS || !(e.getCause() instanceof TimeoutException)) {
          throw e;
        }
      }
    }
  }

  @Test
  void ask_responseOfASpeaker_isRead() throws Exception {
    var summary = ask(nonce -> keys.current().sign(nonce + STRONGER));
    assertThat(summary.members()).containsExactly("10.0.0.9:7946#1");
  }

  /** This speaker would otherwise try to join the invalid addresses. */
  @Test
  void ask_invalidMemberAddresses_areRefused() {
    for (var member : List.of("10.0.0.9:7946", "", "#1", "evil@10.0.0.9:7946#1")) {
      body = "{\"members\":[\"" + member + "\"]}";
      assertThatThrownBy(() -> ask(nonce -> keys.current().sign(nonce + body)))
          .hasMessageContaining("\"" + member + "\" is not a member address");
      server.removeContext("/herald/cluster");
    }
  }

  @Test
  void ask_noResponse_failsSoon() {
    server.createContext("/herald/cluster", exchange -> {});
    var client = new SummaryClient(kit.system(), server.getAddress().getPort(), keys);

    assertThatThrownBy(
            () ->
                client
                    .ask("127.0.0.1")
                    .toCompletableFuture()
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .hasRootCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void ask_responseWithoutSignature_isRefused() {
    assertThatThrownBy(() -> ask(nonce -> ""))
        .hasMessageContaining("the answer is not signed by a speaker's key");
  }

  /** The signature of an earlier response is replayed. */
  @Test
  void ask_responseSignedForAnotherRequest_isRefused() {
    assertThatThrownBy(() -> ask(nonce -> keys.current().sign("another" + STRONGER)))
        .hasMessageContaining("the answer is not signed by a speaker's key");
  }
}
