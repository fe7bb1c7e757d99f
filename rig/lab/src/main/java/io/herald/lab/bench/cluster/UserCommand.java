package io.herald.lab.bench.cluster;

import io.herald.lab.network.LabException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;

/**
 * A user-supplied shell command that acts on a node. Its output goes to standard error.
 *
 * @param option the command-line option that supplied it
 */
record UserCommand(String option, String text) {

  /** Runs the command for a node, and waits for it to exit. */
  void run(String node, String address) {
    var builder =
        new ProcessBuilder("sh", "-c", text + " >&2")
            .redirectError(Redirect.INHERIT)
            .redirectInput(Redirect.from(new java.io.File("/dev/null")));
    builder.environment().put("NODE", node);
    builder.environment().put("NODE_IP", address);
    try {
      int status = builder.start().waitFor();
      if (status != 0) {
        throw new LabException(
            option + " '" + text + "' ended with status " + status + " for " + node);
      }
    } catch (IOException e) {
      throw new LabException(option + " '" + text + "' cannot be run", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LabException("interrupted", e);
    }
  }
}
