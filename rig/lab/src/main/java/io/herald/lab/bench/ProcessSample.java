package io.herald.lab.bench;

import io.herald.lab.network.LabException;
import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The memory and the processor time of a process at one moment.
 *
 * @param cpuNanos processor time since the process started
 * @param at when the sample was taken, as {@link System#nanoTime()}
 */
public record ProcessSample(ProcessMemory memory, long cpuNanos, long at) {

  /**
   * Takes a sample.
   *
   * @throws LabException when the process has ended
   */
  public static ProcessSample of(long pid) {
    var cpu =
        ProcessHandle.of(pid)
            .flatMap(process -> process.info().totalCpuDuration())
            .orElseThrow(() -> new LabException("process " + pid + " is gone"));
    return new ProcessSample(ProcessMemory.of(pid), cpu.toNanos(), System.nanoTime());
  }

  /**
   * What a process used during a window.
   *
   * @param memory its memory at the end
   * @param cpuShare the share of one core
   */
  public record Usage(ProcessMemory memory, double cpuShare) {}

  /**
   * Watches several processes during the same window.
   *
   * @return the usage for each key, in the order of the keys
   * @throws LabException when a process has ended
   */
  public static <K> Map<K, Usage> watch(List<K> keys, ToLongFunction<K> pid, Duration window) {
    var pids = keys.stream().map(pid::applyAsLong).toList();
    var before = pids.stream().map(ProcessSample::of).toList();
    Sleep.during(window);
    var usages = new LinkedHashMap<K, Usage>();
    for (int i = 0; i < keys.size(); i++) {
      var after = of(pids.get(i));
      usages.put(keys.get(i), new Usage(after.memory, after.cpuShareSince(before.get(i))));
    }
    return usages;
  }

  /** The share of one core that the process has used since an earlier sample. */
  public double cpuShareSince(ProcessSample earlier) {
    return (double) (cpuNanos - earlier.cpuNanos) / (at - earlier.at);
  }
}
