package io.herald.lab.network;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The control groups of containers that were killed with their node. The kernel keeps the empty
 * groups, and a kubelet that finds them takes 15 seconds to detect that nothing runs in them.
 */
public final class ControlGroups {
  private static final Path ROOT = Path.of("/sys/fs/cgroup");
  private static final Pattern CONTAINER = Pattern.compile("/k8s\\.io/(\\p{XDigit}+)");

  private ControlGroups() {}

  /**
   * Removes the control groups of a powered-off node.
   *
   * @param disk the node's {@code /var}, where containerd has recorded its containers
   */
  public static void remove(Path disk) {
    containers(disk).forEach(id -> remove("k8s.io/" + id));
    unifiedHierarchy().ifPresent(hierarchy -> removeTree(hierarchy.resolve(nodeGroup(disk))));
  }

  /**
   * Returns the cgroup v2 group for all processes of a node that needs its own hierarchy. It has
   * the name of the node's network namespace, by which the lab's watchdog finds it.
   *
   * @param disk the node's {@code /var}
   * @throws LabException if the machine has not mounted cgroup v2
   */
  public static Path ofNode(Path disk) {
    return unifiedHierarchy()
        .orElseThrow(() -> new LabException("cgroup v2 is not mounted at or below " + ROOT))
        .resolve(nodeGroup(disk));
  }

  private static String nodeGroup(Path disk) {
    return LabDirectory.prefix(disk.getName(disk.getNameCount() - 2).toString())
        + disk.getFileName();
  }

  private static Optional<Path> unifiedHierarchy() {
    return Stream.of(ROOT, ROOT.resolve("unified"))
        .filter(folder -> Files.exists(folder.resolve("cgroup.controllers")))
        .findFirst();
  }

  /** Kills the processes of a group, and removes it with its children as soon as they are gone. */
  private static void removeTree(Path group) {
    for (int attempts = 100; attempts > 0 && Files.exists(group); attempts--) {
      try (var files = Files.walk(group)) {
        for (var each :
            files.filter(Files::isDirectory).sorted(Comparator.reverseOrder()).toList()) {
          Files.readAllLines(each.resolve("cgroup.procs")).stream()
              .map(Long::parseLong)
              // The kernel lists a process of another PID namespace as 0.
              .filter(pid -> pid > 0)
              .flatMap(pid -> ProcessHandle.of(pid).stream())
              .forEach(ProcessHandle::destroyForcibly);
          Files.delete(each);
        }
      } catch (IOException | UncheckedIOException e) {
        // A process is still exiting.
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
      }
    }
  }

  /**
   * Returns the IDs of a node's containers and sandboxes, which also name their control groups.
   *
   * @param disk the node's {@code /var}
   */
  public static List<String> containers(Path disk) {
    var found = new ArrayList<String>();
    try (var containers =
        Files.newDirectoryStream(disk.resolve("lib/containerd/io.containerd.grpc.v1.cri"))) {
      for (var kind : containers) {
        try (var ids = Files.newDirectoryStream(kind)) {
          ids.forEach(id -> found.add(id.getFileName().toString()));
        }
      }
    } catch (IOException e) {
      // The node never ran a container.
    }
    return found;
  }

  /** Returns the ID of the container in which a process runs, if there is one. */
  public static Optional<String> containerOf(ProcessHandle process) {
    try {
      var groups = Files.readString(Path.of("/proc/" + process.pid() + "/cgroup"));
      return CONTAINER.matcher(groups).results().map(group -> group.group(1)).findFirst();
    } catch (IOException e) {
      // The process has exited.
      return Optional.empty();
    }
  }

  /**
   * Removes a group from the unified hierarchy (cgroup v2) or from each controller's hierarchy
   * (cgroup v1).
   */
  private static void remove(String group) {
    delete(ROOT.resolve(group));
    try (DirectoryStream<Path> controllers = Files.newDirectoryStream(ROOT, Files::isDirectory)) {
      controllers.forEach(controller -> delete(controller.resolve(group)));
    } catch (IOException e) {
      // The machine has no control groups.
    }
  }

  private static void delete(Path group) {
    try {
      Files.deleteIfExists(group);
    } catch (IOException e) {
      // A process still runs in the group.
    }
  }
}
