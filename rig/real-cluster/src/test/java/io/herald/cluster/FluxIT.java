package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.spread.OpenConnections;
import io.herald.cluster.spread.Target;
import io.herald.cluster.spread.Workload;
import io.herald.lab.Checkout;
import io.herald.lab.Opened;
import io.herald.model.testing.FreePorts;
import io.herald.model.testing.LongRunning;
import io.herald.model.testing.Prerequisites;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/examples/flux.md with Flux's controllers, a Git repository and a registry. Only the
 * registry's name differs from the page. Each test continues where the previous one ended.
 */
@Tag("cluster")
@LongRunning
@TestMethodOrder(OrderAnnotation.class)
class FluxIT {
  static final String PAGE = "flux.md";

  private static final String RELEASE = "clusters/production/herald.yaml";
  private static final String POOL = "herald/pools/pool.yaml";
  private static final String BINDING = "clusterrolebinding/herald-dead-endpoints";
  private static final Path LOGS = Checkout.file("rig/real-cluster/target/logs/FluxIT");

  /** The objects that "flux bootstrap" creates. The short interval stands in for a webhook. */
  private static final String BOOTSTRAP =
      """
      {apiVersion: v1, kind: Namespace, metadata: {name: flux-system}}
      ---
      apiVersion: source.toolkit.fluxcd.io/v1
      kind: GitRepository
      metadata: {name: flux-system, namespace: flux-system}
      spec: {interval: 3s, url: "%s", ref: {branch: main}}
      ---
      apiVersion: kustomize.toolkit.fluxcd.io/v1
      kind: Kustomization
      metadata: {name: flux-system, namespace: flux-system}
      spec:
        interval: 10m
        sourceRef: {kind: GitRepository, name: flux-system}
        path: ./clusters/production
        prune: true
      """;

  private static final Opened OPENED = new Opened();

  @TempDir private static Path folder;
  private static TestCluster herald;
  private static Terminal terminal;
  private static LoopbackRegistry registry;
  private static GitServer repository;

  @BeforeAll
  static void start() throws IOException {
    SharedCluster.requirePrerequisites();
    var flux = Programs.installedBy("rig/real-cluster/flux/build");
    Prerequisites.require(flux.isPresent(), "run rig/real-cluster/flux/build first");
    Prerequisites.require(Files.exists(LoopbackRegistry.PROGRAM), "install docker-registry first");
    herald = OPENED.add(TestCluster.startWithoutImage(2));
    terminal = new Terminal(herald.cluster(), folder).withHelm();
    registry = OPENED.add(new LoopbackRegistry(folder));
    registry.serve(herald.cluster());
    repository = OPENED.add(new GitServer(folder.resolve("repository")));
    startFlux(flux.orElseThrow());
  }

  @AfterAll
  static void stop() throws IOException {
    try (OPENED) {
      if (herald != null) {
        herald.cluster().keepLogs(LOGS.resolve("cluster"));
      }
    }
  }

  @Test
  @Order(1)
  void install_makesAServiceAnswer() throws IOException {
    publish("1.2.3", ".", TestCluster.IMAGE);
    for (var block : CodeBlock.of(WalkThrough.PAGES.resolve(PAGE))) {
      repository.write(block.fileName().orElseThrow(), adapt(block));
    }
    repository.write(POOL, pool());
    repository.commit();
    herald.apply(BOOTSTRAP.formatted(repository.url()));

    awaitImage("1.2.3");
    herald.awaitSpeakers();
    herald.web("web", 2);

    assertThat(herald.awaitPage(herald.awaitAddress("web"))).startsWith("web-");
    assertThat(speakers("{..env[*].name}")).contains("HERALD_NODE_RULES_ENABLED");
    assertThat(mayMarkPods()).isTrue();
  }

  @Test
  @Order(2)
  void wrongImage_isRevertedWithoutWaitingForATimeout() throws IOException {
    commit(RELEASE, release() + "      image: {tag: wrong}\n");
    await(
        "a failed pull",
        () -> herald.kubectl("-n herald-system get pods").matches("(?s).*(ErrImage|BackOff).*"));

    repository.git("revert --no-edit HEAD");

    awaitImage("1.2.3");
    herald.awaitSpeakers();
    assertThat(herald.awaitPage(herald.awaitAddress("web"))).startsWith("web-");
  }

