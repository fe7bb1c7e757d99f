package io.herald.model.testing;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;

/** Reads what a release wrote, from the test resources under {@code releases/}. */
public final class ReleasedFiles {

  private ReleasedFiles() {}

  public static Map<String, String> read(String release, String file) throws IOException {
    String path = "/releases/" + release + "/" + file;
    Properties properties = new Properties();
    try (InputStream in = ReleasedFiles.class.getResourceAsStream(path)) {
      properties.load(Objects.requireNonNull(in, path));
    }
    Map<String, String> entries = new TreeMap<>();
    properties.stringPropertyNames().forEach(key -> entries.put(key, properties.getProperty(key)));
    return entries;
  }
}
