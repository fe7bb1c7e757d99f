package io.herald.bgp;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A network namespace for one test. Closing it stops the processes that it started. */
final class Namespace implements AutoCloseable {

  final String name;
  private final List<Process> started = new ArrayList<>();

  /** Creates {@code bgp-PID-suffix} with loopback up and IPv6 enabled. */
  Namespace(String suffix) {
    name = "bgp-" + ProcessHandle.current().pid() + "-" + suffix;
    run(List.of("ip", "netns", "add", name));
    run(inside("sysctl -qw net.ipv6.conf.all.disable_ipv6=0 net.ipv6.conf.default.disable_ipv6=0"));
    ip("link set lo up");
  }

  /** Runs {@code ip ARGUMENTS} here. */
  String ip(String arguments) {
    return run(words("ip -n " + name + " " + arguments));
  }

  /** Starts a program that runs until it is stopped, with its output in {@code log}. */
  Process start(Path log, String command) {
    try {
      Process process =
          new ProcessBuilder(inside(command))
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
      started.add(process);
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Runs a program here and returns its output, regardless of its exit status; the arguments in
   * {@code last} may contain spaces.
   */
  String ask(String command, String... last) {
    List<String> all = new ArrayList<>(inside(command));
    all.addAll(List.of(last));
    return output(all).text;
  }

  private List<String> inside(String command) {
    return words("ip netns exec " + name + " " + command);
  }

  private static List<String> words(String command) {
    return List.of(command.split(" "));
  }

  /** Runs a command that must succeed, and returns its output. */
  static String run(List<String> command) {
    Output output = output(command);
    if (output.status != 0) {
      throw new IllegalStateException(String.join(" ", command) + ": " + output.text);
    }
    return output.text;
  }

  record Output(int status, String text) {}

  static Output output(List<String> command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String text =
          new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
      return new Output(process.waitFor(20, TimeUnit.SECONDS) ? process.exitValue() : -1, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Kills a process, and waits until it has exited. */
  static void kill(Process process) {
    process.destroyForcibly().onExit().orTimeout(10, TimeUnit.SECONDS).join();
  }

  @Override
  public void close() {
    started.forEach(Namespace::kill);
    run(List.of("ip", "netns", "del", name));
  }
}
