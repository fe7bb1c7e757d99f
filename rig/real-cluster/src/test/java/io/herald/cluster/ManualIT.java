package io.herald.cluster;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.cli.ControlServer;
import io.herald.lab.network.ProgramResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs Herald as the README describes, and then runs the manual's commands in the README's
 * order, except those that run elsewhere. No example may change the reader's pool or undo the
 * installation. The commands run on the cluster's client, so no example reaches a real host.
 */
@OnCluster(installed = false, nodes = 2)
class ManualIT {
  private static final String README_RANGE = "192.168.1.210-192.168.1.220";
  private static final String README_REGISTRY = "--registry registry.example/team";

  /** The reader's address range, which no sample uses. */
  private static final String RANGE = "192.168.7.10-192.168.7.20";

  /**
   * Sections that replace or remove the README's installation, by prefix, and the test that runs
   * each.
   */
  private static final Map<String, String> OTHER_WAYS =
      Map.of(
          "docs/install.md ## With kubectl", "TestCluster",
          "docs/releases.md", "ChartIT",
          "docs/cilium.md", "CiliumIT",
          "docs/upgrade.md ### Upgrade", "UpgradePageIT",
          "docs/upgrade.md ### Go back", "UpgradePageIT",
          "docs/upgrade.md ### From Helm to kubectl", "OlderKubernetesIT",
          "docs/upgrade.md ### Remove", "UninstallIT, MigrationIT and ChartIT",
          "docs/upgrade.md ### Deleting the pools too", "UninstallIT");

  /** These pages need a DHCP server or a router. */
  private static final List<String> NETWORK_POOLS = List.of("docs/dhcp.md", "docs/ipv6-prefix.md");

  /** Maps a command prefix to the test that runs the command, or to the reason why none does. */
  private static final Map<String, String> ELSEWHERE =
      Map.ofEntries(
          entry("bin/demo", "LabDeathIT"),
          entry("bin/lab", "LabDeathIT"),
          entry("bin/test", "runs this one"),
          entry("bin/cluster", "ToolsIT"),
          entry("bin/bench", "ToolsIT"),
          entry("bin/release", "ChartIT"),
          entry("bin/load --native", "it needs GraalVM"),
          entry("helm ", "ChartIT"),
          entry("curl -H", "SecurityIT, on the client"),
          entry("curl http://192.168.1.210", "this test asks for the page itself, on the client"),
          entry("ip neighbor ", "ServicesIT asks for the same, on the client"),
          entry("kubectl herald", "OperatorIT, but for the README's"),
          entry("kubectl -n shop annotate", "AddressMemoryIT renumbers a Service in this way"),
          entry("ln ", "OperatorIT"),
          entry("kubectl apply -f manifests/samples/api-server/", "ApiServerAddressIT"),
          entry("kubectl --server=", "ApiServerAddressIT, on the client"),
          entry("kubectl annotate service web metallb.io/address-pool=dmz", "it needs a DMZ"),
          entry("kubectl -n herald-system create rolebinding", "OperatorIT"),
          entry("kubectl create clusterrolebinding", "OperatorIT"));

  /** Maps a command prefix to the command that must run before the manual's next one. */
  private static final Map<String, String> AFTERWARDS =
      Map.of(
          "kubectl -n herald-system delete secret",
          // A restarted speaker makes the others check for the Secret earlier than scheduled.
          "kubectl -n herald-system delete pods -l app.kubernetes.io/name=herald"
              + " --field-selector=spec.nodeName=k8s-node --wait=false;"
              + " timeout 90 sh -c 'until kubectl -n herald-system get secret herald-speakers;"
              + " do sleep 1; done'");

  private final TestCluster herald;

  private Terminal terminal;

  /** The variables that the reader has exported in this shell. */
  private String exports = "";

  ManualIT(TestCluster herald) {
    this.herald = herald;
  }

