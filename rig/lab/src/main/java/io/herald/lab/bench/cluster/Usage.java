package io.herald.lab.bench.cluster;

import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The resource usage of the load balancer's pods while nothing changes.
 *
 * @param speakerMib the largest working set of any speaker
 * @param speakerCore the share of a core that the busiest speaker uses
 * @param otherMib the total working set of all other pods in the namespace
 * @param otherCore the share of a core that those pods use
 */
record Usage(double speakerMib, double speakerCore, double otherMib, double otherCore) {
  private record Used(PodUsage pod, double core) {}

  /** Measures the pods over a time window. */
  static Usage watch(LoadBalancer balancer, Duration window) {
    var before = balancer.usage();
    Sleep.during(window);
    var used = balancer.usage().stream().map(pod -> new Used(pod, core(pod, before))).toList();
    var speakers = used.stream().filter(each -> balancer.isSpeaker(each.pod())).toList();
    var others = used.stream().filter(each -> !balancer.isSpeaker(each.pod())).toList();
    return new Usage(
        most(speakers, each -> each.pod().memoryMib()),
        most(speakers, Used::core),
        others.stream().mapToDouble(each -> each.pod().memoryMib()).sum(),
        others.stream().mapToDouble(Used::core).sum());
  }

  private static double core(PodUsage pod, List<PodUsage> before) {
    return before.stream()
        .filter(earlier -> earlier.name().equals(pod.name()))
        .mapToDouble(pod::coreSince)
        .findFirst()
        .orElse(0);
  }

  private static double most(List<Used> pods, ToDoubleFunction<Used> value) {
    return pods.stream().mapToDouble(value).max().orElse(0);
  }
}
