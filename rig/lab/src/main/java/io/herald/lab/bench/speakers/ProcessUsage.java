package io.herald.lab.bench.speakers;

import io.herald.lab.bench.ProcessMemory;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Lan;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a speaker holds and has used so far, according to {@code /proc}.
 *
 * @param cpuTicks processor time, in clock ticks of 10 ms
 * @param threadTicks the same by thread name, without the numbers in the names
 * @param sent what its node has sent on the LAN
 * @param at when this was read, as {@link System#nanoTime()}
 */
record ProcessUsage(
    ProcessMemory memory,
    int threads,
    long cpuTicks,
    Map<String, Long> threadTicks,
    Sent sent,
    long at) {

  static final double TICK_SECONDS = 0.01;

  /** The transmit counters of an interface. */
  record Sent(long packets, long bytes) {

    /** Parses the counters from the text of {@code /proc/PID/net/dev}. */
    static Sent parse(String netDev, String name) {
      var line =
          netDev
              .lines()
              .map(String::strip)
              .filter(one -> one.startsWith(name + ":"))
              .findFirst()
              .orElseThrow();
      var fields = line.substring(name.length() + 1).strip().split("\\s+", -1);
      return new Sent(Long.parseLong(fields[9]), Long.parseLong(fields[8]));
    }
  }

  static ProcessUsage of(long pid) {
    var process = Path.of("/proc", Long.toString(pid));
    try (var tasks = Files.list(process.resolve("task"))) {
      var stats = tasks.flatMap(task -> stat(task).stream()).toList();
      var byThread = new TreeMap<String, Long>();
      stats.forEach(stat -> byThread.merge(name(stat), ticks(stat), Long::sum));
      return new ProcessUsage(
          ProcessMemory.of(pid),
          stats.size(),
          ticks(Files.readString(process.resolve("stat"))),
          byThread,
          Sent.parse(Files.readString(process.resolve("net/dev")), Lan.INTERFACE),
          System.nanoTime());
    } catch (IOException e) {
      throw new LabException("process " + pid + " is gone", e);
    }
  }

  /** Returns a copy whose time is that of the speakers' clock. */
  ProcessUsage on(SlowClock clock) {
    return new ProcessUsage(memory, threads, cpuTicks, threadTicks, sent, at / clock.slowdown());
  }

  /** Returns a thread's stat file, or empty if the thread has just ended. */
  private static Optional<String> stat(Path task) {
    try {
      return Optional.of(Files.readString(task.resolve("stat")));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** The user and system time in a {@code stat} file, which are its 14th and 15th fields. */
  static long ticks(String stat) {
    // The second field, the name in parentheses, may contain spaces and parentheses.
    var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
  }

  private static String name(String stat) {
    return stat.substring(stat.indexOf('(') + 1, stat.lastIndexOf(')'))
        .replaceAll("[0-9]+", "")
        .toLowerCase(Locale.ROOT);
  }
}
