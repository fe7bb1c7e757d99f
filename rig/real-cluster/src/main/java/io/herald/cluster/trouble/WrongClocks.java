package io.herald.cluster.trouble;

import io.herald.lab.network.SharedLibrary;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;

/**
 * Sets the wall clock of speakers, without affecting other processes, by preloading a small library
 * into them. This needs a C compiler.
 */
final class WrongClocks implements AutoCloseable {
  private static final String SOURCE = "wrong-clock.c";
  private static final String LIBRARY = "wrong-clock.so";

  private final Path folder;

  private WrongClocks(Path folder) {
    this.folder = folder;
  }

  /**
   * Puts the library into a folder.
   *
   * @param folder the folder, from which a node's speaker also reads its clock offset
   */
  static WrongClocks in(Path folder) {
    SharedLibrary.compile(WrongClocks.class, SOURCE, folder.resolve(LIBRARY));
    return new WrongClocks(folder);
  }

  /** Returns the environment for a speaker that sees the folder at its real path. */
  Map<String, String> environment() {
    return environment(folder.toString());
  }

  /**
   * @param seen the folder's path, as the speaker sees it
   */
  static Map<String, String> environment(String seen) {
    return Map.of("LD_PRELOAD", seen + "/" + LIBRARY, "WRONG_CLOCK", seen);
  }

  /** Sets the clock of a node's speaker, both immediately and for later restarts. */
  void set(String node, Duration ahead) {
    var seconds = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
    seconds.putLong(ahead.toSeconds()).flip();
    try (var file =
        Files.newByteChannel(
            folder.resolve(node), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      file.write(seconds);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot set the clock of " + node, e);
    }
  }

  /** Removes the folder. */
  @Override
  public void close() {
    try (var files = Files.list(folder)) {
      for (var file : files.toList()) {
        Files.delete(file);
      }
      Files.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
