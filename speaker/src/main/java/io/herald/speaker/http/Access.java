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
import java.util.function.Supplier;

/**
 * Authorizes HTTP requests for a speaker's state, its status page and Akka's cluster routes. Health
 * checks and metrics are open to all. A request needs the token derived from the speakers' key, or
 * must come through the loopback interface. The node's other addresses are not trusted, because in
 * most clusters a pod's requests come from the address of its node. If the speakers have no key,
 * every request is allowed.
 */
public final class Access extends AllDirectives {
  private static final String FORBIDDEN_MESSAGE =
      "This page needs a token: use kubectl herald, or send the output of \"kubectl herald token\" in"
          + " the header Herald-Token. On the node itself, use 127.0.0.1. See docs/security.md\n";

  private final SpeakerKeys keys;

  public Access(SpeakerKeys keys) {
    this.keys = keys;
  }

  public Route guarded(Supplier<Route> inner) {
    return extractRequest(
        request ->
            isAllowed(request) ? inner.get() : complete(StatusCodes.FORBIDDEN, FORBIDDEN_MESSAGE));
  }

  boolean isAllowed(HttpRequest request) {
    if (!keys.areUsed()) {
      return true;
    }
    String token = request.getHeader(SpeakerKey.TOKEN_HEADER).map(HttpHeader::value).orElse("");
    return request
            .getAttribute(AttributeKeys.remoteAddress)
            .flatMap(RemoteAddress::getAddress)
            .filter(InetAddress::isLoopbackAddress)
            .isPresent()
        || (!token.isEmpty() && keys.accepted().stream().anyMatch(key -> key.isToken(token)));
  }
}
