package io.herald.lab.bench;

import io.herald.lab.network.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * A process's memory as the kernel accounts for it in {@code /proc/PID/smaps_rollup}, in KiB.
 *
 * @param rss all resident pages, including shared ones
 * @param pss the resident pages, with each shared page divided by the number of its users
 * @param anonymous pages that are not backed by a file, which cannot be dropped and are charged to
 *     the container
 * @param unshared pages that no other process has mapped ({@code Private_Clean + Private_Dirty}),
 *     whether or not they are backed by a file
 */
public record ProcessMemory(long rss, long pss, long anonymous, long unshared) {

  /**
   * Reads the text of {@code smaps_rollup}.
   *
   * @throws IllegalArgumentException when a line is missing
   */
  public static ProcessMemory parse(String smapsRollup) {
    Map<String, Long> values = new HashMap<>();
    for (var line : smapsRollup.lines().toList()) {
      var words = line.trim().split("\\s+");
      if (words.length == 3 && words[2].equals("kB")) {
        values.put(words[0], Long.parseLong(words[1]));
      }
    }
    return new ProcessMemory(
        value(values, "Rss:"),
        value(values, "Pss:"),
        value(values, "Anonymous:"),
        value(values, "Private_Clean:") + value(values, "Private_Dirty:"));
  }

  public static ProcessMemory of(long pid) {
    try {
      return parse(Files.readString(Path.of("/proc", Long.toString(pid), "smaps_rollup")));
    } catch (IOException e) {
      throw new LabException("process " + pid + " is gone", e);
    }
  }

  /** Private memory in MB of 10^6 bytes, for comparison with container limits. */
  public double privateMb() {
    return anonymous * 1024 / 1e6;
  }

  public double residentMib() {
    return rss / 1024.0;
  }

  private static long value(Map<String, Long> values, String name) {
    var value = values.get(name);
    if (value == null) {
      throw new IllegalArgumentException("no line " + name + " in smaps_rollup");
    }
    return value;
  }
}
