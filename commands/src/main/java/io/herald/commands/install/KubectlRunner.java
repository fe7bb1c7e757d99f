package io.herald.commands.install;

import com.google.gson.JsonObject;
import io.herald.commands.access.KubectlProgram;
import io.herald.commands.documents.TreeWriter;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.model.json.Json;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** Runs kubectl, which renders and applies the manifests. */
final class KubectlRunner {

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** A process that a signal has ended has at least this exit status. */
  private static final int SIGNALLED = 128;

  /**
   * Matches the start of kubectl's own messages. Whatever it prints before them comes from a login
   * program.
   */
  private static final Pattern OWN_MESSAGE =
      Pattern.compile("(# )?Warning: |[Ee]rror|The |Unable to |[IWEF]\\d{4} ");

  private final KubectlProgram program;
  private final Path folder;

  /** The exit status and the output of one run. */
  record Result(int status, String out, String err) {}

  /**
   * @param folder a directory for temporary files, which only this user can read
   */
  KubectlRunner(Kubeconfig kubeconfig, Path folder) {
    this.program = new KubectlProgram(kubeconfig, System.getenv());
    this.folder = folder;
    program.kubercWarning().ifPresent(warning -> System.err.println("Warning: " + warning));
  }

  /** Writes objects to a temporary file, and returns its path for the option {@code -f}. */
  String file(List<JsonObject> objects) throws IOException {
    List<Map<String, Object>> items = objects.stream().map(Json::toMap).toList();
    return Files.writeString(folder.resolve("objects.yaml"), TreeWriter.yamlDocuments(items))
        .toString();
  }

  /** Runs kubectl and returns its standard output, or throws its error. */
  String output(String... arguments) throws IOException {
    Result result = run(arguments);
    if (result.status() != 0) {
      throw new InstallException(
          "kubectl " + arguments[0] + " has failed: " + result.err().strip());
    }
    return result.out();
  }

  /**
   * Runs kubectl to completion.
   *
   * @throws InterruptedIOException if a signal has ended it, as Ctrl-C does
   */
  Result run(String... arguments) throws IOException {
    requireInstalled();
    Path out = folder.resolve("out");
    Process process = program.command(folder, arguments).redirectOutput(out.toFile()).start();
    ErrorOutput errors = new ErrorOutput();
    Thread reader = KubectlProgram.readErrors(process, errors::add);
    try {
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new InstallException(
            "kubectl %s has not ended within %d minutes"
                .formatted(arguments[0], TIMEOUT.toMinutes()));
      }
      // Limit the wait, because a browser that a login program has opened can keep the pipe open.
      reader.join(1000);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while kubectl ran");
    } finally {
      process.destroyForcibly();
    }
    if (process.exitValue() >= SIGNALLED && process.exitValue() < 255) {
      throw new InterruptedIOException("kubectl was interrupted");
    }
    return new Result(process.exitValue(), Files.readString(out), errors.text());
  }

  /** Collects kubectl's standard error, and shows the user a login program's prompts at once. */
  private static final class ErrorOutput {
    private final StringBuilder text = new StringBuilder();
    private boolean fromKubectl;

    synchronized void add(String line) {
      text.append(line);
      fromKubectl |= OWN_MESSAGE.matcher(line).lookingAt();
      if (!fromKubectl) {
        System.err.print(line);
        System.err.flush();
      }
    }

    synchronized String text() {
      return text.toString();
    }
  }

  private void requireInstalled() throws InstallException {
    if (!program.isInstalled()) {
      throw new InstallException(
          InstallException.UNAVAILABLE,
          "kubectl is not in the PATH. On microk8s, run \"sudo snap alias microk8s.kubectl kubectl\". On RKE2, add"
              + " /var/lib/rancher/rke2/bin to the PATH, and set KUBECONFIG=/etc/rancher/rke2/rke2.yaml");
    }
  }
}
