package io.herald.lab.bench.speakers;

import io.herald.lab.Lab;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Limits processes to a share of a core each, as the CPU limit of a container does. */
final class CpuLimit implements AutoCloseable {

  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  private static final int PERIOD_MICROS = 100_000;

  private final double cores;
  private final List<Path> groups = new ArrayList<>();

  CpuLimit(double cores) {
    this.cores = cores;
  }

  /** Moves a process into a control group of its own, with cgroup v2 or v1. */
  void apply(long pid) {
    boolean unified = Files.exists(ROOT.resolve("cgroup.controllers"));
    var group = (unified ? ROOT : ROOT.resolve("cpu")).resolve("herald-bench-" + pid);
    long quota = Math.round(cores * PERIOD_MICROS);
    try {
      groups.add(Files.createDirectories(group));
      if (unified) {
        Files.writeString(group.resolve("cpu.max"), quota + " " + PERIOD_MICROS);
      } else {
        Files.writeString(group.resolve("cpu.cfs_period_us"), Integer.toString(PERIOD_MICROS));
        Files.writeString(group.resolve("cpu.cfs_quota_us"), Long.toString(quota));
      }
      Files.writeString(group.resolve("cgroup.procs"), Long.toString(pid));
    } catch (IOException e) {
      throw new LabException("cannot limit a speaker's CPU with the control group " + group, e);
    }
  }

  /** Removes the control groups, whose processes must have ended. */
  @Override
  public void close() {
    for (var group : groups) {
      Lab.poll("the removal of " + group, Duration.ofSeconds(30), () -> remove(group));
    }
  }

  private static Optional<Boolean> remove(Path group) {
    try {
      return Optional.of(Files.deleteIfExists(group));
    } catch (IOException busy) {
      return Optional.empty();
    }
  }
}
