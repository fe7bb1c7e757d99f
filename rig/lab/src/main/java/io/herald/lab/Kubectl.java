package io.herald.lab;

import io.herald.lab.network.LabException;
import io.herald.lab.network.Patience;
import io.herald.lab.network.ProgramResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs kubectl in the machine's own network namespace, from which a cluster is reachable only over
 * the loopback interface. Thread-safe.
 *
 * @param program the kubectl executable
 */
public record Kubectl(String program, Path kubeconfig) {
  /** The timeout is long because a kubectl command may itself wait for a condition. */
  private static final Duration TIME_LIMIT = Duration.ofMinutes(10);

  /**
   * Runs kubectl to completion in the checkout's folder.
   *
   * @param input text for its standard input
   */
  public ProgramResult run(String input, String... arguments) {
    var command = new ArrayList<>(List.of(program, "--kubeconfig", kubeconfig.toString()));
    command.addAll(List.of(arguments));
    try {
      var process =
          new ProcessBuilder(command)
              .directory(Checkout.file(".").toFile())
              .redirectErrorStream(true)
              .start();
      var watchdog = Patience.killAfter(process, TIME_LIMIT);
      try (var stdin = process.outputWriter(StandardCharsets.UTF_8)) {
        stdin.write(input);
      } catch (IOException e) {
        // kubectl exited without reading all input. Its exit status gives the reason.
      }
      var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      int exit = Patience.waitFor(process, "kubectl");
      watchdog.interrupt();
      return new ProgramResult(exit, output);
    } catch (IOException e) {
      throw new LabException("cannot run kubectl: is it installed?", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("interrupted while kubectl ran", e);
    }
  }
}
