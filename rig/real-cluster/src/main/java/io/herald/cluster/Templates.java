package io.herald.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;

/** This package's resource files, with their <code>${NAME}</code> placeholders filled in. */
public final class Templates {
  private Templates() {}

  static void write(String resource, Path file, Map<String, String> values) {
    write(file, read(resource, values));
  }

  public static String read(String resource, Map<String, String> values) {
    try (var in = Objects.requireNonNull(Templates.class.getResourceAsStream(resource), resource)) {
      var text = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      for (var value : values.entrySet()) {
        text = text.replace("${" + value.getKey() + "}", value.getValue());
      }
      return text;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static void write(Path file, String text) {
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
