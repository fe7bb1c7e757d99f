package io.herald.cluster;

import static org.awaitility.Awaitility.await;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.OpenConnections.Outcome;
import io.herald.cluster.spread.Target;
import io.herald.lab.node.Node;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.TestMethodOrder;

/** The steps that the modes of {@link CiliumIT} have in common. */
@TestMethodOrder(OrderAnnotation.class)
abstract class CiliumFixture extends TrafficFixture {
  private static final Manual PAGE = new Manual("docs/cilium.md");
  private static final Pattern HELM_VALUE = Pattern.compile("--set (\\S+)");

  final Cilium cilium;

  CiliumFixture(TestCluster herald, Path folder) {
    super(herald, folder);
    cilium = cluster.cilium();
  }

  void installAndServe() {
    installWithTheNodeRules();
    herald.clean();
    serve();
    settle();
  }

  /** Runs the commands of a section of the page. The rig has its own way to run the chart. */
  void follow(String section) {
    for (var command : PAGE.commands(section)) {
      if (command.text().startsWith("helm ")) {
        var values = HELM_VALUE.matcher(command.text()).results().map(match -> match.group(1));
        cilium.set(values.toArray(String[]::new));
      } else if (!command.text().contains("-n kube-system rollout")) {
        terminal.succeed(command.text());
      }
    }
  }

  /** Returns the output of doctor. A blocked ring is reported only after 15 s. */
  String assertHealthy() {
    await()
        .atMost(Duration.ofSeconds(90))
        .until(() -> terminal.run("bin/herald doctor --strict").succeeded());
    pause(20_000);
    FiringAlerts.check(cluster.nodes(), terminal.programs()).orThrow("evaluating the alerts");
    var doctor = command("doctor --strict");
    Figures.print("doctor", doctor);
    return doctor;
  }

  /** Moves a Service's addresses, and returns the forecast and what happened to its connections. */
  String move(String address, Node to, OpenConnections connections) {
    var forecast = command("move " + address + " --to " + to);
    pause(1000);
    var outcomes = connections.end(Duration.ofSeconds(10));
    long broken = outcomes.stream().filter(Outcome::broken).count();
    Figures.print(
        "move " + address, "%d of %d broke; %s".formatted(broken, outcomes.size(), forecast));
    return (broken == 0 ? "none" : broken == outcomes.size() ? "all" : "some")
        + " broke: "
        + forecast;
  }

  OpenConnections open(Target.Policy policy) {
    var chosen = targets.stream().filter(target -> target.policy() == policy).toList();
    return OpenConnections.open(cluster.clientHost(), chosen, 30);
  }
}
