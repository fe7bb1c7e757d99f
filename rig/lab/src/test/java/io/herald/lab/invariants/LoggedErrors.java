package io.herald.lab.invariants;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Reports the errors and the uncaught exceptions in speakers' logs, each once. Thread-safe. */
public final class LoggedErrors {
  private static final int MAX_LENGTH = 1500;

  private static final Pattern ERROR =
      Pattern.compile("\"level\":\"error\"|Exception in thread|Missing\\w*RegistrationError");

  /**
   * Any test can cause these errors. Every installation starts without a configuration, and tests
   * remove theirs. Akka's shard coordinator logs an error for each retry while a member responds
   * slowly, as it does on a busy machine.
   */
  private static final Pattern HARMLESS =
      Pattern.compile(
          "there is no configuration|The ShardCoordinator was unable to .*\\(retrying\\)");

  private final Map<Path, Long> positions = new HashMap<>();

  /** Reads the complete lines that were added to a log since the last call. */
  public void read(String node, Path log) {
    read(node, log, line -> false);
  }

  /** Reads the new lines of a log, and reports the errors that {@code excused} does not match. */
  public synchronized void read(String node, Path log, Predicate<String> excused) {
    if (!Files.exists(log)) {
      return;
    }
    try (var in = new FileInputStream(log.toFile())) {
      long start = in.skip(positions.getOrDefault(log, 0L));
      // This encoding has one character for each byte, so that an index is a position in the file.
      String added = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
      int end = added.lastIndexOf('\n') + 1;
      positions.put(log, start + end);
      added
          .substring(0, end)
          .lines()
          .filter(ERROR.asPredicate())
          .filter(HARMLESS.asPredicate().or(excused).negate())
          .forEach(
              line ->
                  Invariants.report(
                      "the speaker on %s has logged %s"
                          .formatted(
                              node, line.substring(0, Math.min(line.length(), MAX_LENGTH)))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
