package io.herald.bootstrap.connections;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.event.NoLogging;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpEntity;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.Host;
import akka.http.javadsl.settings.ClientConnectionSettings;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.Tcp;
import akka.util.ByteString;
import io.herald.model.net.Hosts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to the management port of other speakers. The host that answers may not be a
 * speaker, so each request has a connection of its own, which is aborted when it has used up its
 * time or its bytes. Akka HTTP's connection pool limits neither. Thread-safe.
 */
public final class PeerHttpClient {
  private static final Logger log = LoggerFactory.getLogger(PeerHttpClient.class);

  /** A complete response. */
  public record Response(HttpResponse message, String body) {
    /** Returns the value of a header, or an empty string if the response lacks it. */
    public String header(String name) {
      return message.getHeader(name).map(HttpHeader::value).orElse("");
    }
  }

  /** Signals that a response has exceeded the bytes that its caller allows. */
  public static final class TooLargeException extends IOException {
    TooLargeException() {
      super("its response is too large");
    }
  }

  private final ActorSystem system;
  private final int port;
  private final Duration timeout;
  private final Set<String> headers = new HashSet<>(Set.of("Content-Length", "Transfer-Encoding"));
  private @Nullable BidiFlow<HttpRequest, ByteString, ByteString, HttpResponse, NotUsed> http;

  /**
   * Creates a client.
   *
   * @param timeout the time for a whole request, from connecting to the end of the body
   * @param headers the response headers that the caller reads
   */
  public PeerHttpClient(ActorSystem system, int port, Duration timeout, Set<String> headers) {
    this.system = system;
    this.port = port;
    this.timeout = timeout;
    this.headers.addAll(headers);
  }

  /**
   * Sends a request with a relative URI to {@code host}.
   *
   * @param allowedBytes the bytes that may still be received, which several requests can share. The
   *     result fails with a {@link TooLargeException} when they are used up
   */
  public CompletionStage<Response> send(String host, HttpRequest request, AtomicLong allowedBytes) {
    Flow<ByteString, ByteString, ?> connection =
        Tcp.get(system)
            .outgoingConnection(
                InetSocketAddress.createUnresolved(Hosts.bare(host), port),
                Optional.empty(),
                List.of(),
                false,
                Optional.of(timeout),
                Optional.empty())
            .completionTimeout(timeout)
            .map(bytes -> charge(bytes, allowedBytes))
            .via(HttpHead.ofResponse(headers));
    return Source.single(request.addHeader(Host.create(Hosts.inUrl(host), port)))
        .via(http().join(connection))
        .mapAsync(1, this::read)
        .completionTimeout(timeout)
        .runWith(Sink.head(), system);
  }

  /**
   * Sends a request to several hosts at once, and blocks until all have responded or the timeout
   * has passed. Returns the responses by host, without the hosts whose request has failed.
   */
  public Map<String, Response> fetch(
      Collection<String> hosts, HttpRequest request, long maxBytesEach) {
    Map<String, Response> responses = new ConcurrentHashMap<>();
    try {
      CompletableFuture.allOf(
              hosts.stream()
                  .map(
                      host ->
                          send(host, request, new AtomicLong(maxBytesEach))
                              .thenAccept(response -> responses.put(host, response))
                              .toCompletableFuture())
                  .toArray(CompletableFuture<?>[]::new))
          // This timeout also ends the wait if the actor system terminates, and its timers with it.
          .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
          .join();
    } catch (RuntimeException e) {
      log.debug("a speaker has not responded to {}", request.getUri(), e);
    }
    return Map.copyOf(responses);
  }

  /** Returns Akka HTTP's client layer, which is built at its first use because that is slow. */
  private synchronized BidiFlow<HttpRequest, ByteString, ByteString, HttpResponse, NotUsed> http() {
    if (http == null) {
      // The host name "speaker" is only a placeholder, because each request has its own Host
      // header.
      http =
          Http.get(system)
              .clientLayer(
                  Host.create("speaker"),
                  ClientConnectionSettings.create(system),
                  NoLogging.getInstance())
              .atop(PlainText.LAYER);
    }
    return http;
  }

  private static ByteString charge(ByteString bytes, AtomicLong allowedBytes)
      throws TooLargeException {
    if (allowedBytes.addAndGet(-bytes.size()) < 0) {
      throw new TooLargeException();
    }
    return bytes;
  }

  private CompletionStage<Response> read(HttpResponse response) {
    return response
        .entity()
        .withoutSizeLimit()
        .toStrict(timeout.toMillis(), Long.MAX_VALUE, system)
        .thenApply(HttpEntity.Strict::getData)
        .thenApply(body -> new Response(response, body.utf8String()));
  }
}
