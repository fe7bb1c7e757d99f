package io.herald.cluster.trouble;

import io.herald.cluster.ClusterOptions;
import io.herald.cluster.ImageArchive;
import io.herald.cluster.RealCluster;
import io.herald.cluster.WriteFaults;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.fault.Rig;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import io.herald.lab.network.Patience;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A real Kubernetes cluster, with Herald installed as the README describes. */
record RealTroubledCluster(
    RealCluster cluster, String image, Map<String, WrongClocks> clocks, boolean spreads)
    implements TroubledCluster {

  /** The path is the same on each node and inside its speaker. */
  private static final String CLOCK = "/var/herald-clock";

  /** Uses the speakers of the default installation, whose clocks cannot be set. */
  RealTroubledCluster(RealCluster cluster, String image) {
    this(cluster, image, Map.of(), false);
  }

  /**
   * Starts a cluster.
   *
   * @param images the image under test, optionally followed by the image of an earlier release
   */
  static RealTroubledCluster start(int nodes, boolean clusterNetwork, List<Path> images) {
    var usual = ClusterOptions.usual();
    var cluster =
        RealCluster.start(
            new ClusterOptions(nodes, usual.proxy(), images, usual.kubernetes())
                .withClusterNetwork(clusterNetwork));
    try {
      var image = install(cluster, "overlays/spread", images.get(0));
      cluster.allowVirtualMacs();
      return new RealTroubledCluster(cluster, image, giveClocks(cluster), true);
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /**
   * Installs a folder of {@code manifests} with an archive's image, and returns the image's name.
   */
  static String install(RealCluster cluster, String folder, Path archive) {
    cluster.installHerald(folder);
    var image = ImageArchive.name(cluster, archive);
    cluster
        .kubectl("-n", "herald-system", "set", "image", "daemonset/speaker", "speaker=" + image)
        .orThrow("using the image " + image);
    return image;
  }

  private static Map<String, WrongClocks> giveClocks(RealCluster cluster) {
    var clocks = new HashMap<String, WrongClocks>();
    for (var node : cluster.nodes()) {
      var folder = cluster.machine(node).disk().resolve(Path.of(CLOCK).getFileName());
      clocks.put(node.name(), WrongClocks.in(folder));
    }
    var variables = Json.MAPPER.createArrayNode();
    WrongClocks.environment(CLOCK)
        .forEach((name, value) -> variables.addObject().put("name", name).put("value", value));
    var patch =
        """
        {"spec": {"template": {"spec": {
          "volumes": [{"name": "clock", "hostPath": {"path": "%1$s"}}],
          "containers": [{
            "name": "speaker",
            "env": %2$s,
            "volumeMounts": [{"name": "clock", "mountPath": "%1$s"}]
          }]}}}}
        """
            .formatted(CLOCK, variables);
    cluster
        .kubectl("-n", "herald-system", "patch", "daemonset", "speaker", "-p", patch)
        .orThrow("giving the speakers clocks of their own");
    return clocks;
  }

  @Override
  public boolean hasOnePod() {
    return spreads;
  }

  @Override
  public Rig rig() {
    return cluster;
  }

  @Override
  public Client client() {
    return cluster.client();
  }

  @Override
  public Host clientHost() {
    return cluster.clientHost();
  }

  @Override
  public Path kubeconfig() {
    return cluster.controlPlane().kubeconfig();
  }

  @Override
  public ProgramResult kubectl(String input, String... arguments) {
    return cluster.kubectlWithInput(input, arguments);
  }

  @Override
  public void powerOff(Node node) {
    node.powerOff();
  }

  @Override
  public void powerOn(Node node) {
    node.powerOn();
  }

  @Override
  public void killSpeaker(Node node) {
    cluster.machine(node).killSpeaker();
  }

  @Override
  public void pauseSpeaker(Node node) {
    cluster.machine(node).pauseSpeaker();
  }

  @Override
  public void setClock(Node node, Duration ahead) {
    var clock = clocks.get(node.name());
    if (clock == null) {
      throw new LabException("the speakers have no clocks of their own");
    }
    clock.set(node.name(), ahead);
  }

  @Override
  public void stopApi() {
    cluster.controlPlane().stop();
  }

  @Override
  public void startApi() {
    cluster.controlPlane().start();
  }

  @Override
  public WriteFaults writes() {
    return cluster.writes();
  }

  /**
   * client-go waits up to a minute before it watches again, and as long again before it relists if
   * that watch has expired. The rest is a margin for a busy machine.
   */
  @Override
  public Duration catchingUp() {
    return Duration.ofSeconds(150);
  }

  @Override
  public void awaitRollout(Duration limit) {
    var timeout = "--timeout=" + limit.toSeconds() + "s";
    cluster
        .kubectl("-n", "herald-system", "rollout", "status", "daemonset/speaker", timeout)
        .orThrow("waiting for the speakers");
  }

  @Override
  public ProgramResult shell(Node node, String command) {
    try {
      var process =
          new ProcessBuilder(cluster.machine(node).inside(List.of("sh", "-c", command)))
              .redirectErrorStream(true)
              .start();
      var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new ProgramResult(Patience.waitFor(process, command), output);
    } catch (IOException e) {
      return new ProgramResult(1, e.toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new ProgramResult(1, "interrupted");
    }
  }

  @Override
  public void keepLogs(Path folder) throws IOException {
    cluster.keepLogs(folder);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
