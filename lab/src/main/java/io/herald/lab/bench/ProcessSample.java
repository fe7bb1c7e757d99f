package io.herald.lab.bench;

import io.herald.lab.network.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The memory and the processor time of a process at one moment.
 *
 * @param privateBytes memory that is not backed by a file, which is charged to the container
 * @param cpuNanos processor time since the process started
 * @param at when the sample was taken, as {@link System#nanoTime()}
 */
public record ProcessSample(long privateBytes, long cpuNanos, long at) {

  /**
   * Takes a sample.
   *
   * @throws LabException when the process has ended
   */
  public static ProcessSample of(long pid) {
    var gone = "process " + pid + " is gone";
    try (var lines = Files.lines(Path.of("/proc", Long.toString(pid), "smaps_rollup"))) {
      var anonymous =
          lines
              .filter(line -> line.startsWith("Anonymous:"))
              .findFirst()
              .orElseThrow(() -> new LabException(gone));
      var cpu =
          ProcessHandle.of(pid)
              .flatMap(process -> process.info().totalCpuDuration())
              .orElseThrow(() -> new LabException(gone));
      return new ProcessSample(
          Long.parseLong(anonymous.replaceAll("\\D", "")) * 1024, cpu.toNanos(), System.nanoTime());
    } catch (IOException e) {
      throw new LabException(gone, e);
    }
  }

  /** Private memory in MB of 10^6 bytes. */
  public double privateMb() {
    return privateBytes / 1e6;
  }

  /** The share of one core that the process has used since an earlier sample. */
  public double cpuShareSince(ProcessSample earlier) {
    return (double) (cpuNanos - earlier.cpuNanos) / (at - earlier.at);
  }
}
