package io.herald.bootstrap.keys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A directory with TLS key files. It is either a mounted Secret, or the copy of the Secret that a
 * speaker keeps so that it can restart without the API server.
 */
final class KeyFolder implements KeySource {
  private static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private static final String DATA = "..data";

  private final Path folder;

  KeyFolder(Path folder) {
    this.folder = folder;
  }

  boolean exists() {
    return Files.isDirectory(folder);
  }

  @Override
  public Keyring read() throws IOException {
    try {
      return Keyring.read(files());
    } catch (IOException e) {
      throw new IOException(folder + ": " + e.getMessage(), e);
    }
  }

  Map<String, byte[]> files() throws IOException {
    // Resolve the "..data" link of a mounted Secret once, so that all files are from the same
    // version. The kubelet updates a Secret by pointing that link at a new directory.
    Path mounted = folder.resolve(DATA);
    Path at = Files.exists(mounted) ? mounted.toRealPath() : folder;
    Map<String, byte[]> files = new HashMap<>();
    try (Stream<Path> listed = Files.list(at)) {
      for (Path file : listed.filter(Files::isRegularFile).toList()) {
        files.put(file.getFileName().toString(), Files.readAllBytes(file));
      }
    }
    return files;
  }

  @Override
  public String toString() {
    return folder.toString();
  }

  /**
   * Makes the directory contain exactly {@code files}, by name, readable only by their owner. As in
   * a mounted Secret, they are written to a new subdirectory, and the link {@code ..data} then
   * switches to it, so a crash never leaves files of two generations.
   */
  void write(Map<String, byte[]> files) throws IOException {
    Files.createDirectories(folder);
    Path generation = Files.createTempDirectory(folder, "..");
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Files.write(Files.createFile(generation.resolve(file.getKey()), OWNER_ONLY), file.getValue());
    }
    link(DATA, generation.getFileName());
    // Link each file into the directory itself too, where tools and users expect it.
    for (String name : files.keySet()) {
      link(name, Path.of(DATA, name));
    }
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        String name = folder.relativize(path).getName(0).toString();
        if (!path.equals(folder)
            && !path.startsWith(generation)
            && !name.equals(DATA)
            && !files.containsKey(name)) {
          Files.delete(path);
        }
      }
    }
  }

  private void link(String name, Path target) throws IOException {
    Path next = folder.resolve("..next");
    Files.deleteIfExists(next);
    Files.createSymbolicLink(next, target);
    Files.move(next, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
  }
}
