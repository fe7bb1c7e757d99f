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
 * An HTTP port that keeps answering when many idle connections are open. Akka HTTP by itself stops
 * accepting connections at about a thousand.
 */
final class HttpPort {

  /** This allows for scrapers and all speakers of a large cluster starting at once. */
  private static final int MAX_CONNECTIONS = 256;

  private final ActorSystem<?> system;
  private final ConnectionLimiter callers;
  private final Function<HttpRequest, CompletionStage<HttpResponse>> answer;

  private HttpPort(ActorSystem<?> system, Route route) {
    this.system = system;
    this.callers = ConnectionLimiter.of(system.classicSystem(), MAX_CONNECTIONS);
    this.answer = route.function(system);
  }

  /** Listens until the actor system terminates. {@code customize} can enable HTTPS. */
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
    ConnectionLimiter.Connection caller = callers.enter(end::shutdown);
    RemoteAddress from = RemoteAddress.create(connection.remoteAddress());
    connection.handleWith(
        Flow.of(HttpRequest.class)
            .via(end.flow())
            .mapAsync(
                1,
                request -> {
                  caller.onRequest();
                  return answer.apply(request.addAttribute(AttributeKeys.remoteAddress, from));
                })
            .watchTermination(
                (none, ended) -> ended.whenComplete((done, failure) -> caller.release())),
        akka.stream.SystemMaterializer.get(system).materializer());
  }
}
