package io.herald.lab.apiserver.rest;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.apiserver.json.Json;
import java.nio.charset.StandardCharsets;

/** A response: a complete body or a stream of JSON lines. */
public sealed interface Reply {
  int status();

  /**
   * A complete body.
   *
   * @param type {@code json}, {@code text}, {@code binary} or a media type
   */
  record Whole(int status, String type, byte[] body) implements Reply {}

  /** A body that is streamed until either side ends it. */
  record Stream(int status, Source<ByteString, NotUsed> lines) implements Reply {}

  static Reply json(int status, JsonNode body) {
    return new Whole(status, "json", Json.bytes(body));
  }

  static Reply text(String text) {
    return new Whole(200, "text", text.getBytes(StandardCharsets.UTF_8));
  }
}
