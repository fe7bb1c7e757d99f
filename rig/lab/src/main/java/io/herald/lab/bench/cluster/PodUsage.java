package io.herald.lab.bench.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A pod's resource usage, from the metrics that its kubelet keeps for {@code kubectl top}.
 *
 * @param name the pod
 * @param memoryMib its working set, to which its limit applies
 * @param processorSeconds processor time since it started
 * @param atMillis when the kubelet took the sample
 */
record PodUsage(String name, double memoryMib, double processorSeconds, long atMillis) {
  private static final String MEMORY = "pod_memory_working_set_bytes";
  private static final String PROCESSOR = "pod_cpu_usage_seconds_total";
  private static final Pattern LINE =
      Pattern.compile(
          "("
              + MEMORY
              + "|"
              + PROCESSOR
              + ")\\{namespace=\"([^\"]+)\",pod=\"([^\"]+)\"} (\\S+) (\\d+)");

  /** The pods of a namespace in a kubelet's {@code /metrics/resource}. */
  static List<PodUsage> of(String metrics, String namespace) {
    Map<String, Double> memory = new HashMap<>();
    var all = new ArrayList<PodUsage>();
    LINE.matcher(metrics)
        .results()
        .filter(line -> line.group(2).equals(namespace))
        .filter(line -> line.group(1).equals(MEMORY))
        .forEach(line -> memory.put(line.group(3), Double.parseDouble(line.group(4))));
    LINE.matcher(metrics)
        .results()
        .filter(line -> line.group(2).equals(namespace))
        .filter(line -> line.group(1).equals(PROCESSOR))
        .forEach(
            line ->
                all.add(
                    new PodUsage(
                        line.group(3),
                        memory.getOrDefault(line.group(3), 0.0) / (1 << 20),
                        Double.parseDouble(line.group(4)),
                        Long.parseLong(line.group(5)))));
    return all;
  }

  /**
   * The share of one core that the pod has used since an earlier sample; 0 if there is no newer
   * sample.
   */
  double coreSince(PodUsage earlier) {
    long between = atMillis - earlier.atMillis;
    return between <= 0 ? 0 : 1000 * (processorSeconds - earlier.processorSeconds) / between;
  }
}
