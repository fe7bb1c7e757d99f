package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.Checkout;
import io.herald.lab.Lab;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.bench.cluster.LightServices;
import io.herald.lab.cli.ControlServer;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.probe.RollCall;
import io.herald.lab.router.BgpRouter;
import io.herald.model.testing.LongRunning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/migrating.md word for word, in a cluster with MetalLB's CRDs, resources, statuses,
 * roles, webhook and DaemonSet, whose pods do nothing here.
 */
@OnCluster(installed = false, nodes = 2)
class MigrationIT {
  private static final Manual PAGE = new Manual(Manual.MIGRATION.toString());
  private static final String SERVICES = "/api/v1/namespaces/default/services";

  /**
   * The number of Services in addition to the eight that cover the different kinds. Creating 5,000
   * takes minutes.
   */
  private static final int MANY = Integer.getInteger("herald.migration.services", 200);

  private static final String HAS_NODE_RULES =
      "kubectl -n metallb-system get daemonset speaker -o jsonpath={.spec} | grep HERALD_NODE_RULES_ENABLED";

  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);

  private static final String OTHER_SERVICES = "/api/v1/namespaces/many/services";

  private final TestCluster herald;

  @TempDir Path folder;
  private Terminal terminal;

  MigrationIT(TestCluster herald) {
    this.herald = herald;
  }

  @BeforeEach
  void openTerminal() {
    terminal = Terminal.inCopy(herald.cluster(), folder).onClient();
  }

  private static String left(String file) throws IOException {
    return Files.readString(Checkout.file("rig/lab/src/test/resources/metallb").resolve(file));
  }

  /**
   * Creates the state of a MetalLB that has run for years. Its webhook comes last, because no
   * server backs it here.
   */
  private void leaveMetalLb() throws IOException {
    // This policy forbids deleting a namespace that has pools.
    herald.kubectl("delete --ignore-not-found -k manifests/keep-pools");
    TestCluster.poll(
        "Herald to be deleted",
        () ->
            Optional.of(
                    herald
                        .cluster()
                        .kubectl(
                            "delete",
                            "--ignore-not-found",
                            "-k",
                            Checkout.file("manifests/base").toString()))
                .filter(ProgramResult::succeeded));
    herald.kubectl("create namespace metallb-system");
    // Helm also uses "create" for the CRDs. A later "apply" keeps the fields that it did not write.
    var definitions = left("definitions.yaml").replaceAll("(?m)^ *caBundle:.*\\n", "");
    herald.cluster().kubectlWithInput(definitions, "create", "-f", "-").orThrow("definitions");
    herald.kubectl("wait customresourcedefinitions --all --for=condition=Established");
    herald.apply(left("resources.yaml"));
    herald.kubectl("apply -f manifests/samples/article/nginx-deployment.yaml");
    herald.kubectl("rollout status deployment/nginx --timeout=120s");
    for (var document : left("services.yaml").split("(?m)^---$")) {
      ObjectNode service = Json.read(document);
      herald.apply(document);
      var status = Json.object();
      status.set("status", service.path("status"));
      herald
          .api()
          .patch(SERVICES + "/" + Json.text(service, "metadata", "name") + "/status", status);
    }
    leaveManyServices();
    leaveChartAndFrrK8s();
    startMetalLb();
  }

  private void leaveManyServices() {
    herald.kubectl("create namespace many");
    herald.apply(
        """
        apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: many, namespace: metallb-system}
        spec: {addresses: [192.168.16.0-192.168.47.255]}
        """);
    var names = LightServices.names(MANY);
    new LightServices(herald.api(), "many", "10.244.1.2").create(names);
    LightServices.forEach(
        names,
        name -> {
          int number = Integer.parseInt(name.substring("many-".length()));
          var service = Json.object();
          Json.child(service, "metadata", "annotations")
              .put("metallb.io/ip-allocated-from-pool", "many");
          Json.child(service, "status", "loadBalancer")
              .putArray("ingress")
              .addObject()
              .put("ip", "192.168." + (16 + number / 250) + "." + number % 250)
              .put("ipMode", "VIP");
          herald.api().patch(OTHER_SERVICES + "/" + name + "/status", service);
        });
  }

  /** MetalLB's pods run another program here, so that no image is pulled from a registry. */
  private void startMetalLb() throws IOException {
    herald.apply(left("program.yaml").replaceAll("quay\\.io/[^\"]+", "localhost/box:1"));
  }

  /** Adds the workloads as MetalLB's chart names them, and frr-k8s with its configuration. */
  private void leaveChartAndFrrK8s() throws IOException {
    herald.apply(left("chart.yaml"));
    herald.kubectl("wait crd/frrconfigurations.frrk8s.metallb.io --for=condition=Established");
    for (var name : List.of("metallb-k8s-node", "users-own")) {
      herald.apply(
          """
          apiVersion: frrk8s.metallb.io/v1beta1
          kind: FRRConfiguration
          metadata: {name: %s, namespace: metallb-system}
          """
              .formatted(name));
    }
  }

  /** Points MetalLB's BGPPeer at a real router, which must then learn the advertised address. */
  private void assertRouted() {
    var router = herald.router(1);
    herald
        .api()
        .patch(
            "/apis/metallb.io/v1beta2/namespaces/metallb-system/bgppeers/router",
            Json.read(
                "spec: {myASN: %d, peerASN: %d, peerAddress: %s}"
                    .formatted(
                        BgpRouter.NODES_ASN, BgpRouter.ASN, router.host().addresses().ipv4())));
    herald.awaitRoutes(router, "192.168.1.230/32");
    // Only the overlay's own Role allows the speakers to create these.
    TestCluster.poll(
        "a ServiceBGPStatus",
        () ->
            statuses("servicebgpstatuses")
                .filter(
                    status ->
                        status.at("/metadata/managedFields").findValuesAsText("manager").stream()
                            .noneMatch(name -> name.startsWith("kubectl")))
                .findAny());
  }

  @Test
  @Tag("gate")
  void fromMetalLb_andBack_everyServiceKeepsItsAddresses() throws IOException {
    migrateAndGoBack(steps() + HAS_NODE_RULES, false);
  }

  @Test
  @LongRunning
  void withBgp_theRouterLearnsTheAddresses() throws IOException {
    herald.cluster().load(TestCluster.FRR_IMAGE);
    migrateAndGoBack(
        steps().replace("overlays/metallb-system", "overlays/metallb-system-bgp"), true);
  }

  @Test
  @LongRunning
  void afterwards_theNodeRules_goingBack_andAnUpgrade_keepOneHeraldAndEveryAddress()
      throws Exception {
    terminal.succeed(
        """
        source bin/.images
        mkdir -p previous/image/target && cd previous
        git -C '%s' archive %s bin image manifests pom.xml | tar -x
        ln -s ../rig .
        name_archive '%s' image/target/herald-image.tar herald:%4$s-dev
        image/manifests %4$s-dev
        """
            .formatted(
                Checkout.file("."),
                LastRelease.COMMIT,
                UpgradeIT.earlierImage(),
                LastRelease.VERSION));
    var upgrade = new Manual("docs/upgrade.md");
    var onlySpeaker =
        "[ $(kubectl get daemonsets -A -o name | wc -l) = 1 ]\nkubectl -n metallb-system get daemonset speaker -o jsonpath={.spec} | grep ";
    var later =
        String.join(
            "\n",
            "bin/install --force --node-rules",
            onlySpeaker + "NET_ADMIN",
            "bin/herald check",
            upgrade.script("Before you upgrade").replace("herald-system", "metallb-system"),
            upgrade.script("Go back with bin/install").replace("../previous", "previous"),
            onlySpeaker + "herald:" + LastRelease.VERSION,
            upgrade.script("Upgrade with bin/install"),
            onlySpeaker + "-v herald:" + LastRelease.VERSION);
    var cluster = herald.cluster();
    // bin/load sends its images to this server.
    try (var orders = ControlServer.start(cluster.folder(), new ClusterOrders(cluster))) {
      migrateAndGoBack(
          steps().replace("-node-rules", "")
              + later.replaceAll("bin/load .*", "bin/load --built --cluster " + cluster.id()),
          false);
    }
  }

  /** Changes the steps as docs/releases.md describes, and runs them outside the checkout. */
  @Test
  @LongRunning
  void withARelease_needsOnlyItsFiles() throws IOException {
    terminal.succeed("bin/release 1.2.3 --built --registry localhost/team --to release");
    terminal.succeed(
        "tar -xf release/kubectl-herald.tar.gz && ln -s ../kubectl-herald/kubectl-herald programs/");
    herald.cluster().load(folder.resolve("release/herald-image.tar"));
    var steps =
        steps()
            .replace("bin/herald ", "kubectl herald ")
            .replaceAll(
                "kubectl kustomize .* -f -",
                "kubectl herald preflight -f herald-metallb-system-node-rules.yaml")
            .replace(
                PAGE.script("Start Herald"),
                new Manual("docs/releases.md").script("Replace MetalLB"));
    migrateAndGoBack("cd release\n" + steps + HAS_NODE_RULES, false);
  }

  /** Returns the page's steps as a script, for a MetalLB that has no flags to carry over. */
  private static String steps() {
    return Stream.of(
            "Preview the result",
            "Carry over MetalLB's flags",
            "Choose the manifests",
            "Stop MetalLB",
            "Stop frr-k8s",
            "Start Herald",
            "Take MetalLB's rights away")
        .map(PAGE::script)
        .collect(Collectors.joining())
        .replaceAll(".* create configmap .*", "");
  }

  private void migrateAndGoBack(String steps, boolean bgp) throws IOException {
    leaveMetalLb();
    var before = addresses();
    assertThat(before).hasSize(8 + MANY);
    var annotations = annotations();

    // The imitated MetalLB has a BGPPeer, and HelmMigrationIT covers the test of the ports.
    terminal.succeed(
        bgp ? steps : steps.replace("herald preflight", "herald preflight --skip bgp,ports"));
    assertThat(
            herald
                .kubectl(
                    "-n metallb-system get daemonsets,deployments,frrconfigurations,validatingwebhookconfigurations -o name")
                .lines())
        .filteredOn(name -> !(bgp && name.equals("daemonset.apps/herald-frr")))
        .containsExactly("daemonset.apps/speaker", "frrconfiguration.frrk8s.metallb.io/users-own");
    herald.kubectl("-n metallb-system rollout status daemonset/speaker --timeout=180s");

    long ready = System.nanoTime();
    var held = before.values().stream().flatMap(List::stream).distinct().toList();
    var answered = herald.cluster().client().hold(new RollCall(held, "", WAIT_TIMEOUT.toMillis()));
    assertThat(answered).hasSameSizeAs(held);
    Figures.print(
        held.size() + " addresses answered",
        answered.values().stream().mapToLong(at -> (at - ready) / 1_000_000).max().orElse(0)
            + " ms after the speakers were ready");
    assertThat(herald.awaitPage("192.168.1.215", 8080)).startsWith("nginx-");
    assertThat(addresses()).isEqualTo(before);
    assertStatusObjects(before.keySet());
    if (bgp) {
      assertRouted();
    } else {
      assertThat(statuses("servicebgpstatuses")).isEmpty();
    }
    // An older MetalLB used another name for this annotation.
    annotations.put("older", Map.of("metallb.io/ip-allocated-from-pool", "lan"));
    // Herald records a Service's addresses whenever it has to write to that Service anyway.
    var record = "allocator.herald.io/last-addresses";
    var written = annotations();
    assertThat(written.get("older")).containsEntry(record, "default/older=192.168.1.214");
    written.replaceAll(
        (service, values) -> {
          Map<String, String> others = new HashMap<>(values);
          others.remove(record);
          return others;
        });
    assertThat(written).as("nothing else is written").isEqualTo(annotations);

    new Manual("docs/upgrade.md")
        .commands("Remove after a migration").stream()
            .map(Manual.Command::text)
            .filter(text -> text.startsWith("NAMESPACE="))
            .forEach(text -> terminal.run(text).orThrow(text));
    TestCluster.poll(
        "nothing of Herald's to be left",
        () ->
            Optional.of(
                    herald.kubectl(
                        "get all,roles,rolebindings,clusterroles,clusterrolebindings -A -o name"
                            + " -l app.kubernetes.io/name=herald"))
                .filter(String::isBlank));
    startMetalLb();
    assertThat(addresses()).isEqualTo(before);
  }

  /** Removes MetalLB, because its webhooks would reject the pools of the next test. */
  @AfterEach
  void removeMetalLb() throws IOException {
    herald.kubectl("delete --ignore-not-found -k manifests/keep-pools");
    var cluster = herald.cluster();
    for (var file : List.of("program.yaml", "chart.yaml", "definitions.yaml")) {
      var objects = left(file);
      // The API server enforces the deleted policy for another second.
      TestCluster.poll(
          "MetalLB to be deleted",
          () ->
              Optional.of(
                      cluster.kubectlWithInput(objects, "delete", "--ignore-not-found", "-f", "-"))
                  .filter(ProgramResult::succeeded));
    }
    herald.kubectl("delete namespace metallb-system many --ignore-not-found --timeout=600s");
  }

  /** Asserts that each Service has a status object, and that none remains for deleted Services. */
  private void assertStatusObjects(Set<String> services) {
    // The busier the API server is, the more slowly the objects are written.
    Lab.poll(
        "ServiceL2Statuses of every Service, and of no other",
        WAIT_TIMEOUT,
        () ->
            Optional.of(
                    statuses("servicel2statuses")
                        .map(
                            status ->
                                Json.text(status, "status", "serviceNamespace")
                                    + "/"
                                    + Json.text(status, "status", "serviceName"))
                        // There is one object for each node, and a Service's two addresses may be
                        // on two nodes.
                        .distinct()
                        .sorted()
                        .toList())
                .filter(List.copyOf(services)::equals));
    assertThat(statuses("configurationstates").map(state -> Json.text(state, "status", "result")))
        .isNotEmpty()
        .containsOnly("Valid");
  }

  private Stream<ObjectNode> statuses(String kind) {
    return herald.api().list("/apis/metallb.io/v1beta1/" + kind).stream();
  }

  /**
   * Returns the annotations of the Services that cover the different kinds, without kubectl's last
   * applied configuration.
   */
  private Map<String, Map<String, String>> annotations() {
    var all = new TreeMap<String, Map<String, String>>();
    for (var service : herald.api().list(SERVICES)) {
      var annotations = new TreeMap<String, String>();
      Json.fields(Json.at(service, "metadata", "annotations"))
          .forEach(entry -> annotations.put(entry.getKey(), entry.getValue().asText()));
      annotations.remove("kubectl.kubernetes.io/last-applied-configuration");
      if (Json.text(service, "metadata", "name").equals("upgraded")) {
        // Herald removes this annotation when it adds the conditions, which may already have
        // happened on a slow machine.
        annotations.remove("metallb.universe.tf/ip-allocated-from-pool");
      }
      all.put(Json.text(service, "metadata", "name"), annotations);
    }
    return all;
  }

  private Map<String, List<String>> addresses() {
    var all = new TreeMap<String, List<String>>();
    for (var service : herald.api().list("/api/v1/services")) {
      if (Json.text(service, "spec", "type").equals("LoadBalancer")) {
        all.put(
            Json.text(service, "metadata", "namespace")
                + "/"
                + Json.text(service, "metadata", "name"),
            TestCluster.addresses(service));
      }
    }
    return all;
  }
}
