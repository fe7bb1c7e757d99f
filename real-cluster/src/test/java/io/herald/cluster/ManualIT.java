package io.herald.cluster;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.network.ProgramResult;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types every command of the manual, page after page, but for those that are run elsewhere. A new
 * one is tried here by itself.
 */
@OnCluster(nodes = 2)
class ManualIT {
  /** By what a command begins with: the test that runs it, or why none does. */
  private static final Map<String, String> ELSEWHERE =
      Map.ofEntries(
          entry("bin/demo", "LabDeathIT"),
          entry("bin/lab", "LabDeathIT"),
          entry("bin/test", "runs this one"),
          entry("bin/image", "bin/test; for the other architecture by hand: it takes four minutes"),
          entry("bin/cluster", "ToolsIT"),
          entry("bin/bench", "ToolsIT"),
          entry("bin/release", "ChartIT"),
          entry("helm ", "ChartIT"),
          entry("bin/load", "InstallIT"),
          entry("bin/install", "InstallIT, and UninstallIT with nodes"),
          entry("kubectl apply -k target/manifests/base", "TestCluster"),
          entry("kubectl apply -k manifests/keep-pools", "TestCluster"),
          entry("kubectl apply -k target/manifests/overlays/bgp", "RoutedServicesIT"),
          entry("kubectl -n herald-system delete secret -l owner=helm", "OlderKubernetesIT"),
          entry("kubectl apply -f manifests/samples/bgp", "RoutedServicesIT"),
          entry("kubectl apply -f manifests/samples/article", "ServicesIT"),
          entry("kubectl describe service nginx", "ServicesIT"),
          entry("curl -H", "SecurityIT, on the client"),
          entry("curl http://192.168.1.210", "ServicesIT, on the client"),
          entry("ip neighbour ", "ServicesIT asks for the same, on the client"),
          entry("kubectl herald", "OperatorIT"),
          entry("ln ", "OperatorIT"),
          entry("kubectl -n herald-system create rolebinding", "OperatorIT"),
          entry("kubectl create clusterrolebinding", "OperatorIT"),
          entry("kubectl delete --ignore-not-found", "UninstallIT"),
          entry("kubectl delete ipaddresspools", "UninstallIT"),
          entry("kubectl get ipaddresspools", "UninstallIT"),
          entry("NAMESPACE=metallb-system", "MigrationIT"),
          entry("kubectl -n metallb-system", "MigrationIT"),
          entry("kubectl delete validatingwebhookconfiguration", "MigrationIT"),
          entry("kubectl delete clusterrole", "MigrationIT"),
          entry("kubectl apply -k manifests/overlays/metallb-system", "MigrationIT"),
          entry("kubectl apply -k manifests/dead-endpoints/right-in-metallb", "MigrationIT"),
          entry("bin/herald", "MigrationIT, and that of the lab"),
          entry("kubectl apply -f resources.yaml", "MigrationIT of the lab"));

  /** What has to follow before the next command, by what the one before begins with. */
  private static final Map<String, String> AFTERWARDS =
      Map.of(
          "kubectl -n herald-system create configmap",
          "kubectl -n herald-system delete configmap herald-settings",
          "kubectl -n herald-system delete secret",
          // A speaker that begins anew has the others look for the Secret before their turn.
          "kubectl -n herald-system delete pods -l app.kubernetes.io/name=herald"
              + " --field-selector=spec.nodeName=k8s-node --wait=false;"
              + " timeout 90 sh -c 'until kubectl -n herald-system get secret herald-speakers;"
              + " do sleep 1; done'",
          "kubectl -n herald-system delete pods",
          "kubectl -n herald-system rollout status daemonset/speaker --timeout=240s");

  private final TestCluster herald;

  ManualIT(TestCluster herald) {
    this.herald = herald;
  }

  @Test
  void everyCommand_works(@TempDir Path folder) {
    var terminal = new Terminal(herald.cluster(), folder);
    herald.pool("192.168.1.210-192.168.1.219");
    herald.web("web", 2);
    var address = herald.awaitAddress("web");

    var elsewhere = new TreeSet<>(ELSEWHERE.keySet());
    for (var page : Manual.pages()) {
      for (var command : page.commands()) {
        var known = ELSEWHERE.keySet().stream().filter(command.text()::startsWith).toList();
        elsewhere.removeAll(known);
        if (known.isEmpty()) {
          type(terminal, page, command.text());
        }
      }
    }
    assertThat(elsewhere).as("commands that are in no page any more").isEmpty();
    herald.awaitSpeakers();
    assertThat(herald.awaitPage(address)).startsWith("web-");
  }

  private void type(Terminal terminal, Manual page, String command) {
    var result = command.startsWith("curl ") ? onNode(command) : terminal.run(command);
    result.orThrow(page + ": " + command);
    AFTERWARDS.forEach(
        (begin, next) -> {
          if (command.startsWith(begin)) {
            terminal.run(next).orThrow(next);
          }
        });
  }

  private ProgramResult onNode(String command) {
    var host = herald.cluster().nodes().get(0).host();
    return host.namespace()
        .run(command.replace("/NODE:", "/" + host.addresses().ipv4() + ":").split(" "));
  }
}
