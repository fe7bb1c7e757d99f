package io.herald.lab.bench;

import io.herald.lab.network.LabException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Linux can share processor time between login sessions ({@code sched(7)}, "The autogroup
 * feature"). All nodes of a lab are one session. With busy loops in that session, Linux 6.18 left
 * kernel threads without a processor for seconds. Such a thread can hold a lock that a killed JVM
 * needs before its sockets close, and then its peers do not notice its death. On a Kubernetes node
 * the feature has no effect: every container is in a control group of its own.
 */
public final class Autogrouping {
  private static final Path SWITCH = Path.of("/proc/sys/kernel/sched_autogroup_enabled");

  private Autogrouping() {}

  /**
   * Disables autogrouping until this process ends, if the kernel supports it and the user has
   * permission.
   */
  public static void offWhileRunning() {
    if (!Files.isWritable(SWITCH)) {
      return;
    }
    var before = read();
    write("0");
    Runtime.getRuntime().addShutdownHook(new Thread(() -> write(before), "bench-autogrouping"));
  }

  private static String read() {
    try {
      return Files.readString(SWITCH);
    } catch (IOException e) {
      throw new LabException("cannot read " + SWITCH, e);
    }
  }

  private static void write(String value) {
    try {
      Files.writeString(SWITCH, value);
    } catch (IOException e) {
      throw new LabException("cannot write " + SWITCH, e);
    }
  }
}