  @Test
  @Order(3)
  void deletedBinding_isRestored() {
    herald.kubectl("delete " + BINDING);

    // This request stands in for the HelmRelease's interval.
    herald.kubectl(
        "-n flux-system annotate helmrelease/herald reconcile.fluxcd.io/requestedAt=now");

    await(BINDING, () -> !herald.kubectl("get --ignore-not-found " + BINDING).isBlank());
    await("the permission", FluxIT::mayMarkPods);
  }

  @Test
  @Order(4)
  void whileANodeIsOff_poolGrows_andTheUpdateFinishesAfterwards() throws IOException {
    herald.awaitStandbys(herald.awaitAddress("web"));
    var node = herald.cluster().nodes().get(1);
    var generation = speakers("{.metadata.generation}");
    herald.cluster().powerOff(node);
    try {
      herald.kubectl("wait node/" + node + " --for=condition=Ready=Unknown --timeout=120s");
      commit(RELEASE, release() + "      logLevel: warn\n");
      await("the update to begin", () -> !speakers("{.metadata.generation}").equals(generation));

      commit(POOL, pool().replace("192.168.1.220", "192.168.1.230"));
      herald.service("later", "web", "loadBalancerIP: 192.168.1.230");

      assertThat(herald.awaitPage(herald.awaitAddress("later"))).startsWith("web-");
      assertThat(speakers("{.status.updatedNumberScheduled}")).isNotEqualTo("2");
    } finally {
      herald.cluster().powerOn(node);
    }

    herald.kubectl("wait node/" + node + " --for=condition=Ready --timeout=120s");
    await("the node's speaker", () -> speakers("{.status.desiredNumberScheduled}").equals("2"));
    herald.awaitSpeakers();
    herald.kubectl("-n flux-system wait helmrelease/herald --for=condition=Ready");
  }

  @Test
  @Order(5)
  void removal_revokesThePermission_andKeepsThePools() {
    repository.git("rm " + RELEASE);
    repository.commit();

    herald.kubectl("-n flux-system wait helmrelease/herald --for=delete --timeout=120s");
    await(
        "the speakers to end", () -> herald.kubectl("-n herald-system get pods -o name").isBlank());

    assertThat(mayMarkPods()).isFalse();
    assertThat(herald.kubectl("get clusterroles,clusterrolebindings")).doesNotContain("herald");
    assertThat(herald.kubectl("-n herald-system get daemonsets,ipaddresspools -o name").lines())
        .containsExactly("ipaddresspool.metallb.io/default");
  }

  @Test
  @Order(6)
  void earlierRelease_isUpgradedAndRestored_withItsConnectionsAndThePermission() throws Exception {
    // The workload brings its own pool, which must not overlap the page's.
    herald.kubectl("delete --ignore-not-found service web later");
    commit(POOL, pool().replace("192.168.1.210", "192.168.1.215"));
    var image = UpgradeIT.earlierImage();
    terminal.succeed(
        "mkdir earlier && git -C '%s' archive %s | tar -x -C earlier"
            .formatted(Checkout.file(".").toAbsolutePath(), LastRelease.COMMIT));
    publish(LastRelease.VERSION, "earlier", image);
    var earlier = release().replace("tag: 1.2.3", "tag: " + LastRelease.VERSION);
    use(earlier, LastRelease.VERSION);
    var targets = Target.ON_LAN.stream().filter(target -> !target.spread()).toList();
    var workload = new Workload(herald.cluster(), herald.api());
    workload.create(targets);
    workload.awaitHealthy(targets);
    workload.awaitStandbys(targets);

    try (var connections = OpenConnections.open(herald.cluster().clientHost(), targets, 5)) {
      use(release(), "1.2.3");
      use(earlier, LastRelease.VERSION);

      assertThat(connections.end()).isNotEmpty().noneMatch(OpenConnections.Outcome::broken);
    }

    use(release(), "1.2.3");
    workload.awaitStandbys(targets);
    herald.cluster().powerOff(herald.cluster().nodes().get(1));
    await(
        "a dead pod to be marked",
        () -> herald.kubectl("get pods -A -o jsonpath={..reason}").contains("HeraldNodeIsSilent"));
  }

