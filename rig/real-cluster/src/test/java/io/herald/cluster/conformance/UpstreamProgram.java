package io.herald.cluster.conformance;

import io.herald.cluster.Programs;
import io.herald.cluster.RealCluster;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.LabException;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The program with Kubernetes' tests, which {@code rig/real-cluster/conformance/install} builds.
 */
record UpstreamProgram(Path folder) {
  private static final String INSTALL = "rig/real-cluster/conformance/install";

  /** Extra time for the program to start, and to clean up after a test that has timed out. */
  private static final Duration MARGIN = Duration.ofMinutes(2);

  private static final Pattern LISTED = Pattern.compile("(?m)^ +\\S+\\.go:\\d+: (.+)$");

  /** The exit status would also be 0 if no test matched, or if the test skipped itself. */
  private static final String ONE_PASSED = "SUCCESS! -- 1 Passed | 0 Failed";

  private static final Pattern VERDICT =
      Pattern.compile("\\[(FAILED|PANICKED|SKIPPED|TIMEDOUT)] \\w|^Ran \\d+ of");

  /**
   * How a test ended.
   *
   * @param verdict the log lines that give the reason
   */
  record Outcome(boolean passed, String verdict, Path log) {}

  static UpstreamProgram installed() {
    return new UpstreamProgram(
        Programs.installedBy(INSTALL)
            .orElseThrow(() -> new LabException("Kubernetes' tests are missing: run " + INSTALL)));
  }

  /** The archive of the image that the tests' pods run. */
  Path image() {
    return folder.resolve("agnhost.tar");
  }

  List<Spec> list() throws IOException, InterruptedException {
    return LISTED
        .matcher(TestProcess.of(program(), "--list-tests").run().orThrow())
        .results()
        .map(line -> new Spec(line.group(1)))
        .toList();
  }

  /** Runs one test to completion, on the cluster's client. */
  Outcome run(Spec spec, RealCluster cluster, Path log)
      throws ExecutionException, InterruptedException, IOException {
    var command =
        List.of(
            program(),
            "--provider=skeleton",
            "--num-nodes=" + cluster.nodes().size(),
            "--kubeconfig=" + cluster.controlPlane().kubeconfigOn(cluster.clientHost()),
            "--kubectl-path=" + Programs.installed().orElseThrow().resolve("kubectl"),
            "--ginkgo.focus=" + Pattern.quote(spec.text()) + "$",
            "--ginkgo.timeout=" + spec.limit().toSeconds() + "s",
            "--ginkgo.no-color",
            "--ginkgo.v");
    // The client cannot reach a proxy that the user's environment names.
    var environment = Map.of("NO_PROXY", "*");
    var test = new Daemon(spec.name(), cluster.clientHost()::namespace, command, environment, log);
    test.start();
    try {
      var process = test.process();
      if (process.isPresent()) {
        process.get().onExit().get(spec.limit().plus(MARGIN).toSeconds(), TimeUnit.SECONDS);
      }
    } catch (TimeoutException e) {
      return new Outcome(false, "It did not stop at its time limit.", log);
    } finally {
      test.terminate(Duration.ofSeconds(5));
    }
    var output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    var verdict =
        output.lines().filter(VERDICT.asPredicate()).limit(5).collect(Collectors.joining("\n"));
    return new Outcome(output.contains(ONE_PASSED), verdict, log);
  }

  private String program() {
    return folder.resolve("conformance").toString();
  }
}
