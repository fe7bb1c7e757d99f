package io.herald.cluster;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.jna.Memory;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The state of the machine's own kernel that Cilium must not change: the sysctls, the eBPF programs
 * on its control groups and interfaces, and the files in its eBPF file system. Compare a {@link
 * #state} from before the cluster's start with one from while it runs.
 */
final class HostKernel {
  /** Matches the sysctls that change by themselves, and those that every kubelet sets. */
  private static final Pattern IGNORED =
      Pattern.compile(
          "/proc/sys/(kernel/(ns_last_pid|tainted|perf_event_max_sample_rate|hung_task_.*)"
              + "|fs/binfmt_misc/.*|vm/stat_refresh"
              + "|kernel/(panic|panic_on_oops|keys/root_max(keys|bytes))"
              + "|vm/(overcommit_memory|panic_on_oom))");

  /** Matches the control groups of the labs' nodes, and those of containers. */
  private static final Pattern OF_CLUSTERS =
      Pattern.compile("/sys/fs/cgroup(/unified)?/(herald-\\p{XDigit}{4}-|k8s\\.io/).*");

  private static final long SYS_BPF = Platform.isARM() ? 280 : 321;
  private static final long BPF_PROG_QUERY = 16;
  private static final int BPF_TCX_INGRESS = 46;
  private static final int BPF_TCX_EGRESS = 47;

  private HostKernel() {}

  /** Returns one line for each setting, attached program and pinned object. */
  static Set<String> state() {
    var lines = new TreeSet<String>();
    try {
      files("/proc/sys").forEach(file -> addSysctl(file, lines));
      files("/sys/fs/bpf").forEach(file -> lines.add("pinned " + file));
      run("bpftool", "net", "show").lines().forEach(line -> lines.add("interfaces: " + line));
      lines.addAll(tcxPrograms());
      for (var group : new ObjectMapper().readTree(run("bpftool", "--json", "cgroup", "tree"))) {
        var name = group.path("cgroup").asText();
        if (!OF_CLUSTERS.matcher(name).matches()) {
          for (var program : group.path("programs")) {
            // systemd attaches its own programs to each service that it starts.
            if (!program.path("name").asText().startsWith("sd_")) {
              lines.add(name + ": " + program);
            }
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return lines;
  }

  /**
   * Returns a line for each tcx hook that has programs, in the calling thread's network namespace.
   * This asks the kernel directly, because the bpftool of Debian 12 does not know these hooks.
   */
  static List<String> tcxPrograms() throws IOException {
    var syscall = NativeLibrary.getInstance("c").getFunction("syscall");
    var lines = new ArrayList<String>();
    for (var device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
      for (int hook : List.of(BPF_TCX_INGRESS, BPF_TCX_EGRESS)) {
        try (var query = new Memory(64)) {
          query.clear();
          query.setInt(0, device.getIndex());
          query.setInt(4, hook);
          // The call fails on a kernel without tcx. Otherwise it returns the count at offset 24.
          if (syscall.invokeLong(new Object[] {SYS_BPF, BPF_PROG_QUERY, query, query.size()}) == 0
              && query.getInt(24) > 0) {
            lines.add("tcx hook %d of %s: %d".formatted(hook, device.getName(), query.getInt(24)));
          }
        }
      }
    }
    return lines;
  }

  private static List<Path> files(String folder) throws IOException {
    try (var files = Files.walk(Path.of(folder))) {
      return files.filter(Files::isRegularFile).toList();
    }
  }

  private static void addSysctl(Path file, Set<String> lines) {
    try {
      if (!IGNORED.matcher(file.toString()).matches()
          && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OWNER_WRITE)) {
        // A numeric sysctl returns its value only to the first read, so this needs a buffer.
        lines.add(file + " = " + Files.readAllLines(file, StandardCharsets.ISO_8859_1));
      }
    } catch (IOException e) {
      // Some sysctls can only be written.
    }
  }

  private static String run(String... command) {
    return TestProcess.of(command).run().orThrow();
  }
}
