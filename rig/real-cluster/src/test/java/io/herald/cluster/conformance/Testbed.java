package io.herald.cluster.conformance;

import io.herald.cluster.TestCluster;
import io.herald.cluster.conformance.UpstreamProgram.Outcome;
import io.herald.kubernetes.client.Selection;
import io.herald.lab.Checkout;
import io.herald.lab.Opened;
import io.herald.lab.SpeakerExpectations;
import io.herald.lab.network.LabDirectory;
import io.herald.lab.network.LabException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A cluster with one installation of Herald, which runs Kubernetes' tests in the background. */
final class Testbed {
  private static final int NODES = 3;

  /**
   * Two slots run the two rolling updates. The other two are enough to finish the remaining tests
   * earlier.
   */
  private static final int AT_ONCE = 4;

  private static final Duration LIMIT = Duration.ofMinutes(5);

  private final Installation installation;
  private final UpstreamProgram program;
  private final Path logs;
  private final Opened opened = new Opened();
  private final ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
  private final Future<TestCluster> started;

  /** Starts the cluster in the background. */
  Testbed(Installation installation, UpstreamProgram program) {
    this.installation = installation;
    this.program = program;
    logs = Checkout.file("rig/real-cluster/target/logs/KubernetesTestsIT." + installation);
    LabDirectory.deleteTree(logs);
    started = threads.submit(this::start);
  }

  /** Tests begin in the order of these calls. Each ends within a time limit. */
  Future<Outcome> submit(Spec spec) {
    return threads.submit(() -> run(spec));
  }

  private TestCluster start() {
    var herald = opened.add(TestCluster.start(NODES));
    var cluster = herald.cluster();
    opened.add(() -> cluster.keepLogs(logs.resolve("cluster")));
    // Admission policies take a second to take effect, and the speakers take longer to start.
    herald.kubectl("apply -f rig/real-cluster/conformance/environment.yaml");
    var routes = new ClientRoutes(cluster);
    if (installation == Installation.SPREAD) {
      herald.kubectl("apply -f rig/real-cluster/conformance/spread-all.yaml");
      opened.add(herald.api().watch("/api/v1/services", Selection.ALL, routes::openWhenSpread));
    } else {
      routes.openAll();
    }
    herald.applyManifests(installation.manifests());

    cluster.load(program.image());
    herald.awaitSpeakers();
    herald.pool(ClientRoutes.POOL);
    new SpeakerExpectations(cluster.nodes(), cluster.clientHost(), LIMIT).awaitMembers(NODES);
    return herald;
  }

  private Outcome run(Spec spec) throws ExecutionException, InterruptedException, IOException {
    var cluster = started.get().cluster();
    var log = logs.resolve(spec.name().replaceAll("\\W+", "-") + ".log");
    var begun = Instant.now();
    var outcome = program.run(spec, cluster, log);
    // JUnit reports in order, and so would be silent until the first rolling update ends.
    System.out.printf(
        "%s: %s after %d s: %s%n",
        installation,
        outcome.passed() ? "passed" : "FAILED",
        Duration.between(begun, Instant.now()).toSeconds(),
        spec.name());
    return outcome;
  }

  /**
   * Stops the tests that are still running, saves the cluster's logs, and shuts the cluster down.
   */
  void stop() throws InterruptedException {
    try (opened) {
      threads.shutdownNow();
      if (!threads.awaitTermination(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        throw new LabException("the tests of the installation " + installation + " do not end");
      }
    }
  }
}
