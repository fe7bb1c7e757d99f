package io.herald.cluster;

import io.herald.lab.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Properties;

/** The only earlier release that the tests know, from {@code rig/real-cluster/last-release}. */
public final class LastRelease {
  public static final String VERSION = read("version");
  public static final String COMMIT = read("commit");

  /** The name that {@code rig/real-cluster/earlier-image} gives the release's image. */
  public static final String IMAGE = "herald:" + COMMIT;

  private LastRelease() {}

  private static String read(String key) {
    try (var file = Files.newBufferedReader(Checkout.file("rig/real-cluster/last-release"))) {
      var properties = new Properties();
      properties.load(file);
      return properties.getProperty(key);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
