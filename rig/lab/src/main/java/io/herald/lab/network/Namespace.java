package io.herald.lab.network;

import com.sun.jna.LastErrorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A network namespace that this lab created, and the only way to operate in it. Instances come from
 * {@link Namespaces#create}. Thread-safe.
 *
 * <p>Every method first checks that the namespace exists, belongs to this lab, and is not the
 * machine's own.
 */
public final class Namespace {
  private final Namespaces guard;
  private final String name;
  private final AtomicInteger kills = new AtomicInteger();

  Namespace(Namespaces guard, String name) {
    this.guard = guard;
    this.name = name;
  }

  /** The name that {@code ip netns} shows. */
  public String name() {
    return name;
  }

  /**
   * Runs a program in the namespace and waits for it to exit. Its {@code /sys} shows this
   * namespace's interfaces.
   */
  public ProgramResult run(String... command) {
    return runWithInput("", command);
  }

  /** As {@link #run}, with text on the program's standard input. */
  public ProgramResult runWithInput(String input, String... command) {
    return Programs.run(inside(List.of(command)), input);
  }

  /** As {@link #runWithInput(String, String...)}, for a program that needs a longer timeout. */
  public ProgramResult runWithInput(Duration timeout, String input, String... command) {
    return Programs.run(inside(List.of(command)), input, timeout);
  }

  /**
   * Runs {@code ip} commands, one per line and without the word {@code ip}, in one process.
   *
   * @throws LabException at the first command that fails
   */
  public void ip(Collection<String> commands) {
    guard.check(name);
    if (!commands.isEmpty()) {
      Programs.run(List.of("ip", "-n", name, "-batch", "-"), String.join("\n", commands) + "\n")
          .orThrow("ip in " + name);
    }
  }

  public void ip(String... commands) {
    ip(List.of(commands));
  }

  /**
   * The command line that runs a program in this namespace. The started process has the program's
   * process ID.
   */
  public List<String> inside(List<String> command) {
    guard.check(name);
    var line = new ArrayList<>(List.of("ip", "netns", "exec", name));
    line.addAll(command);
    return line;
  }

  /**
   * Runs {@code task} on a new thread inside this namespace. Sockets that it opens stay in the
   * namespace, even when other threads use them.
   */
  public <T> T call(Callable<T> task) {
    long inode = guard.check(name);
    var result = new CompletableFuture<T>();
    var thread =
        new Thread(
            () -> {
              try {
                enter(inode);
                result.complete(task.call());
              } catch (Throwable e) {
                result.completeExceptionally(e);
              }
            },
            "lab-in-" + name);
    thread.setDaemon(true);
    thread.start();
    try {
      return Patience.get(result, thread.getName());
    } catch (ExecutionException e) {
      throw new LabException("in namespace " + name + ": " + e.getCause(), e.getCause());
    }
  }

  /** Sets kernel parameters. The keys are paths relative to {@code /proc/sys/net}. */
  public void sysctl(String... keysAndValues) {
    call(
        () -> {
          for (int i = 0; i < keysAndValues.length; i += 2) {
            Files.writeString(Path.of("/proc/sys/net", keysAndValues[i]), keysAndValues[i + 1]);
          }
          return true;
        });
  }

  /** The processes whose main thread is in this namespace. */
  public List<ProcessHandle> processes() {
    return NamespaceProcesses.in(guard.check(name));
  }

  /** Sends SIGKILL to every process of the namespace until none is left. */
  public void kill() {
    kills.incrementAndGet();
    NamespaceProcesses.kill(guard.check(name));
  }

  /** Returns how often {@link #kill} has been called. */
  int kills() {
    return kills.get();
  }

  /** Sends SIGSTOP to every process in the namespace. */
  public void pause() {
    signal(Libc.SIGSTOP);
  }

  /** Sends SIGSTOP to one of the {@link #processes()}. */
  public void pause(ProcessHandle process) {
    NamespaceProcesses.signal(process.pid(), Libc.SIGSTOP);
  }

  /** Sends SIGCONT to every process in the namespace. */
  public void resume() {
    signal(Libc.SIGCONT);
  }

  /** Sends SIGCONT to one of the {@link #processes()}. */
  public void resume(ProcessHandle process) {
    NamespaceProcesses.signal(process.pid(), Libc.SIGCONT);
  }

  private void signal(int signal) {
    processes().forEach(process -> NamespaceProcesses.signal(process.pid(), signal));
  }

  private void enter(long expectedInode) throws IOException {
    int fd = Libc.INSTANCE.open(Namespaces.file(name).toString(), Libc.O_RDONLY);
    try {
      Libc.INSTANCE.setns(fd, Libc.CLONE_NEWNET);
    } catch (LastErrorException e) {
      throw new LabException("cannot enter namespace " + name + ": is this process root?", e);
    } finally {
      Libc.INSTANCE.close(fd);
    }
    var now = Files.readSymbolicLink(Path.of("/proc/thread-self/ns/net")).toString();
    if (!now.equals("net:[" + expectedInode + "]")) {
      throw new LabException("entered " + now + " instead of namespace " + name);
    }
  }

  @Override
  public String toString() {
    return name;
  }

  static long inodeOf(Path file) {
    try {
      return (long) Files.getAttribute(file, "unix:ino");
    } catch (IOException e) {
      throw new UncheckedIOException("no such namespace: " + file.getFileName(), e);
    }
  }
}
