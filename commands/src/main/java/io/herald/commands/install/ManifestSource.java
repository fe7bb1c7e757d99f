package io.herald.commands.install;

import io.herald.commands.cli.Version;
import io.herald.runtime.RuntimeKind;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The manifests and the images of the version to install.
 *
 * @param directory a copy of the repository's {@code manifests/}
 * @param overlays the directory with the base, the components and the overlays. For a built clone
 *     it is target/manifests, which has the image's tag
 * @param image the speaker's image, or empty for the one that the manifests name
 * @param frrImage FRR's image, with or without a tag, or empty for the one that the manifests name
 * @param architectures those for which a clone's image was built, or none if they are unknown
 */
record ManifestSource(
    Path directory, Path overlays, String image, String frrImage, Set<String> architectures) {

  /** The directory of the program's jar into which the build copies the manifests. */
  private static final String EMBEDDED = "manifests";

  /**
   * Chooses the clone that the options name, or else the manifests inside this program.
   *
   * @param folder a temporary directory, into which the program's manifests are extracted
   */
  static ManifestSource of(InstallOptions options, Path folder) throws IOException {
    if (options.clone == null) {
      return named(extract(folder), options.image == null ? releaseImage() : options.image);
    }
    Path manifests = options.clone.resolve("manifests");
    if (!Files.exists(manifests.resolve("base/daemonset.yaml"))) {
      throw new InstallException(
          InstallException.MISSING_INPUT,
          "--from needs the directory of a clone of Herald, not \"" + options.clone + "\"");
    }
    if (options.image != null) {
      return named(manifests, options.image);
    }
    Path built = options.clone.resolve("target/manifests");
    if (!Files.isDirectory(built)) {
      throw new InstallException(
          InstallException.MISSING_INPUT,
          "there is no image yet; run bin/load first, or give --image");
    }
    String architectures = line(built.resolve("loaded-architectures"), 0);
    return new ManifestSource(
        manifests,
        built,
        line(built.resolve("loaded"), 0),
        line(built.resolve("loaded"), 1),
        Pattern.compile(",")
            .splitAsStream(architectures.isEmpty() ? options.builtFor : architectures)
            .filter(name -> !name.isEmpty())
            .collect(Collectors.toCollection(TreeSet::new)));
  }

  private static ManifestSource named(Path manifests, String image) {
    String frr = image.substring(0, image.lastIndexOf('/') + 1) + "herald-frr";
    return new ManifestSource(manifests, manifests, image, frr, Set.of());
  }

  private static String releaseImage() throws IOException {
    String image = Version.releaseImage();
    if (image.isEmpty()) {
      throw new InstallException(
          InstallException.MISSING_INPUT,
          "this program is not from a release, so it has no image; give --image, or run bin/load and bin/install in a clone");
    }
    return image;
  }

  /** Returns a line of a file, or an empty string if the file or the line is missing. */
  private static String line(Path file, int index) throws IOException {
    return Files.exists(file)
        ? Files.readAllLines(file).stream().skip(index).findFirst().orElse("")
        : "";
  }

  /** Extracts the program's manifests into {@code folder}, and returns their directory. */
  static Path extract(Path folder) throws IOException {
    if (RuntimeKind.current() == RuntimeKind.JVM && Files.isDirectory(Version.program())) {
      return Version.program().resolve(EMBEDDED);
    }
    try (FileSystem resources = openResources();
        Stream<Path> entries = Files.walk(resources.getPath("/" + EMBEDDED))) {
      for (Path entry : entries.filter(Files::isRegularFile).toList()) {
        Path file = folder.resolve(entry.toString().substring(1));
        Files.createDirectories(file.getParent());
        Files.write(file, Files.readAllBytes(entry));
      }
    }
    return folder.resolve(EMBEDDED);
  }

  private static FileSystem openResources() throws IOException {
    return RuntimeKind.current() == RuntimeKind.NATIVE
        ? FileSystems.newFileSystem(URI.create("resource:/"), Map.of())
        : FileSystems.newFileSystem(Version.program());
  }
}
