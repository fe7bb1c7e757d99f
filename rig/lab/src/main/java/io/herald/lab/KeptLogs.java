package io.herald.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Saves what a lab's programs printed before the lab and its folder are removed. */
public final class KeptLogs {
  private KeptLogs() {}

  /**
   * Copies a lab's logs.
   *
   * @param labFolder {@link Lab#folder()}
   * @param target the destination folder, which is created if it does not exist
   */
  public static void copy(Path labFolder, Path target) throws IOException {
    copyFolder(labFolder.resolve("logs"), target);
  }

  /** Copies a folder of logs, skipping files that a kubelet removes during the copy. */
  public static void copyFolder(Path logs, Path target) throws IOException {
    try (var entries = Files.list(logs)) {
      Files.createDirectories(target);
      for (var entry : entries.toList()) {
        copyEntry(entry, target.resolve(entry.getFileName().toString()));
      }
    }
  }

  private static void copyEntry(Path entry, Path copy) throws IOException {
    try {
      if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
        copyFolder(entry, copy);
      } else if (Files.isRegularFile(entry)) {
        Files.copy(entry, copy, StandardCopyOption.REPLACE_EXISTING);
      }
    } catch (NoSuchFileException gone) {
      // The log's pod has just terminated.
    }
  }
}
