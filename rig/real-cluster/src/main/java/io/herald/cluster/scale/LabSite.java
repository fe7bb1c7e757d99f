package io.herald.cluster.scale;

import io.herald.lab.Checkout;
import io.herald.lab.KeptLogs;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.bench.ClassArchive;
import io.herald.lab.bgp.RoutedLab;
import io.herald.lab.fault.Rig;
import io.herald.lab.image.UnpackedImage;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The lab. It runs the checkout with {@code bin/herald}, and other versions from their images. */
record LabSite(Lab lab, boolean bgp) implements Site {
  /** Advertises the benchmark's pool, and keeps the routed lab's own pool out of use. */
  private static final String BGP =
      """
      apiVersion: metallb.io/v1beta1
      kind: IPAddressPool
      metadata: {name: routed, namespace: herald-system}
      spec: {addresses: [10.99.0.0/24], autoAssign: false}
      ---
      apiVersion: metallb.io/v1beta1
      kind: BGPAdvertisement
      metadata: {name: lan, namespace: herald-system}
      spec: {ipAddressPools: [lan]}
      """;

  static LabSite start(boolean bgp) {
    ClassArchive.make();
    var options =
        LabOptions.defaults()
            .withNodes(NODES)
            .withSubnets("192.168.0.0/16", "fd00:192:168:1::/64")
            .withSpeakerEnvironment(Map.of("HERALD_NODE_RULES_ENABLED", "true"));
    return new LabSite(bgp ? RoutedLab.start(options).lab() : Lab.start(options), bgp);
  }

  @Override
  public Rig rig() {
    return lab;
  }

  @Override
  public Client client() {
    return lab.client();
  }

  @Override
  public Path kubeconfig() {
    return lab.controlPlane().kubeconfig();
  }

  @Override
  public Path clientKubeconfig() {
    return lab.controlPlane().kubeconfigOn(lab.clientHost());
  }

  @Override
  public void apply(String yaml) {
    lab.api().applyYaml(yaml);
  }

  @Override
  public void install(Version version) throws IOException, InterruptedException {
    var program = program(version);
    for (var node : lab.nodes()) {
      var command = new ArrayList<>(List.of("env", "-C", program.get(0)));
      command.add("JAVA_TOOL_OPTIONS=-Xlog:gc:file=" + collectorLog(node));
      command.addAll(program.subList(1, program.size()));
      lab.speaker(node).replaceCommand(command);
    }
    restart();
    if (bgp) {
      apply(BGP);
    }
  }

  @Override
  public void restart() {
    lab.nodes().forEach(node -> lab.speaker(node).kill());
    lab.nodes().forEach(node -> lab.speaker(node).start());
  }

  /** Returns the working directory, followed by the speaker's environment and command. */
  private static List<String> program(Version version) throws IOException, InterruptedException {
    if (version.name().equals(Version.CHECKOUT)) {
      return List.of(".", Checkout.file("bin/herald").toString(), "speaker");
    }
    var folder = Files.createDirectories(Checkout.file("target/images/" + version.name()));
    var image = UnpackedImage.of(version.image(), folder);
    var command = image.command();
    var program = new ArrayList<>(List.of(image.root() + image.workingDirectory()));
    program.addAll(image.environment());
    program.add(image.root() + command.get(0));
    program.addAll(command.subList(1, command.size()));
    return program;
  }

  @Override
  public Path collectorLog(Node node) {
    return lab.speaker(node).log().resolveSibling("collector.log");
  }

  @Override
  public void keepLogs(Path folder) throws IOException {
    KeptLogs.copy(lab.folder(), folder);
  }

  @Override
  public void close() {
    lab.close();
  }
}
