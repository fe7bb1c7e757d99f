package io.herald.lab.bench.failover;

import io.herald.lab.network.Daemon;
import io.herald.lab.network.LabDirectory;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * F14: speakers that know nothing come to a cluster whose Services have addresses, as MetalLB
 * leaves them. {@code MigrationIT} does the same on a real Kubernetes, with what MetalLB writes.
 */
final class HeraldReplacesAnother implements Scenario {
  private static final int ADDRESSES = 5000;

  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);

  @Override
  public String id() {
    return "F14";
  }

  @Override
  public String title() {
    return "Herald comes to 5,000 Services that have addresses";
  }

  @Override
  public Target target() {
    return Target.worst("all answered ≤ 15 s after the speakers are ready; none changes", 15_000);
  }

  @Override
  public int runs() {
    return 1;
  }

  @Override
  public boolean ownStage() {
    return true;
  }

  @Override
  public int services(int nodes) {
    return 0;
  }

  @Override
  public Outcome run(Stage stage, int number) {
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
    return new Outcome(
            millis, 0, 0, 0, 0, 0, Map.of("after the speakers' start", sinceStart), List.of())
        .must(after.equals(addresses), "addresses changed");
  }
}
