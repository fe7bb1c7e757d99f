package io.herald.speaker.http;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.Http;
import akka.http.javadsl.IncomingConnection;
import akka.http.javadsl.ServerBinding;
import akka.http.javadsl.ServerBuilder;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.server.Route;
import akka.japi.function.Function;
import akka.stream.KillSwitches;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import io.herald.bootstrap.connections.ConnectionLimiter;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/**
 * An HTTP server port that keeps answering when clients open many connections and send nothing.
 * Akka HTTP by itself stops accepting connections at about a thousand, which would fail the
 * kubelet's probes, so a {@link ConnectionLimiter} closes such connections.
 *
 * <p>A client has 5 s for its first request, or 60 s if its TLS handshake is in progress. After
 * that, Akka HTTP's {@code idle-timeout} of 30 s and TCP keepalive end unused connections.
 */
final class HttpPort {

  /**
   * The limit of open connections on one port. It leaves room for metrics scrapers and for all
   * speakers of a large cluster, which query each other when they start at once.
   */
  private static final int MAX_CONNECTIONS = 256;

  private final ActorSystem<?> system;
  private final ConnectionLimiter limiter;
  private final Function<HttpRequest, CompletionStage<HttpResponse>> handler;

  private HttpPort(ActorSystem<?> system, Route route) {
    this.system = system;
    this.limiter = ConnectionLimiter.of(system.classicSystem(), MAX_CONNECTIONS);
    this.handler = route.function(system);
  }

  /**
   * Serves {@code route} on a TCP port until the actor system terminates. {@code customize} can
   * enable HTTPS.
   */
  static CompletionStage<ServerBinding> open(
      ActorSystem<?> system,
      String host,
      int port,
      UnaryOperator<ServerBuilder> customize,
      Route route) {
    HttpPort opened = new HttpPort(system, route);
    return customize
        .apply(Http.get(system).newServerAt(host, port))
        .connectionSource()
        .to(Sink.foreach(opened::serve))
        .run(system);
  }

  private void serve(IncomingConnection connection) {
    var end = KillSwitches.shared("caller");
    ConnectionLimiter.Connection caller = limiter.enter(end::shutdown);
    RemoteAddress from = RemoteAddress.create(connection.remoteAddress());
    connection.handleWith(
        Flow.of(HttpRequest.class)
            .via(end.flow())
            .mapAsync(
                1,
                request -> {
                  caller.onRequest();
                  return handler.apply(request.addAttribute(AttributeKeys.remoteAddress, from));
                })
            .watchTermination(
                (none, ended) -> ended.whenComplete((done, failure) -> caller.release())),
        akka.stream.SystemMaterializer.get(system).materializer());
  }
}
