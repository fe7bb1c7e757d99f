package io.herald.speaker.http;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.event.NoLogging;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.server.Route;
import akka.http.javadsl.settings.ServerSettings;
import akka.io.TcpSO;
import akka.japi.function.Function;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.TLSClosing;
import akka.stream.TLSProtocol.SendBytes;
import akka.stream.TLSProtocol.SessionBytes;
import akka.stream.TLSProtocol.SslTlsInbound;
import akka.stream.TLSProtocol.SslTlsOutbound;
import akka.stream.javadsl.BidiFlow;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.TLS;
import akka.stream.javadsl.Tcp;
import akka.stream.scaladsl.TcpAttributes;
import akka.util.ByteString;
import io.herald.bootstrap.connections.ConnectionLimiter;
import io.herald.bootstrap.connections.HttpHead;
import io.herald.bootstrap.connections.PlainText;
import io.herald.bootstrap.keys.SpeakerKey;
import io.herald.bootstrap.merge.SummaryClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * An HTTP server port that keeps answering whatever its clients send, because any pod can connect,
 * and a failed liveness probe restarts the speaker.
 *
 * <p>A connection serves one request. It is reset if it exceeds a limit on its bytes or its time,
 * or if {@link HttpConnections} needs room. Akka HTTP sees only the headers that {@link HttpHead}
 * passes on, and logs nothing about a malformed request.
 */
final class HttpPort {
  /** The bytes that a client may send, which is enough for the cookies that a proxy adds. */
  static final int MAX_REQUEST_BYTES = 64 << 10;

  /** The time for a whole connection, from its start to the end of the response. */
  static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(30);

  /** The headers that Herald's routes read. */
  private static final Set<String> HEADERS =
      Set.of(
          "Host",
          SpeakerKey.TOKEN_HEADER,
          Access.AUTHORIZATION,
          TokenlessScrapes.HEADER,
          SummaryClient.NONCE);

  /** The kernel's send buffer for a connection, which counts toward the container's memory. */
  private static final int SEND_BUFFER_BYTES = 64 << 10;

  /**
   * The length of the kernel's accept queue. It is short, because a probe from the kubelet has to
   * wait for every connection ahead of it.
   */
  private static final int BACKLOG = 100;

  /** The first byte of a TLS handshake. No HTTP request begins with it. */
  private static final byte HANDSHAKE = 0x16;

  private final ActorSystem<?> system;
  private final HttpConnections connections = new HttpConnections();
  private final Function<HttpRequest, CompletionStage<HttpResponse>> handler;
  private final BidiFlow<HttpResponse, ByteString, ByteString, HttpRequest, NotUsed> http;
  private final Optional<Supplier<SSLEngine>> tls;
  private final boolean acceptsPlain;
  private final HandshakeAllowances handshakes = new HandshakeAllowances(System.nanoTime());

  /**
   * Prepares to serve {@code route}.
   *
   * @param tls creates the TLS engine of each connection; empty for plain HTTP
   * @param acceptsPlain whether a port with TLS serves plain HTTP too
   */
  HttpPort(
      ActorSystem<?> system, Route route, Optional<Supplier<SSLEngine>> tls, boolean acceptsPlain) {
    this.acceptsPlain = acceptsPlain;
    this.system = system;
    this.handler = route.function(system);
    this.tls = tls;
    this.http =
        Http.get(system)
            .serverLayer(
                ServerSettings.create(system.classicSystem()),
                Optional.empty(),
                NoLogging.getInstance())
            .atop(PlainText.LAYER);
  }

  /**
   * Listens on an address until the actor system terminates. All addresses of one instance share
   * its limits.
   */
  CompletionStage<Tcp.ServerBinding> listen(String host, int port) {
    return Tcp.get(system)
        .bind(
            host,
            port,
            BACKLOG,
            List.of(TcpSO.sendBufferSize(SEND_BUFFER_BYTES)),
            true,
            Optional.empty())
        .to(Sink.foreach(this::serve))
        .run(system);
  }

