package io.herald.bgp;

import io.herald.model.testing.TestProcess;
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
    Process process = TestProcess.of(inside(command)).start(log);
    started.add(process);
    return process;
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
    var result = TestProcess.of(command).run();
    return new Output(result.exit(), result.output().strip());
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
