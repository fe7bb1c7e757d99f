package io.herald.commands.install;

import io.herald.kubernetes.access.Tree;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.kubernetes.documents.TreeWriter;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Runs kubectl, which renders and applies the manifests. */
final class KubectlRunner {

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** A process that a signal has ended has at least this exit status. */
  private static final int SIGNALLED = 128;

  private final Kubeconfig kubeconfig;
  private final Path folder;

  /** The exit status and the output of one run. */
  record Result(int status, String out, String err) {}

  /**
   * @param folder a directory for temporary files, which only this user can read
   */
  KubectlRunner(Kubeconfig kubeconfig, Path folder) {
    this.kubeconfig = kubeconfig;
    this.folder = folder;
  }

  /**
   * Returns the kubeconfig that kubectl really uses, so that Herald's own client talks to the same
   * cluster. The kubectl of k3s and microk8s finds its file in a place that only it knows.
   */
  Kubeconfig effectiveConfig() throws IOException {
    Result view = run("config", "view", "--raw", "--minify", "--flatten");
    return view.status() == 0
        ? Kubeconfig.at(Files.writeString(folder.resolve("kubeconfig"), view.out()))
        : kubeconfig;
  }

  /** Writes objects to a temporary file, and returns its path for the option {@code -f}. */
  String file(List<Tree> objects) throws IOException {
    List<Map<String, Object>> items = objects.stream().map(Tree::fields).toList();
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
    List<String> command = new ArrayList<>(List.of("kubectl"));
    command.addAll(List.of(arguments));
    kubeconfig.file().ifPresent(file -> command.add("--kubeconfig=" + file));
    kubeconfig.context().ifPresent(context -> command.add("--context=" + context));
    Path out = folder.resolve("out");
    Path err = folder.resolve("err");
    Process process =
        start(new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(err.toFile()));
    try {
      process.getOutputStream().close();
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new InstallException(
            "kubectl %s has not ended within %d minutes"
                .formatted(arguments[0], TIMEOUT.toMinutes()));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while kubectl ran");
    } finally {
      process.destroyForcibly();
    }
    if (process.exitValue() >= SIGNALLED && process.exitValue() < 255) {
      throw new InterruptedIOException("kubectl was interrupted");
    }
    return new Result(process.exitValue(), Files.readString(out), Files.readString(err));
  }

  private static Process start(ProcessBuilder kubectl) throws InstallException {
    // The user's preferences could change what a command does, for example to a server-side apply.
    kubectl.environment().put("KUBERC", "off");
    try {
      return kubectl.start();
    } catch (IOException e) {
      throw new InstallException(
          InstallException.UNAVAILABLE,
          "kubectl is not in the PATH. On microk8s, run \"sudo snap alias microk8s.kubectl kubectl\". On RKE2, add"
              + " /var/lib/rancher/rke2/bin to the PATH, and set KUBECONFIG=/etc/rancher/rke2/rke2.yaml");
    }
  }
}
