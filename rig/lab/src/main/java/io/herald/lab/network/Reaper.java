package io.herald.lab.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;

/**
 * A shell that removes the remains of a lab after the lab's process has exited. It detects the exit
 * through a pipe, which the kernel closes even after {@code kill -9}. It has its own session, so
 * that Ctrl-C does not reach it.
 */
final class Reaper {
  private static final String SCRIPT =
      """
      trap '' INT TERM HUP
      cat >/dev/null
      for file in /run/netns/"$1"*; do
        [ -e "$file" ] || continue
        ip netns pids "${file##*/}" | xargs -r kill -9
        ip netns del "${file##*/}"
      done
      for container in "$3"/*/lib/containerd/io.containerd.grpc.v1.cri/*/*; do
        id=${container##*/}
        rmdir /sys/fs/cgroup/k8s.io/"$id" /sys/fs/cgroup/*/k8s.io/"$id" 2>/dev/null
      done
      for attempt in 1 2 3 4 5; do
        for group in /sys/fs/cgroup/"$1"* /sys/fs/cgroup/unified/"$1"*; do
          [ ! -d "$group" ] || find "$group" -depth -type d -delete || { sleep 1; continue 2; }
        done
        break
      done
      rm -rf "$2" "$3"
      """;

  private final Process process;

  private Reaper(Process process) {
    this.process = process;
  }

  static Reaper start(String prefix, Path directory, Path disk) {
    try {
      return new Reaper(
          new ProcessBuilder(
                  List.of(
                      "setsid",
                      "sh",
                      "-c",
                      SCRIPT,
                      "herald-lab-reaper",
                      prefix,
                      "" + directory,
                      "" + disk))
              .redirectOutput(Redirect.DISCARD)
              .redirectError(Redirect.DISCARD)
              .start());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start the lab's watchdog", e);
    }
  }

  /** Dismisses the shell after the lab has cleaned up by itself. */
  void dismiss() {
    process.destroyForcibly();
  }
}