  private void serve(Tcp.IncomingConnection socket) {

    InetAddress client = socket.remoteAddress().getAddress();
    var reset = KillSwitches.shared("reset");
    var connection =
        connections.add(
            client,
            client.isLoopbackAddress() || client.equals(socket.localAddress().getAddress()),
            () -> reset.abort(new IOException("too many connections")));
    var inbound = guard(reset).limitWeighted(MAX_REQUEST_BYTES, bytes -> (long) bytes.size());
    // Count the connection against the limits of HttpConnections until the kernel has taken the
    // whole response. Otherwise the response to a client that never reads would stay in memory
    // uncounted. The appended lazy source keeps the stream open until Akka requests another
    // element. With a write buffer of one byte, Akka does so only after the kernel has taken all
    // earlier bytes.
    var outbound =
        Flow.of(ByteString.class)
            .concatLazy(Source.lazySource(Source::<ByteString>empty))
            .viaMat(guard(reset), Keep.right());
    socket
        .flow()
        .addAttributes(TcpAttributes.tcpWriteBufferSize(1))
        .joinMat(
            inbound
                .via(secured(client, exchange(socket.remoteAddress(), connection)))
                .viaMat(outbound, (read, written) -> CompletableFuture.allOf(read, written)),
            Keep.right())
        .run(system)
        .whenComplete((closed, failure) -> connection.onClose());
  }

  private Flow<ByteString, ByteString, NotUsed> admitHandshake(InetAddress client)
      throws IOException {
    if (!handshakes.tryTake(client, System.nanoTime())) {
      throw new IOException("too many TLS handshakes");
    }
    return Flow.create();
  }

  /**
   * Returns one direction of a connection, which fails when the connection is reset or has used up
   * its time. The flow's future completes when that direction has ended.
   */
  private static Flow<ByteString, ByteString, CompletableFuture<?>> guard(SharedKillSwitch reset) {
    return Flow.of(ByteString.class)
        .via(reset.flow())
        .completionTimeout(CONNECTION_TIMEOUT)
        .watchTermination((none, ended) -> ended.toCompletableFuture());
  }

  /**
   * Returns a flow from the bytes of a request to those of its response. The flow reads on until
   * the client closes the connection, so that a client that does not close still counts toward the
   * limit of open connections.
   */
  private Flow<ByteString, ByteString, ?> exchange(
      InetSocketAddress client, HttpConnections.Connection connection) {
    var head = new CompletableFuture<ByteString>();
    var reader =
        HttpHead.ofRequest(HEADERS)
            .initialTimeout(ConnectionLimiter.GRACE_PERIOD)
            .map(head::complete)
            .to(
                Sink.onComplete(
                    end -> head.completeExceptionally(new IOException("no complete request"))));
    var routes =
        Flow.of(HttpRequest.class)
            .map(
                each ->
                    each.addAttribute(AttributeKeys.remoteAddress, RemoteAddress.create(client)))
            .mapAsync(1, handler);
    var writer =
        Source.completionStage(head)
            .flatMapConcat(request -> Source.single(request).via(routes.join(http)))
            .map(
                bytes -> {
                  connection.onResponse(bytes.size());
                  return bytes;
                });
    return Flow.fromSinkAndSource(reader, writer);
  }

  private Flow<ByteString, ByteString, ?> secured(
      InetAddress client, Flow<ByteString, ByteString, ?> plain) {
    if (tls.isEmpty()) {
      return plain;
    }
    Flow<ByteString, ByteString, ?> encrypted =
        Flow.of(SslTlsInbound.class)
            .collectType(SessionBytes.class)
            .map(SessionBytes::bytes)
            .via(plain)
            .<SslTlsOutbound>map(SendBytes::new)
            .join(TLS.create(tls.get(), TLSClosing.eagerClose()));
    // Count a TLS handshake against the rate limit only when its first bytes arrive, so that
    // clients that connect and send nothing cannot use it up.
    return Flow.of(ByteString.class)
        .initialTimeout(ConnectionLimiter.GRACE_PERIOD)
        .flatMapPrefix(
            1,
            first -> {
              boolean isPlain =
                  acceptsPlain
                      && first.iterator().hasNext()
                      && first.iterator().next().head() != HANDSHAKE;
              return isPlain
                  ? Flow.of(ByteString.class).prepend(Source.from(first)).via(plain)
                  : admitHandshake(client).prepend(Source.from(first)).via(encrypted);
            });
  }
}
