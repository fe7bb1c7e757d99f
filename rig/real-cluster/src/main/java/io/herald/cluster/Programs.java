package io.herald.cluster;

import io.herald.lab.Checkout;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The programs of a Kubernetes cluster, which {@code rig/real-cluster/programs/install} provides.
 */
public final class Programs {
  private Programs() {}

  /** Returns the folder that holds the programs, if they were built. */
  public static Optional<Path> installed() {
    return installedBy("rig/real-cluster/programs/install");
  }

  /** Returns the folder that holds the output of an install script, if it was built. */
  public static Optional<Path> installedBy(String script) {
    return folderBy(script, "--where");
  }

  private static Optional<Path> folderBy(String script, String argument) {
    try {
      var process =
          new ProcessBuilder(Checkout.file(script).toString(), argument)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      process.getOutputStream().close();
      var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return process.waitFor() == 0 ? Optional.of(Path.of(output.strip())) : Optional.empty();
    } catch (IOException e) {
      throw new LabException("cannot run " + script, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("interrupted", e);
    }
  }

  static Path folder() {
    return installed()
        .orElseThrow(
            () ->
                new LabException(
                    "the programs of Kubernetes are missing: run rig/real-cluster/programs/install"));
  }

  /**
   * Returns the folder for another version of Kubernetes, and installs that version if necessary.
   */
  static Path folder(String kubernetes) {
    return kubernetes.isEmpty()
        ? folder()
        : folderBy("rig/real-cluster/programs/install-version", kubernetes)
            .orElseThrow(() -> new LabException("cannot install Kubernetes " + kubernetes));
  }
}
