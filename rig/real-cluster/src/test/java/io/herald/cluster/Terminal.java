package io.herald.cluster;

import io.herald.lab.Checkout;
import io.herald.lab.network.ProgramResult;
import io.herald.model.testing.Prerequisites;
import io.herald.model.testing.TestProcess;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A shell in which the manual's commands are run: in a checkout, with access to the cluster. */
final class Terminal {
  private static final int LIMIT_MINUTES = 10;

  private final RealCluster cluster;
  private final Path folder;
  private final Path programs;
  private boolean onClient;

  /**
   * @param folder an empty folder for the files that the commands write
   */
  Terminal(RealCluster cluster, Path folder) {
    this.cluster = cluster;
    this.folder = folder;
    programs = folder.resolve("programs");
    try {
      Files.createDirectories(programs);
      for (var part : List.of("bin", "manifests", "commands", "image")) {
        Files.createSymbolicLink(folder.resolve(part), Checkout.file(part).toAbsolutePath());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Like the constructor, but with its own {@code bin} and {@code target}, because {@code bin/load}
   * writes into {@code target}, which other tests read at the same time.
   */
  static Terminal inCopy(RealCluster cluster, Path folder) {
    var terminal = new Terminal(cluster, folder);
    var copy =
        """
        set -e
        rm bin && cp -a '%1$s/bin' .
        mkdir target && cp -r '%1$s/target/manifests' target/
        for part in '%1$s'/*; do [ -e "${part##*/}" ] || ln -s "$part" .; done
        """;
    terminal.run(copy.formatted(Checkout.file(".").toAbsolutePath())).orThrow("copying bin");
    return terminal;
  }

  /** Runs all further commands on the cluster's client, which reaches only the test's LAN. */
  Terminal onClient() {
    onClient = true;
    return this;
  }

  /** Puts Helm on the search path, or skips the test if it has not been built. */
  Terminal withHelm() {
    return withHelm(Chart.HELM);
  }

  Terminal withHelm(int version) {
    var helm = Programs.installedBy(Chart.installer(version));
    Prerequisites.require(helm.isPresent(), "run " + Chart.installer(version) + " first");
    succeed("ln -s '%s/helm' programs/".formatted(helm.orElseThrow()));
    return this;
  }

  /** Runs a shell command that must succeed, and returns its output. */
  String succeed(String line) {
    return run(line).orThrow(line);
  }

  /** Returns a folder on the search path, for kubectl plugins. */
  Path programs() {
    return programs;
  }

  /** Runs a shell command to completion. */
  ProgramResult run(String line) {
    var command = List.of("bash", "-c", line);
    var kubeconfig = cluster.controlPlane().kubeconfig();
    if (onClient) {
      command = cluster.clientHost().namespace().inside(command);
      kubeconfig = cluster.controlPlane().kubeconfigOn(cluster.clientHost());
    }
    var shell = TestProcess.of(command).in(folder).timeout(Duration.ofMinutes(LIMIT_MINUTES));
    shell.environment().put("KUBECONFIG", kubeconfig.toString());
    shell
        .environment()
        .merge(
            "PATH",
            programs + File.pathSeparator + Programs.folder(),
            (own, ours) -> ours + File.pathSeparator + own);
    var result = shell.run();
    return new ProgramResult(result.exit(), result.output());
  }
}
