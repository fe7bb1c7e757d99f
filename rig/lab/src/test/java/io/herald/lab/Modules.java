package io.herald.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The Maven modules of this checkout, for tests that read the sources of all modules. */
public final class Modules {
  private static final Pattern MODULE = Pattern.compile("<module>(.+)</module>");

  private Modules() {}

  /** Returns the directories that the root POM lists. */
  public static List<Path> directories() {
    try {
      return MODULE
          .matcher(Files.readString(Checkout.file("pom.xml")))
          .results()
          .map(module -> Checkout.file(module.group(1)))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the root directory of each module's test sources. */
  public static List<Path> testSources() {
    return directories().stream()
        .map(module -> module.resolve("src/test/java"))
        .filter(Files::isDirectory)
        .toList();
  }
}
