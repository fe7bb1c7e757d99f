package io.herald.lab;

import io.herald.lab.network.Lan.Multicast;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The configuration of a lab.
 *
 * @param nodes the number of nodes, 1 to 189
 * @param subnet4 the LAN's IPv4 network, at most a /24
 * @param subnet6 the LAN's IPv6 network, at most a /112
 * @param multicast how the switch treats multicast
 * @param controlPlaneOnMaster whether the API server runs on the first node and fails with it;
 *     otherwise it has its own host
 * @param nodeGrace how long the cluster takes to detect a node's power-off
 * @param speakers whether a speaker is started on each node
 * @param speakerEnvironment variables added to every speaker's environment, such as {@code
 *     HERALD_LIVENESS_HELLO_DEADLINE}
 * @param client whether the client's stopwatch is started
 * @param manifests files or folders with Kubernetes objects, applied before the speakers start
 * @param frr whether each node has an FRR, which its speaker controls
 * @param clusterNetwork whether node IPs, pod routes, the API server and the speakers are on a
 *     second interface and switch
 */
public record LabOptions(
    int nodes,
    String subnet4,
    String subnet6,
    Multicast multicast,
    boolean controlPlaneOnMaster,
    Duration nodeGrace,
    boolean speakers,
    Map<String, String> speakerEnvironment,
    boolean client,
    List<Path> manifests,
    boolean frr,
    boolean clusterNetwork) {

  public LabOptions {
    speakerEnvironment = Map.copyOf(speakerEnvironment);
    manifests = List.copyOf(manifests);
  }

  /** The two nodes of the introductory sample, with speakers and a client. */
  public static LabOptions defaults() {
    return new LabOptions(
        2,
        "192.168.1.0/24",
        "fd00:192:168:1::/64",
        Multicast.STRICT,
        false,
        Duration.ofSeconds(50),
        true,
        Map.of(),
        true,
        List.of(),
        false,
        false);
  }

  public LabOptions withNodes(int number) {
    return new LabOptions(
        number,
        subnet4,
        subnet6,
        multicast,
        controlPlaneOnMaster,
        nodeGrace,
        speakers,
        speakerEnvironment,
        client,
        manifests,
        frr,
        clusterNetwork);
  }

  public LabOptions withSubnets(String ipv4, String ipv6) {
    return new LabOptions(
        nodes,
        ipv4,
        ipv6,
        multicast,
        controlPlaneOnMaster,
        nodeGrace,
        speakers,
        speakerEnvironment,
        client,
        manifests,
        frr,
        clusterNetwork);
  }

  public LabOptions withMulticast(Multicast how) {
    return new LabOptions(
        nodes,
        subnet4,
        subnet6,
        how,
        controlPlaneOnMaster,
        nodeGrace,
        speakers,
        speakerEnvironment,
        client,
        manifests,
        frr,
        clusterNetwork);
  }

  /** Returns a copy with the API server on the first node, or on its own host. */
  public LabOptions withControlPlaneOnMaster(boolean onMaster) {
    return new LabOptions(
        nodes,
        subnet4,
        subnet6,
        multicast,
        onMaster,
        nodeGrace,
        speakers,
        speakerEnvironment,
        client,
        manifests,
        frr,
        clusterNetwork);
  }

  public LabOptions withNodeGrace(Duration grace) {
    return new LabOptions(
        nodes,
        subnet4,
        subnet6,
        multicast,
        controlPlaneOnMaster,
        grace,
        speakers,
        speakerEnvironment,
        client,
        manifests,
        frr,
        clusterNetwork);
  }

  /** Returns a copy without speakers, for tests that need only the network and the API server. */
  public LabOptions withoutSpeakers() {
    return new LabOptions(
        nodes,
        subnet4,
        subnet6,
        multicast,
        controlPlaneOnMaster,
        nodeGrace,
        false,
        speakerEnvironment,
        client,
        manifests,
        frr,
        clusterNetwork);
  }

  public LabOptions withSpeakerEnvironment(Map<String, String> environment) {
    return new LabOptions(
        nodes,
        subnet4,
        subnet6,
        multicast,
        controlPlaneOnMaster,
        nodeGrace,
        speakers,
        environment,
        client,
        manifests,
        frr,
        clusterNetwork);
  }

  /** Returns a copy without the client's stopwatch. */
  public LabOptions withoutClient() {
    return new LabOptions(
        nodes,
        subnet4,
        subnet6,
        multicast,
        controlPlaneOnMaster,
        nodeGrace,
        speakers,
        speakerEnvironment,
        false,
        manifests,
        frr,
        clusterNetwork);
  }

  /** Returns a copy with initial objects. */
  public LabOptions withManifests(List<Path> files) {
    return new LabOptions(
        nodes,
        subnet4,
        subnet6,
        multicast,
        controlPlaneOnMaster,
        nodeGrace,
        speakers,
        speakerEnvironment,
        client,
        files,
        frr,
        clusterNetwork);
  }

  /** Returns a copy with an FRR on each node. */
  public LabOptions withFrr() {
    return new LabOptions(
        nodes,
        subnet4,
        subnet6,
        multicast,
        controlPlaneOnMaster,
        nodeGrace,
        speakers,
        speakerEnvironment,
        client,
        manifests,
        true,
        clusterNetwork);
  }

  /** Returns a copy with a separate cluster network, or with everything on the LAN. */
  public LabOptions withClusterNetwork(boolean separate) {
    return new LabOptions(
        nodes,
        subnet4,
        subnet6,
        multicast,
        controlPlaneOnMaster,
        nodeGrace,
        speakers,
        speakerEnvironment,
        client,
        manifests,
        frr,
        separate);
  }
}
