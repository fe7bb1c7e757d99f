package io.herald.lab.bench.failover;

import io.herald.lab.bench.Stage;
import io.herald.lab.network.Daemon;
import io.herald.lab.network.LabDirectory;
import java.time.Duration;

/**
 * F14: speakers without any state start in a cluster whose Services already have addresses, as
 * MetalLB leaves them. {@code MigrationIT} does the same on a real Kubernetes cluster, with the
 * data that MetalLB writes.
 */
final class HeraldReplacesAnother {
  private static final int ADDRESSES = 5000;

  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);

  private HeraldReplacesAnother() {}

  static Scenario scenario() {
    return new Scenario(
        "F14",
        "Herald comes to 5,000 Services that have addresses",
        Target.worst("all answered ≤ 15 s after the speakers are ready; none changes", 15_000),
        /* runs= */ 1,
        Scenario.Setup.NEW_CLUSTER,
        (stage, number) -> run(stage));
  }

  private static Outcome run(Stage stage) {
    var lab = stage.lab();
    var services = stage.many(WAIT_TIMEOUT);
    var addresses = services.grow(ADDRESSES, stage.allocator()).keySet();

    lab.nodes().forEach(node -> lab.speaker(node).kill());
    lab.nodes().forEach(node -> LabDirectory.deleteTree(node.memory()));
    lab.api().delete("coordination.k8s.io/v1", "Lease", "herald-system", "herald-allocator");
    long started = System.nanoTime();
    lab.nodes().stream().map(lab::speaker).forEach(Daemon::start);
    stage.expect().awaitReady();
    long ready = System.nanoTime();
    double sinceStart = services.awaitClaims(addresses, started, "");

    var after = services.awaitAnnounced(stage.allocator()).keySet();
    double millis = Math.max(0, sinceStart - (ready - started) / 1e6);
    return Outcome.of(millis)
        .with("after the speakers' start", sinceStart)
        .must(after.equals(addresses), "addresses changed");
  }
}