  private static void startFlux(Path programs) throws IOException {
    herald.kubectl("create -f " + programs.resolve("crds.yaml"));
    herald.kubectl("wait --for=condition=Established crd --all --timeout=120s");
    Files.createDirectories(LOGS);
    var storage = "127.0.0.1:" + FreePorts.next();
    for (var name : List.of("source-controller", "kustomize-controller", "helm-controller")) {
      var command = new ArrayList<>(List.of(programs.resolve(name).toString()));
      command.addAll(List.of("--metrics-addr=0", "--health-addr=0"));
      if (name.equals("source-controller")) {
        command.addAll(List.of("--storage-addr=" + storage, "--storage-adv-addr=" + storage));
        command.add("--storage-path=" + Files.createDirectory(folder.resolve("artifacts")));
      }
      var process =
          TestProcess.of(command)
              .with("KUBECONFIG", herald.cluster().controlPlane().kubeconfig().toString())
              .start(LOGS.resolve(name + ".log"));
      OPENED.<AutoCloseable>add(process::destroyForcibly);
    }
  }

  /** Pushes an image, and the chart of a checkout, under the names that a release has. */
  private static void publish(String version, String checkout, Path image) {
    terminal.succeed(
        """
        set -e
        skopeo copy --dest-tls-verify=false 'docker-archive:%4$s' docker://%1$s/herald:%2$s
        chart=$(%3$s/bin/chart --version %2$s --registry %1$s --to "$PWD")
        helm push --plain-http "$chart" oci://%1$s/charts
        """
            .formatted(registry.host() + "/team", version, checkout, image.toAbsolutePath()));
  }

  /** Commits a release, and waits until its speakers run and may mark pods. */
  private static void use(String release, String version) throws IOException {
    commit(RELEASE, release);
    awaitImage(version);
    herald.awaitSpeakers();
    herald.kubectl("-n flux-system wait helmrelease/herald --for=condition=Ready");
    assertThat(mayMarkPods()).as("the permission of %s", version).isTrue();
  }

  private static void commit(String file, String content) throws IOException {
    repository.write(file, content);
    repository.commit();
  }

  /** Returns the page's release, whose last lines are the values under {@code speaker}. */
  private static String release() {
    return block(PAGE, RELEASE);
  }

  private static String pool() {
    return block("helm-values.md", "pool.yaml");
  }

  private static String block(String page, String file) {
    return CodeBlock.of(WalkThrough.PAGES.resolve(page)).stream()
        .filter(block -> block.fileName().equals(Optional.of(file)))
        .map(FluxIT::adapt)
        .findFirst()
        .orElseThrow();
  }

  /** Returns a block's text, with the registry and the version that this test publishes to. */
  private static String adapt(CodeBlock block) {
    return block
        .text()
        .replace("registry.example", registry.host())
        .replaceAll("tag: \\S+", "tag: 1.2.3");
  }

  private static void awaitImage(String tag) {
    var image = registry.host() + "/team/herald:" + tag;
    await(image, () -> speakers("{.spec.template.spec.containers[0].image}").equals(image));
  }

  private static String speakers(String path) {
    return herald.kubectl("-n herald-system get ds/speaker --ignore-not-found -o jsonpath=" + path);
  }

  private static boolean mayMarkPods() {
    var question =
        "auth can-i patch pods --subresource=status -A"
            + " --as=system:serviceaccount:herald-system:speaker";
    return herald.cluster().kubectl(question.split(" ")).succeeded();
  }

  private static void await(String what, BooleanSupplier condition) {
    TestCluster.poll(what, () -> Optional.of(what).filter(any -> condition.getAsBoolean()));
  }
}
