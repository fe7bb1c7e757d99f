package io.herald.cluster;

import io.herald.lab.Checkout;
import io.herald.lab.Kubectl;
import io.herald.lab.network.ProgramResult;
import io.herald.model.testing.TestProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Runs Helm, and the scripts that build the chart. */
final class Chart {
  static final String MISSING = "run rig/real-cluster/helm/install first";

  /** The major version of Helm that tests use unless they name one. */
  static final int HELM = Integer.getInteger("herald.helm", 3);

  private Chart() {}

  /** Returns the script that installs a major version of Helm. */
  static String installer(int helm) {
    return "rig/real-cluster/helm/install" + (helm == 3 ? "" : "-" + helm);
  }

  /** Helm for a cluster, if it was built; it takes the same options as kubectl. */
  static Optional<Kubectl> helm(Path kubeconfig) {
    return Programs.installedBy(installer(HELM))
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
    var result = TestProcess.of(command).timeout(Duration.ofMinutes(15)).run();
    return new ProgramResult(result.exit(), result.output());
  }
}
