package io.herald.bootstrap.http;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.ServerBuilder;
import io.herald.bootstrap.SpeakerContext;
import io.herald.bootstrap.keys.ServerCertificate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** The port that serves only {@code /metrics}, for scrapers set up for MetalLB. */
public final class MetricsPort {
  private MetricsPort() {}

  /** Listens until {@code system} terminates, unless the port is set to 0. */
  public static void open(ActorSystem<?> system, SpeakerContext speaker) {
    int port = speaker.settings().metrics().port();
    if (port == 0) {
      return;
    }
    String tls = speaker.settings().metrics().tlsFolder();
    UnaryOperator<ServerBuilder> https =
        tls.isEmpty()
            ? server -> server
            : server ->
                server.enableHttps(
                    new ServerCertificate(system.classicSystem(), Path.of(tls)).context());
    HttpPort.open(
            system,
            speaker.settings().network().bindHost(),
            port,
            https,
            new HeraldRoutes(speaker).metrics())
        .toCompletableFuture()
        .join()
        .addToCoordinatedShutdown(Duration.ofSeconds(1), system);
  }
}
