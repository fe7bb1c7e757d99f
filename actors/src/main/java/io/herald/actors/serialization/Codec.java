package io.herald.actors.serialization;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.herald.model.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/** A pair of functions that encode values of one type as bytes, and decode them. */
public record Codec<T>(Function<T, byte[]> writer, Reader<T> reader) {

  @FunctionalInterface
  public interface Reader<T> {
    T read(byte[] bytes) throws IOException;
  }

  static <T, M extends MessageLite> Codec<T> of(
      Function<T, M> toProto, Parser<M> parser, Function<M, T> fromProto) {
    return new Codec<>(
        value -> toProto.apply(value).toByteArray(),
        bytes -> fromProto.apply(parser.parseFrom(bytes)));
  }

  /**
   * Returns a codec that encodes values as Protocol Buffers messages, and compresses those with
   * gzip.
   */
  static <T, M extends MessageLite> Codec<T> packed(
      Function<T, M> toProto, Parser<M> parser, Function<M, T> fromProto) {
    Codec<T> plain = of(toProto, parser, fromProto);
    return new Codec<>(
        value -> Gzip.pack(plain.write(value)), bytes -> plain.read(Gzip.unpack(bytes)));
  }

  /** Returns a codec that encodes values as compressed JSON. */
  public static <T> Codec<T> json(
      Function<T, JsonObject> toJson, Function<JsonObject, T> fromJson) {
    return new Codec<>(
        value -> Gzip.pack(toJson.apply(value).toString().getBytes(StandardCharsets.UTF_8)),
        bytes -> {
          try {
            return fromJson.apply(
                Json.parse(new String(Gzip.unpack(bytes), StandardCharsets.UTF_8)));
          } catch (JsonParseException e) {
            throw new IOException(e);
          }
        });
  }

  public byte[] write(T value) {
    return writer.apply(value);
  }

  public T read(byte[] bytes) throws IOException {
    return reader.read(bytes);
  }
}
