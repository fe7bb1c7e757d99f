package io.herald.speaker.http;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.model.StatusCodes;
import akka.http.javadsl.server.AllDirectives;
import akka.http.javadsl.server.Route;
import io.herald.bootstrap.keys.SpeakerKey;
import io.herald.bootstrap.keys.SpeakerKeys;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Authorizes HTTP requests for a speaker's state, its status page, Akka's cluster routes and the
 * metrics that are not public. A request needs the token derived from the speakers' key, even on
 * the loopback interface, which every pod on the host's network can use. If the speakers have no
 * key, every request is allowed.
 */
public final class Access extends AllDirectives {
  /** The header in which Prometheus sends the token, after the word {@code Bearer}. */
  static final String AUTHORIZATION = "Authorization";

  private static final String FORBIDDEN_MESSAGE =
      "This page needs a token: use kubectl herald, or send the output of \"kubectl herald token\" in"
          + " the header Herald-Token. See docs/security.md\n";

  private final SpeakerKeys keys;

  public Access(SpeakerKeys keys) {
    this.keys = keys;
  }

  public Route guarded(Supplier<Route> inner) {
    return extractRequest(
        request ->
            isAllowed(request) ? inner.get() : complete(StatusCodes.FORBIDDEN, FORBIDDEN_MESSAGE));
  }

  /** Guards routes that name no Service, which users on the node may read without the token. */
  Route guardedUnlessLocal(Supplier<Route> inner) {
    return extractRequest(request -> isLocal(request) ? inner.get() : guarded(inner));
  }

  private static boolean isLocal(HttpRequest request) {
    return request
        .getAttribute(AttributeKeys.remoteAddress)
        .flatMap(RemoteAddress::getAddress)
        .filter(InetAddress::isLoopbackAddress)
        .isPresent();
  }

  boolean isAllowed(HttpRequest request) {
    return isAllowed(request, keys::accepted);
  }

  boolean mayReadAllMetrics(HttpRequest request) {
    return isAllowed(request, keys::acceptedForMetrics);
  }

  private boolean isAllowed(HttpRequest request, Supplier<List<SpeakerKey>> accepted) {
    return !keys.areUsed()
        || token(request)
            .filter(token -> accepted.get().stream().anyMatch(key -> key.isToken(token)))
            .isPresent();
  }

  private static Optional<String> token(HttpRequest request) {
    return request
        .getHeader(SpeakerKey.TOKEN_HEADER)
        .or(() -> request.getHeader(AUTHORIZATION))
        .map(HttpHeader::value)
        .map(value -> value.replaceFirst("(?i)^Bearer ", ""));
  }
}
