package io.herald.bootstrap.allocation;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpRequest;
import io.herald.actors.net.Hosts;
import io.herald.allocator.observation.ProxyHealth;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** Queries the healthCheckNodePort of a Service with {@code externalTrafficPolicy: Local}. */
final class KubeProxyClient implements ProxyHealth {
  private static final long TIMEOUT_MILLIS = 500;

  private final ActorSystem<?> system;

  KubeProxyClient(ActorSystem<?> system) {
    this.system = system;
  }

  @Override
  public CompletionStage<Boolean> serves(String host, int port) {
    return Http.get(system)
        .singleRequest(HttpRequest.GET("http://" + Hosts.inUrl(host) + ":" + port + "/healthz"))
        .thenApply(
            response -> {
              response.discardEntityBytes(system);
              return response.status().isSuccess();
            })
        .toCompletableFuture()
        .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
  }
}
