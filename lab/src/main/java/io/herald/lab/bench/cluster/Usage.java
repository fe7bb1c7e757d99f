package io.herald.lab.bench.cluster;

import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * What the load balancer's pods need while nothing changes.
 *
 * @param speakerMib the working set of the speaker that has the largest
 * @param speakerCore the share of a core that the busiest speaker uses
 * @param otherMib the working sets of all other pods of its namespace together
 * @param otherCore their share of a core
 */
record Usage(double speakerMib, double speakerCore, double otherMib, double otherCore) {
  private record Used(PodUsage pod, double core) {}

  /** Watches them for a while. */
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
