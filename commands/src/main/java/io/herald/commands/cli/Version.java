package io.herald.commands.cli;

import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.IVersionProvider;

/** Reads Herald's version from the jar's manifest, and the name of a release's image. */
public final class Version implements IVersionProvider {
  /**
   * The file in which a release records the name of its image. It is beside the jar, or a resource
   * of the native executable.
   */
  private static final String RELEASE_IMAGE = "image-name";

  @Override
  public String[] getVersion() {
    var version = Version.class.getPackage().getImplementationVersion();
    return new String[] {
      "herald " + (version == null ? "(built from classes)" : version), "Java " + Runtime.version()
    };
  }

  /** Returns the name of the release's image, or an empty string if this is not a release. */
  public static String releaseImage() throws IOException {
    try (InputStream embedded = Version.class.getResourceAsStream("/" + RELEASE_IMAGE)) {
      if (embedded != null) {
        return new String(embedded.readAllBytes(), StandardCharsets.UTF_8).strip();
      }
    }
    Path file = program().resolveSibling(RELEASE_IMAGE);
    return Files.exists(file) ? Files.readString(file).lines().findFirst().orElse("") : "";
  }

  /** Returns the program's jar, or the directory of its classes. */
  public static Path program() throws IOException {
    try {
      return Path.of(Version.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException("cannot find the program's jar", e);
    }
  }
}
