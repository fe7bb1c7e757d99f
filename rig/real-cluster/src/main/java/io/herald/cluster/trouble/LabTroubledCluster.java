package io.herald.cluster.trouble;

import io.herald.cluster.WriteFaults;
import io.herald.lab.KeptLogs;
import io.herald.lab.Kubectl;
import io.herald.lab.Lab;
import io.herald.lab.LabOptions;
import io.herald.lab.bench.ClassArchive;
import io.herald.lab.fault.Rig;
import io.herald.lab.network.Host;
import io.herald.lab.network.LabException;
import io.herald.lab.network.ProgramResult;
import io.herald.lab.node.Node;
import io.herald.lab.probe.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;

/**
 * The lab as the cluster under test. Speakers and frames are real, and the lab simulates
 * Kubernetes.
 */
record LabTroubledCluster(Lab lab, WrongClocks clocks) implements TroubledCluster {
  /** Kubernetes takes 50 s. */
  private static final Duration NODE_GRACE = Duration.ofSeconds(10);

  static LabTroubledCluster start(int nodes, boolean clusterNetwork) throws IOException {
    ClassArchive.make();
    var clocks = WrongClocks.in(Files.createTempDirectory("herald-clocks"));
    var environment = new HashMap<>(clocks.environment());
    environment.put("HERALD_SPREAD_ENABLED", "true");
    environment.put("HERALD_VIRTUAL_MACS_POOLS", "lan");
    var options =
        LabOptions.defaults()
            .withNodes(nodes)
            .withClusterNetwork(clusterNetwork)
            .withNodeGrace(NODE_GRACE)
            .withSpeakerEnvironment(environment);
    try {
      return new LabTroubledCluster(Lab.start(options), clocks);
    } catch (RuntimeException e) {
      clocks.close();
      throw e;
    }
  }

  @Override
  public boolean spreads() {
    return true;
  }

  @Override
  public boolean hasOnePod() {
    return false;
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
  public Host clientHost() {
    return lab.clientHost();
  }

  @Override
  public Path kubeconfig() {
    return lab.controlPlane().kubeconfig();
  }

  @Override
  public ProgramResult kubectl(String input, String... arguments) {
    return new Kubectl("kubectl", kubeconfig()).run(input, arguments);
  }

  @Override
  public void powerOff(Node node) {
    lab.powerOff(node);
  }

  @Override
  public void powerOn(Node node) {
    lab.powerOn(node);
  }

  @Override
  public void killSpeaker(Node node) {
    lab.speaker(node).kill();
    lab.speaker(node).start();
  }

  @Override
  public void pauseSpeaker(Node node) {
    lab.speaker(node).pause();
  }

  @Override
  public void setClock(Node node, Duration ahead) {
    clocks.set(node.name(), ahead);
  }

  @Override
  public void stopApi() {
    lab.controlPlane().stop();
  }

  @Override
  public void startApi() {
    lab.controlPlane().start();
  }

  @Override
  public WriteFaults writes() {
    throw new LabException("the lab's API server has no admission webhooks");
  }

  @Override
  public String image() {
    throw new LabException("the lab's speakers run without an image");
  }

  @Override
  public Duration catchingUp() {
    return Duration.ZERO;
  }

  @Override
  public void awaitRollout(Duration limit) {
    // The lab has no rollouts.
  }

  @Override
  public ProgramResult shell(Node node, String command) {
    throw new LabException("the lab's nodes have no disk of their own");
  }

  @Override
  public void keepLogs(Path folder) throws IOException {
    KeptLogs.copy(lab.folder(), folder);
  }

  @Override
  public void close() {
    try {
      lab.close();
    } finally {
      clocks.close();
    }
  }
}
