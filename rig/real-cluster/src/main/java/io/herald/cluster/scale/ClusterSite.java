package io.herald.cluster.scale;

import io.herald.cluster.ClusterOptions;
import io.herald.cluster.ImageArchive;
import io.herald.cluster.RealCluster;
import io.herald.lab.KeptLogs;
import io.herald.lab.Lab;
import io.herald.lab.fault.Rig;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The real cluster. Herald runs from its image, with the manifests of the checkout. */
record ClusterSite(RealCluster cluster) implements Site {
  private static final String COLLECTOR_LOG = "/tmp/collector.log";

  static ClusterSite start(Version version) {
    return new ClusterSite(
        RealCluster.start(ClusterOptions.usual().withImages(List.of(version.image()))));
  }

  @Override
  public void install(Version version) {
    cluster.installHerald("overlays/node-rules");
    kubectl("patch daemonset/speaker -p {\"spec\":{\"updateStrategy\":{\"type\":\"OnDelete\"}}}");
    kubectl("set env daemonset/speaker JAVA_TOOL_OPTIONS=-Xlog:gc:file=" + COLLECTOR_LOG);
    kubectl("wait --for=condition=Established crd --all");
    kubectl("set image daemonset/speaker speaker=" + ImageArchive.name(cluster, version.image()));
    restart();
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
  public Path kubeconfig() {
    return cluster.controlPlane().kubeconfig();
  }

  @Override
  public Path clientKubeconfig() {
    return cluster.controlPlane().kubeconfigOn(cluster.clientHost());
  }

  @Override
  public void apply(String yaml) {
    cluster.kubectlWithInput(yaml, "apply", "-f", "-").orThrow("kubectl apply");
  }

  @Override
  public void restart() {
    var old = cluster.nodes().stream().flatMap(n -> cluster.speakerProcess(n).stream()).toList();
    kubectl("delete pods -l app.kubernetes.io/component=speaker --grace-period=1 --wait=false");
    Lab.poll(
        "the old speakers to end",
        Speakers.TIMEOUT,
        () -> Optional.of(old).filter(all -> all.stream().noneMatch(ProcessHandle::isAlive)));
  }

  @Override
  public Path collectorLog(Node node) {
    return Path.of("/proc/" + speakerPid(node) + "/root" + COLLECTOR_LOG);
  }

  private void kubectl(String command) {
    cluster.kubectl(("-n herald-system " + command).split(" ")).orThrow("kubectl " + command);
  }

  @Override
  public void keepLogs(Path folder) throws IOException {
    for (var node : cluster.nodes()) {
      KeptLogs.copyFolder(cluster.machine(node).disk().resolve("log"), folder.resolve(node.name()));
    }
  }

  @Override
  public void close() {
    cluster.close();
  }
}
