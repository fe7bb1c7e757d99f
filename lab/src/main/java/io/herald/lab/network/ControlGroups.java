package io.herald.lab.network;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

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
