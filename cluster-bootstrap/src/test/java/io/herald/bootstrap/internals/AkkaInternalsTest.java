package io.herald.bootstrap.internals;

import static org.assertj.core.api.Assertions.assertThat;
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
  void clusterSize_ofAnUnknownEventStream_fails() {
    new ClusterSize.Loader().lookup().get(system).set(7);

    assertThat(ClusterSize.of(system.eventStream()).get()).isEqualTo(7);
    assertThatThrownBy(() -> ClusterSize.of(new EventStream(system)))
        .hasMessageContaining("event stream");
  }
}
