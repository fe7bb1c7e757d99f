package io.herald.bootstrap.keys;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A directory with TLS key files. It is either a mounted Secret, or the copy of the Secret that a
 * speaker keeps so that it can restart without the API server.
 */
final class KeyFolder implements KeySource {
  private static final FileAttribute<?> OWNER_ONLY =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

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
    Path mounted = folder.resolve("..data");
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
   * Makes the directory contain exactly {@code files}, by name. Each file is replaced atomically,
   * and only its owner can read it.
   */
  void write(Map<String, byte[]> files) throws IOException {
    Files.createDirectories(folder);
    for (String old : List.copyOf(files().keySet())) {
      if (!files.containsKey(old)) {
        Files.delete(folder.resolve(old));
      }
    }
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      Path next = folder.resolve("." + file.getKey());
      Files.deleteIfExists(next);
      Files.createFile(next, OWNER_ONLY);
      Files.write(next, file.getValue());
      Files.move(next, folder.resolve(file.getKey()), StandardCopyOption.ATOMIC_MOVE);
    }
  }
}
