package io.herald.cluster;

import io.herald.lab.Checkout;
import io.herald.lab.Kubectl;
import io.herald.lab.network.LabException;
import io.herald.lab.network.ProgramResult;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Runs Helm, and the scripts that build the chart. */
final class Chart {
  static final String MISSING = "run real-cluster/helm/install first";

  private Chart() {}

  /** Helm for a cluster, if it was built; it takes the same options as kubectl. */
  static Optional<Kubectl> helm(Path kubeconfig) {
    return Programs.installedBy("real-cluster/helm/install")
        .map(folder -> new Kubectl(folder.resolve("helm").toString(), kubeconfig));
  }

  /** Runs a script in {@code bin/} to completion. */
  static ProgramResult script(String name, String... arguments) {
    var command = new ArrayList<>(List.of(Checkout.file("bin/" + name).toString()));
    command.addAll(Arrays.asList(arguments));
    return run(command.toArray(String[]::new));
  }

  /** Runs a program to completion. */
  static ProgramResult run(String... command) {
    try {
      var process = new ProcessBuilder(command).redirectErrorStream(true).start();
      process.getOutputStream().close();
      var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new ProgramResult(process.waitFor(), output);
    } catch (IOException e) {
      throw new LabException("cannot run " + command[0], e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("interrupted while " + command[0] + " ran", e);
    }
  }
}
