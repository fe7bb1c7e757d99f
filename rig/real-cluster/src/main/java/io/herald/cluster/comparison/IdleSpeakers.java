package io.herald.cluster.comparison;

import io.herald.lab.bench.ProcessSample;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Sleep;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/** Measures the memory and the CPU use of speakers while there is no traffic. */
final class IdleSpeakers {
  private IdleSpeakers() {}

  /**
   * Measures the speakers that are still running.
   *
   * @param age how old the youngest of them must be at the end of the measurement
   * @param window how long the CPU use is measured
   */
  static String measure(List<ProcessHandle> candidates, Duration age, Duration window) {
    var speakers = candidates.stream().filter(ProcessHandle::isAlive).toList();
    if (speakers.isEmpty()) {
      throw new LabException("all speakers have restarted since the installation");
    }
    var youngest = Collections.min(speakers.stream().map(IdleSpeakers::age).toList());
    Sleep.during(age.minus(window).minus(youngest));
    var percent = new DoubleSummaryStatistics();
    var memory = new DoubleSummaryStatistics();
    var anonymous = new DoubleSummaryStatistics();
    var minutes = new DoubleSummaryStatistics();
    ProcessSample.watch(speakers, ProcessHandle::pid, window)
        .forEach(
            (speaker, usage) -> {
              percent.accept(100 * usage.cpuShare());
              memory.accept(usage.memory().residentMib());
              anonymous.accept(usage.memory().anonymous() / 1024.0);
              minutes.accept(age(speaker).toSeconds() / 60.0);
            });
    return "%s MiB resident and %s of a core (%d speakers, %s minutes after their start); %s MiB are private"
        .formatted(
            Summaries.range(memory, "%.0f"),
            Summaries.range(percent, "%.2f%%"),
            speakers.size(),
            Summaries.range(minutes, "%.1f"),
            Summaries.range(anonymous, "%.0f"));
  }

  private static Duration age(ProcessHandle speaker) {
    var start = speaker.info().startInstant().orElseThrow(() -> ended(speaker));
    return Duration.between(start, Instant.now());
  }

  private static LabException ended(ProcessHandle speaker) {
    return new LabException("the speaker with process ID " + speaker.pid() + " has ended");
  }
}
