package io.herald.commands.install;

import java.io.IOException;
import java.io.InputStream;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The manifests and the images of the version to install.
 *
 * @param directory a copy of the repository's {@code manifests/}
 * @param overlays the directory with the base, the components and the overlays. For a built clone
 *     it is target/manifests, which has the image's tag
 * @param image the speaker's image, or empty for the one that the manifests name
 * @param frrImage FRR's image, or empty for the one that the manifests name
 * @param architectures those for which a clone's image was built, or none if they are unknown
 */
record ManifestSource(
    Path directory, Path overlays, String image, String frrImage, Set<String> architectures) {

  /** The directory of the program's jar into which the build copies the manifests. */
  private static final String EMBEDDED = "manifests";

  /** The file beside the jar in which a release records the name of its image. */
  private static final String RELEASE_IMAGE = "image-name";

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
    String frr =
        image.substring(0, image.lastIndexOf('/') + 1)
            + "herald-frr"
            + image.substring(image.lastIndexOf(':'));
    return new ManifestSource(manifests, manifests, image, frr, Set.of());
  }

  private static String releaseImage() throws IOException {
    String image = line(program().resolveSibling(RELEASE_IMAGE), 0);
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
    if (Files.isDirectory(program())) {
      return program().resolve(EMBEDDED);
    }
    try (JarFile jar = new JarFile(program().toFile())) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        if (entry.getName().startsWith(EMBEDDED + "/") && !entry.isDirectory()) {
          Path file = folder.resolve(entry.getName());
          Files.createDirectories(file.getParent());
          try (InputStream content = jar.getInputStream(entry)) {
            Files.copy(content, file);
          }
        }
      }
    }
    return folder.resolve(EMBEDDED);
  }

  /** Returns the program's jar, or the directory of its classes. */
  private static Path program() throws IOException {
    try {
      return Path.of(
          ManifestSource.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    } catch (URISyntaxException e) {
      throw new IOException("cannot find the program's jar", e);
    }
  }
}
