package io.herald.image;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Copies the jars that the program runs from, independently of how they were built. A reused build
 * folder may contain libraries that are no longer used, and locally built jars carry the file
 * permissions of the build machine.
 *
 * <p>Arguments: the folder of {@code herald.jar}, the destination for it and its libraries, and the
 * image's version, which is written into Herald's own jars.
 */
final class JarsMain {

  private static final String PROGRAM = "herald.jar";

  private static final String OWN_LIBRARY = "lib/herald-";

  /**
   * The build shrinks this library. All others stay as published, which is how scanners identify
   * them.
   */
  private static final String SCALA = "lib/scala-library-";

  /** The earliest timestamp that a jar can store. */
  private static final LocalDateTime OLDEST = LocalDateTime.of(1980, 1, 1, 0, 0);

  private JarsMain() {}

  public static void main(String[] arguments) throws IOException {
    copy(Path.of(arguments[0]), Path.of(arguments[1]), Path.of(arguments[2]), arguments[3]);
  }

  static void copy(Path built, Path program, Path libraries, String version) throws IOException {
    String names;
    try (JarFile jar = new JarFile(built.resolve(PROGRAM).toFile())) {
      names = jar.getManifest().getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
    }
    rewrite(built.resolve(PROGRAM), program.resolve(PROGRAM), version);
    for (String name : names.split(" ")) {
      Path library = built.resolve(name);
      Path target = libraries.resolve(library.getFileName());
      if (name.startsWith(OWN_LIBRARY)) {
        rewrite(library, target, version);
      } else if (name.startsWith(SCALA)) {
        rewrite(library, target, "");
      } else {
        Files.copy(library, target);
      }
    }
  }

  /**
   * Writes the same files in the same order, without their permissions and timestamps.
   *
   * @param version the version for the manifest, or empty to leave it unchanged
   */
  private static void rewrite(Path jar, Path target, String version) throws IOException {
    try (ZipFile from = new ZipFile(jar.toFile());
        OutputStream file = Files.newOutputStream(target);
        ZipOutputStream to = new ZipOutputStream(file)) {
      for (ZipEntry entry : Collections.list(from.entries())) {
        ZipEntry copy = new ZipEntry(entry.getName());
        copy.setTimeLocal(OLDEST);
        to.putNextEntry(copy);
        if (entry.getName().equals(JarFile.MANIFEST_NAME) && !version.isEmpty()) {
          Manifest manifest = new Manifest(from.getInputStream(entry));
          manifest.getMainAttributes().put(Attributes.Name.IMPLEMENTATION_VERSION, version);
          manifest.write(to);
        } else {
          from.getInputStream(entry).transferTo(to);
        }
        to.closeEntry();
      }
    }
  }
}
