package io.herald.runtime;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** Reads from the kernel when this node has booted. */
public final class Boot {
  private static final Path ID = Path.of("/proc/sys/kernel/random/boot_id");
  private static final Path UPTIME = Path.of("/proc/uptime");

  /** This file exists only in kernels with time namespaces. */
  private static final Path CLOCK_OFFSETS = Path.of("/proc/self/timens_offsets");

  private Boot() {}

  /**
   * Returns a number that identifies the present boot. A node that is a container shares the boot
   * ID of its machine, so the offsets of its clocks count too.
   */
  public static long id() {
    return Stream.of(ID, CLOCK_OFFSETS)
        .filter(Files::exists)
        .mapToLong(file -> read(file).hashCode())
        .reduce(0, (high, low) -> high << Integer.SIZE ^ low);
  }

  public static Duration uptime() {
    return Duration.ofSeconds((long) Double.parseDouble(read(UPTIME).split(" ", 2)[0]));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
