package io.herald.lab.bench.speakers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Stream;

/** The processor time of the whole machine so far, which shows when the machine is the limit. */
record MachineTime(long busyTicks, long allTicks) {

  static MachineTime now() {
    try {
      return parse(Files.readAllLines(Path.of("/proc/stat")).get(0));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads the first line of {@code /proc/stat}. Its fourth and fifth figures are idle time. */
  static MachineTime parse(String line) {
    long[] ticks =
        Stream.of(line.split("\\s+", -1)).skip(1).limit(8).mapToLong(Long::parseLong).toArray();
    long all = Arrays.stream(ticks).sum();
    return new MachineTime(all - ticks[3] - ticks[4], all);
  }

  /** How busy all processors were since an earlier reading, in percent. */
  long busyPercentSince(MachineTime earlier) {
    return 100 * (busyTicks - earlier.busyTicks) / Math.max(1, allTicks - earlier.allTicks);
  }
}