  @Test
  void everyPage_inOrder_worksAndKeepsTheInstallation(@TempDir Path folder) throws Exception {
    var cluster = herald.cluster();
    terminal = Terminal.inCopy(cluster, folder).onClient();
    herald.uninstall();

    var unused = new TreeSet<>(ELSEWHERE.keySet());
    unused.addAll(OTHER_WAYS.keySet());
    var installed = Optional.<Installation>empty();
    // bin/load sends its images to this server.
    try (var orders = ControlServer.start(cluster.folder(), new ClusterOrders(cluster))) {
      for (var page : Manual.pages()) {
        for (var command : page.commands()) {
          var reasons = reasonsToSkip(page, command);
          unused.removeAll(reasons);
          if (reasons.isEmpty()) {
            type(page, command.text());
            if (installed.isPresent()) {
              assertThat(installation())
                  .as("after %s: %s", page, command.text())
                  .isEqualTo(installed.get());
            } else if (command.text().startsWith("bin/install")) {
              installed = Optional.of(serveFirstService());
            }
          }
        }
      }
    }
    assertThat(unused).as("commands and sections that are in no page any more").isEmpty();
    herald.awaitSpeakers();
    assertThat(installed).contains(installation());
    assertThat(herald.awaitPage(herald.awaitAddress("web"))).startsWith("web-");
    assertThat(herald.awaitPage(herald.awaitAddress("nginx"), 8080)).startsWith("nginx-");
    herald.awaitEvents("nginx", "IPAllocated", "nodeAssigned");
    assertThat(herald.addresses("routed")).containsExactly("10.99.0.1");
    terminal.run("bin/install --check").orThrow("the check before the next upgrade");
  }

  /** The parts of the installation that the examples must not change. */
  private record Installation(String image, String pool, List<String> firstService) {}

  private Installation installation() {
    var api = herald.api();
    var speaker = api.get("/apis/apps/v1/namespaces/herald-system/daemonsets/speaker");
    var pool = api.get("/apis/metallb.io/v1beta1/namespaces/herald-system/ipaddresspools/default");
    return new Installation(
        speaker.orElseThrow().at("/spec/template/spec/containers/0/image").asText(),
        pool.orElseThrow().path("spec").toString(),
        herald.addresses("web"));
  }

  private Installation serveFirstService() {
    herald.web("web", 2);
    assertThat(herald.awaitAddress("web")).isEqualTo("192.168.7.10");
    var installation = installation();
    assertThat(installation.image()).as("a name that no manifest has").startsWith("localhost/");
    return installation;
  }

  /** The next class deletes only Services, workloads, pools and L2Advertisements. */
  @AfterEach
  void removeTheExamples() {
    herald.clean();
    herald.kubectl(
        "-n herald-system delete bgppeers,bgpadvertisements,bfdprofiles,communities --all");
    herald.kubectl(
        "-n herald-system delete configmap bgpextras herald-settings --ignore-not-found");
  }

  private static List<String> reasonsToSkip(Manual page, Manual.Command command) {
    var section = page + " " + command.section();
    var text = command.text();
    var otherWays = OTHER_WAYS.keySet().stream().filter(section::startsWith).toList();
    if (!otherWays.isEmpty()) {
      return otherWays;
    } else if (NETWORK_POOLS.contains(page.toString()) || text.matches("bin/install.* --dhcp.*")) {
      return List.of("NetworkPoolsIT");
    } else if (page.toString().equals(Manual.MIGRATION.toString())) {
      return List.of("MigrationIT, and that of the lab");
    } else if (text.contains(" --bgp") && !Files.exists(TestCluster.FRR_IMAGE)) {
      return List.of("run bin/image frr first");
    } else if (section.startsWith(Manual.README) && text.startsWith("kubectl herald")) {
      return List.of();
    }
    return ELSEWHERE.keySet().stream().filter(text::startsWith).toList();
  }

  private void type(Manual page, String written) {
    var reserving = written.replaceAll("192\\.168\\.1\\.2(1\\d)=", "192.168.7.$1=");
    var command =
        written.startsWith("bin/")
            ? reserving
                .replace(README_RANGE, RANGE)
                .replace(README_REGISTRY, "--built --cluster " + herald.cluster().id())
            : reserving;
    var result = command.startsWith("curl ") ? onNode(command) : terminal.run(exports + command);
    if (command.startsWith("kubectl herald status")) {
      // The command exits with 1 while a speaker has a transient problem.
      assertThat(result.output()).contains("speakers in namespace herald-system");
    } else {
      result.orThrow(page + ": " + command);
    }
    if (command.startsWith("export ")) {
      exports += command + "\n";
    }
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
