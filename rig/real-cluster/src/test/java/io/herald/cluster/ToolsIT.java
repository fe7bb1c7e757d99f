package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.bench.cli.BenchCommand;
import io.herald.model.testing.TestProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests {@code bin/cluster} and {@code bin/bench cluster} as the manual describes them. */
@OnCluster(nodes = 2)
class ToolsIT {
  private static final Pattern UP = Pattern.compile("Cluster (\\w+) is up\\.");

  private final TestCluster herald;

  ToolsIT(TestCluster herald) {
    this.herald = herald;
  }

  /**
   * Runs the command as if it were typed. A shell makes its background jobs ignore Ctrl-C, which
   * env undoes.
   */
  private static List<String> java(Class<?> command, String... arguments) {
    var line = new ArrayList<>(List.of("/usr/bin/env", "--default-signal=INT"));
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    // The scripts in bin/ use the same JVM options.
    line.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    line.add("-Dlogback.configurationFile=io/herald/lab/logback.xml");
    line.addAll(List.of("-cp", System.getProperty("java.class.path"), command.getName()));
    line.addAll(List.of(arguments));
    return line;
  }

  @Test
  void bench_onTheClient_measuresTheInstalledLoadBalancer() throws Exception {
    herald.pool("192.168.1.210-192.168.1.219");
    var kubeconfig =
        "--kubeconfig="
            + herald.cluster().controlPlane().kubeconfigOn(herald.cluster().clientHost());
    var line =
        java(
            BenchCommand.class,
            "cluster",
            kubeconfig,
            "--services=1",
            "--runs=0",
            "--addresses=0",
            "--watch=5");

    var client = herald.cluster().clientHost().namespace();

    assertThat(TestProcess.of(client.inside(line)).timeout(Duration.ofMinutes(10)).run().orThrow())
        .contains("service-1: 192.168.1.21", "herald:0.9.0");
  }

  @Test
  void cluster_runsItsSubcommands_andLeavesNothingAfterCtrlC() throws Exception {
    var process = TestProcess.of(java(ClusterCommand.class, "--nodes=1")).start();
    try (var output = process.inputReader()) {
      var id = "";
      for (var line = output.readLine(); id.isEmpty(); line = output.readLine()) {
        assertThat(line).as("it ended before it was up").isNotNull();
        var up = UP.matcher(line);
        id = up.matches() ? up.group(1) : "";
      }
      var lab = "--lab=" + id;
      Chart.script("cluster", "load", TestCluster.IMAGE.toString(), lab).orThrow("load");
      assertThat(Chart.script("cluster", "power-off", "k8s-master", lab).orThrow("power-off"))
          .contains("k8s-master has no power");

      TestProcess.of("kill", "-INT", "" + process.pid()).run();

      assertThat(process.waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(Path.of("/run/herald-lab", id)).doesNotExist();
    } finally {
      process.destroy();
    }
  }
}
