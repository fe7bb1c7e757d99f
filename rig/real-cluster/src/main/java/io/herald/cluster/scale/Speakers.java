package io.herald.cluster.scale;

import io.herald.lab.ClusterApi;
import io.herald.lab.HostNames;
import io.herald.lab.Lab;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Observes the speakers of a site from outside. */
record Speakers(Site site, ClusterApi api) {
  static final Duration TIMEOUT = Duration.ofMinutes(10);

  private static final String LEASE =
      "/apis/coordination.k8s.io/v1/namespaces/herald-system/leases/herald-allocator";
  private static final Pattern PAUSE = Pattern.compile(".* Pause .* ([0-9.]+)ms");
  private static final int MILLIS_PER_TICK = 10;
  private static final Duration QUIET = Duration.ofSeconds(2);

  /** An idle cluster renews at most this many Leases in the time {@link #QUIET}. */
  private static final int IDLE_WRITES = 6;

  /** Waits until all speakers are ready members of one cluster. */
  void awaitReady() {
    var rig = site.rig();
    var speakers = new SpeakerExpectations(rig.nodes(), rig.lan().host(HostNames.CLIENT), TIMEOUT);
    speakers.awaitMembers(Site.NODES);
    speakers.awaitReady();
  }

  /** Waits until the speakers have written their backlog of statuses and events. */
  void awaitQuiet() {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    for (long before = -IDLE_WRITES - 1, now = writes();
        now - before > IDLE_WRITES;
        now = writes()) {
      if (System.nanoTime() > deadline) {
        throw new LabException("the writes to the API server do not end");
      }
      before = now;
      Sleep.during(QUIET);
    }
  }

  /** The version of a list counts the writes of all kinds of objects. */
  private long writes() {
    return Json.at(api.get("/api/v1/namespaces").orElseThrow(), "metadata", "resourceVersion")
        .asLong();
  }

  Node allocator() {
    return site.rig()
        .node(
            Lab.poll(
                "an allocator",
                TIMEOUT,
                () ->
                    api.get(LEASE)
                        .map(lease -> Json.text(lease, "spec", "holderIdentity"))
                        .filter(holder -> !holder.isEmpty())));
  }

  /** Starts to count the CPU time of the speakers that run now. */
  Meter meter() {
    var pids = site.rig().nodes().stream().map(site::speakerPid).toList();
    return new Meter(pids, System.nanoTime(), cpuMillis(pids));
  }

  /** The time since a start, and the CPU time of the speakers and of the programs they ran. */
  record Meter(List<Long> pids, long startNanos, long startCpuMillis) {
    double millis() {
      return (System.nanoTime() - startNanos) / 1e6;
    }

    /** Returns the CPU time beyond the given share of a core. */
    double cpuMillisAbove(double share) {
      return cpuMillis(pids) - startCpuMillis - share * millis();
    }
  }

  private static long cpuMillis(List<Long> pids) {
    long ticks = 0;
    for (long pid : pids) {
      try {
        ticks += ticks(Files.readString(Path.of("/proc/" + pid + "/stat")));
      } catch (IOException e) {
        throw new LabException("the speaker with process ID " + pid + " has ended", e);
      }
    }
    return ticks * MILLIS_PER_TICK;
  }

  /** Adds utime, stime, cutime and cstime of a line from {@code /proc/PID/stat}. */
  static long ticks(String stat) {
    var fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    return Arrays.stream(fields, 11, 15).mapToLong(Long::parseLong).sum();
  }

  /** Returns the lines that the garbage collector of a node's speaker has logged. */
  List<String> collections(Node node) throws IOException {
    var log = site.collectorLog(node);
    return Files.exists(log) ? Files.readAllLines(log) : List.of();
  }

  static OptionalDouble longestPauseMillis(List<String> collections) {
    return collections.stream()
        .map(PAUSE::matcher)
        .filter(Matcher::matches)
        .mapToDouble(pause -> Double.parseDouble(pause.group(1)))
        .max();
  }
}
