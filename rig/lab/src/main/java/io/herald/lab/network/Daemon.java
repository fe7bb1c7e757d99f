package io.herald.lab.network;

import com.sun.jna.LastErrorException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A program that runs on a host until it is stopped, like a systemd unit. It can be restarted,
 * killed and paused. Its output goes to its log file. Thread-safe.
 */
public final class Daemon {
  /**
   * The exit status after SIGKILL, with which the lab ends the processes of a node that loses
   * power.
   */
  public static final int KILLED = 137;

  private final String name;
  private final Supplier<Namespace> where;
  private List<String> command;
  private final Map<String, String> environment;
  private final Path log;
  private @Nullable Process process;
  private boolean exitAccountedFor;
  private BooleanSupplier namespaceWasKilled = () -> false;
  private final List<Integer> unaskedExits = new ArrayList<>();

  /**
   * @param name the name that is used in messages
   * @param where supplies the namespace at each start
   * @param command the program and its arguments
   * @param environment the variables to add to the lab's own environment
   * @param log the file to which the output is appended
   */
  public Daemon(
      String name,
      Supplier<Namespace> where,
      List<String> command,
      Map<String, String> environment,
      Path log) {
    this.name = name;
    this.where = where;
    this.command = List.copyOf(command);
    this.environment = Map.copyOf(environment);
    this.log = log;
  }

  public String name() {
    return name;
  }

  public Path log() {
    return log;
  }

  /** Sets the program and its arguments for later starts. */
  public synchronized void replaceCommand(List<String> next) {
    command = List.copyOf(next);
  }

  /** Starts the daemon, unless it is already running. */
  public synchronized void start() {
    if (alive()) {
      return;
    }
    recordExit();
    exitAccountedFor = false;
    try {
      Files.createDirectories(log.getParent());
      var namespace = where.get();
      int earlierKills = namespace.kills();
      namespaceWasKilled = () -> namespace.kills() > earlierKills;
      var builder = new ProcessBuilder(namespace.inside(command));
      builder.environment().putAll(environment);
      process =
          builder
              .redirectInput(Redirect.from(Path.of("/dev/null").toFile()))
              .redirectErrorStream(true)
              .redirectOutput(Redirect.appendTo(log.toFile()))
              .start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + name, e);
    }
  }

  /** Returns the statuses of the exits since the last call that the lab has not caused. */
  public synchronized List<Integer> takeUnaskedExits() {
    recordExit();
    var taken = List.copyOf(unaskedExits);
    unaskedExits.clear();
    return taken;
  }

  private void recordExit() {
    if (process != null && !process.isAlive() && !exitAccountedFor) {
      exitAccountedFor = true;
      if (process.exitValue() != KILLED || !namespaceWasKilled.getAsBoolean()) {
        unaskedExits.add(process.exitValue());
      }
    }
  }

  /** Whether the daemon is running. A paused daemon counts as running. */
  public synchronized boolean alive() {
    return process != null && process.isAlive();
  }

  /**
   * The daemon's process ID.
   *
   * @throws LabException if the daemon is not running
   */
  public synchronized long pid() {
    return running().pid();
  }

  public synchronized Optional<ProcessHandle> process() {
    return Optional.ofNullable(process).filter(Process::isAlive).map(Process::toHandle);
  }

  /**
   * Sends SIGKILL.
   *
   * @return the time of the signal, as {@link System#nanoTime()}
   */
  public synchronized long kill() {
    var victim = running();
    exitAccountedFor = true;
    victim.destroyForcibly();
    long at = System.nanoTime();
    await(victim, Duration.ofSeconds(5));
    return at;
  }

  /**
   * Sends SIGTERM, and then SIGKILL if the daemon does not exit in time.
   *
   * @return whether it exited without SIGKILL
   */
  public synchronized boolean terminate(Duration waitTimeout) {
    if (!alive()) {
      return true;
    }
    var victim = running();
    exitAccountedFor = true;
    victim.destroy();
    if (await(victim, waitTimeout)) {
      return true;
    }
    kill();
    return false;
  }

  /** Sends SIGSTOP. */
  public synchronized void pause() {
    signal(Libc.SIGSTOP);
  }

  /** Sends SIGCONT. */
  public synchronized void resume() {
    signal(Libc.SIGCONT);
  }

  private void signal(int signal) {
    try {
      Libc.INSTANCE.kill(Math.toIntExact(running().pid()), signal);
    } catch (LastErrorException e) {
      throw new LabException("cannot signal " + name, e);
    }
  }

  private Process running() {
    if (process == null || !process.isAlive()) {
      throw new LabException(name + " does not run; what it last said is in " + log);
    }
    return process;
  }

  private static boolean await(Process process, Duration waitTimeout) {
    try {
      return process.waitFor(waitTimeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
