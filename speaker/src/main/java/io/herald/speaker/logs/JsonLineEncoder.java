package io.herald.speaker.logs;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.encoder.EncoderBase;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.herald.model.json.Json;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Writes one JSON object per line: {@code ts} (RFC 3339, UTC), {@code level}, {@code caller} (the
 * logger's simple name), {@code msg}, the event's key-value pairs, and {@code error} with a stack
 * trace. MetalLB uses the same keys, so existing log pipelines keep working.
 */
public final class JsonLineEncoder extends EncoderBase<ILoggingEvent> {
  private static final byte[] NOTHING = new byte[0];

  @Override
  public byte[] headerBytes() {
    return NOTHING;
  }

  @Override
  public byte[] footerBytes() {
    return NOTHING;
  }

  @Override
  public byte[] encode(ILoggingEvent event) {
    JsonObject line =
        Json.object(
            Json.field("ts", event.getInstant().truncatedTo(ChronoUnit.MICROS)),
            Json.field("level", event.getLevel().toString().toLowerCase(Locale.ROOT)),
            Json.field("caller", simpleName(event.getLoggerName())),
            Json.field("msg", event.getFormattedMessage()));
    if (event.getKeyValuePairs() != null) {
      event.getKeyValuePairs().forEach(pair -> line.add(pair.key, value(pair.value)));
    }
    if (event.getThrowableProxy() != null) {
      line.addProperty("error", ThrowableProxyUtil.asString(event.getThrowableProxy()));
    }
    return (line + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Converts the value of a log field to JSON. Integers and booleans keep their type. Everything
   * else, including a list, becomes a string, because log pipelines expect scalar fields.
   */
  private static JsonPrimitive value(@Nullable Object value) {
    return value instanceof Integer || value instanceof Long || value instanceof Short
        ? new JsonPrimitive((Number) value)
        : value instanceof Boolean flag
            ? new JsonPrimitive(flag)
            : new JsonPrimitive(String.valueOf(value));
  }

  private static String simpleName(String logger) {
    return logger.substring(logger.lastIndexOf('.') + 1);
  }
}
