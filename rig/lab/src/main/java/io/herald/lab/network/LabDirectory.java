package io.herald.lab.network;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folder of one lab under {@code /run/herald-lab}. It contains the kubeconfig, the logs, the
 * control socket, and a lock that the kernel releases when the lab's process exits. If the lock is
 * free, the lab is dead.
 */
public final class LabDirectory implements AutoCloseable {
  private static final Path BASE = Path.of("/run/herald-lab");

  /** The location for data that is too large for memory. */
  private static final Path DISKS = Path.of("/var/tmp/herald-lab");

  private static final String LOCK = "lock";

  /**
   * The labs of this process. Their lock files must not be opened again: closing any channel of a
   * file releases all of the process's locks on it.
   */
  private static final Set<String> OWN = ConcurrentHashMap.newKeySet();

  private final String id;
  private final FileChannel channel;
  private final Reaper reaper;

  private LabDirectory(String id, FileChannel channel) {
    this.id = id;
    this.channel = channel;
    this.reaper = Reaper.start(prefix(id), path(), disk(id));
  }

  /** Creates a folder for a new lab and starts the lab's watchdog. */
  public static synchronized LabDirectory create() {
    try (var all = lockAll()) {
      String id;
      do {
        id = HexFormat.of().toHexDigits((short) ThreadLocalRandom.current().nextInt());
      } while (Files.exists(BASE.resolve(id)));
      Files.createDirectories(BASE.resolve(id).resolve("logs"));
      var channel =
          FileChannel.open(
              BASE.resolve(id).resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      channel.lock();
      OWN.add(id);
      return new LabDirectory(id, channel);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make a folder below " + BASE + ": " + e, e);
    }
  }

  /** The lab's short name, four hexadecimal digits. */
  public String id() {
    return id;
  }

  public Path path() {
    return BASE.resolve(id);
  }

  /** A folder on disk that is created on first use and removed with the lab. */
  public Path disk() {
    try {
      return Files.createDirectories(disk(id));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot make a folder below " + DISKS, e);
    }
  }

  private static Path disk(String id) {
    return DISKS.resolve(id);
  }

  /** The name prefix of this lab's namespaces. */
  public String prefix() {
    return prefix(id);
  }

  /**
   * Removes the folder if all namespaces of the lab have been removed.
   *
   * @throws LabException if a namespace remains; the folder is then kept for the next {@link
   *     #sweep}, and the watchdog runs until this process exits
   */
  @Override
  public void close() {
    var left = Namespaces.left(prefix());
    try {
      if (left.isEmpty()) {
        removeFolders(id);
        reaper.dismiss();
      }
    } finally {
      giveUpLock();
    }
    if (!left.isEmpty()) {
      throw new LabException("left behind, bin/lab clean removes them: " + left);
    }
  }

  private void giveUpLock() {
    try {
      channel.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      OWN.remove(id);
    }
  }

  /** The folders of the running labs, including those of this process. */
  public static synchronized List<Path> running() {
    return folders().stream().filter(LabDirectory::isLocked).toList();
  }

  /**
   * Removes the processes, namespaces and folders that dead labs left behind.
   *
   * @return the IDs of the labs that were removed
   */
  public static synchronized List<String> sweep() {
    var removed = new ArrayList<String>();
    try (var all = lockAll()) {
      for (var folder : folders()) {
        try (var free = lock(folder)) {
          if (free != null) {
            Namespaces.removeAll(prefix(folder.getFileName().toString()));
            removeFolders(folder.getFileName().toString());
            removed.add(folder.getFileName().toString());
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot clean " + BASE + ": " + e, e);
    }
    return removed;
  }

  static String prefix(String id) {
    return "herald-" + id + "-";
  }

  private static List<Path> folders() {
    if (!Files.isDirectory(BASE)) {
      return List.of();
    }
    try (var files = Files.list(BASE)) {
      return files.filter(Files::isDirectory).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static FileChannel lockAll() throws IOException {
    Files.createDirectories(BASE);
    var channel =
        FileChannel.open(BASE.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    channel.lock();
    return channel;
  }

  private static boolean isLocked(Path folder) {
    try (var free = lock(folder)) {
      return free == null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the channel of a dead lab's lock, which the caller must close, or null if the lab is
   * running.
   */
  private static @Nullable FileChannel lock(Path folder) {
    if (OWN.contains(folder.getFileName().toString())) {
      return null;
    }
    try {
      var channel =
          FileChannel.open(
              folder.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      if (channel.tryLock() == null) {
        channel.close();
        return null;
      }
      return channel;
    } catch (IOException e) {
      return null;
    }
  }

  private static void removeFolders(String id) {
    var disks = disk(id).toFile().listFiles();
    if (disks != null) {
      Stream.of(disks).map(File::toPath).forEach(ControlGroups::remove);
    }
    deleteTree(disk(id));
    deleteTree(BASE.resolve(id));
  }

  /** Deletes a folder recursively, if it exists. */
  public static void deleteTree(Path folder) {
    for (int attempts = 5; Files.exists(folder); attempts--) {
      try (var files = Files.walk(folder)) {
        for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      } catch (DirectoryNotEmptyException e) {
        // A program that is exiting has just written another file.
        if (attempts == 0) {
          throw new UncheckedIOException("cannot remove " + folder, e);
        }
      } catch (IOException e) {
        throw new UncheckedIOException("cannot remove " + folder, e);
      }
    }
  }
}
