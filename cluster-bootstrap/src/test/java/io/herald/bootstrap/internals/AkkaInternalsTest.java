package io.herald.bootstrap.internals;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorSystem;
import akka.event.EventStream;
import com.typesafe.config.ConfigFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("actors")
class AkkaInternalsTest {
  private static ActorSystem system;

  @BeforeAll
  static void start() {
    system =
        ActorSystem.create(
            "internals",
            ConfigFactory.parseString("akka.actor.provider = local")
                .withFallback(ConfigFactory.load()));
  }

  @AfterAll
  static void stop() {
    system.terminate();
  }

  @Test
  void version_otherThanTheCheckedOne_isRefused() {
    AkkaInternals.requireCheckedVersion();

    assertThatThrownBy(() -> AkkaInternals.requireCheckedVersion("2.9.0"))
        .hasMessageContaining("found 2.9.0");
  }

  @Test
  void handshake_outsideTheConnectionActor_fails() throws Exception {
    var engine = SSLContext.getDefault().createSSLEngine();

    assertThatThrownBy(
            () ->
                new HandshakeLimiter(system)
                    .track(engine, new PeerCheckingSslEngine.PeerChecks() {}))
        .hasMessageContaining("constructor of its TLSActor");
  }

  @Test
  void failureDetector_ofAnUnknownEventStream_fails() {
    var config = system.settings().config().getConfig("akka.cluster.failure-detector");

    assertThatThrownBy(() -> new MemberFailureDetector(config, new EventStream(system)))
        .hasMessageContaining("event stream");
  }
}
