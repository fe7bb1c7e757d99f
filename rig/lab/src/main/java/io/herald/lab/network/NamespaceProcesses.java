package io.herald.lab.network;

import com.sun.jna.LastErrorException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Finds and signals the processes of a namespace. It starts no helper process, so that a power-off
 * is quick.
 */
final class NamespaceProcesses {
  /** On a busy machine, the kernel needs a long time to free a gigabyte of memory. */
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

  private static final long PAUSE_MILLIS = 5;

  private NamespaceProcesses() {}

  static List<ProcessHandle> in(long inode) {
    refuseRoot(inode);
    var wanted = "net:[" + inode + "]";
    return ProcessHandle.allProcesses().filter(p -> wanted.equals(namespaceOf(p.pid()))).toList();
  }

  /** Returns when all processes have exited, including those that started in the meantime. */
  static void kill(long inode) {
    long start = System.nanoTime();
    var left = in(inode);
    while (!left.isEmpty()) {
      if (System.nanoTime() - start > EXIT_TIMEOUT.toNanos()) {
        throw new LabException("processes of a namespace survive SIGKILL: " + left);
      }
      left.forEach(process -> signal(process.pid(), Libc.SIGKILL));
      pause();
      left = in(inode);
    }
  }

  private static void pause() {
    try {
      Thread.sleep(PAUSE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("interrupted while processes end", e);
    }
  }

  static void signal(long pid, int signal) {
    try {
      Libc.INSTANCE.kill(Math.toIntExact(pid), signal);
    } catch (LastErrorException e) {
      // The process has exited in the meantime.
    }
  }

  private static String namespaceOf(long pid) {
    try {
      return Files.readSymbolicLink(Path.of("/proc/" + pid + "/ns/net")).toString();
    } catch (IOException e) {
      return "";
    }
  }

  private static void refuseRoot(long inode) {
    if (namespaceOf(ProcessHandle.current().pid()).equals("net:[" + inode + "]")) {
      throw new LabException("refused: this is the machine's own network namespace");
    }
  }
}
