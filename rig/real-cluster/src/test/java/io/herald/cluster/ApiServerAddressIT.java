package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.network.ProgramResult;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The recipe "An address for the API servers", with the control plane on the nodes. */
@Tag("cluster")
class ApiServerAddressIT {

  private static final String ADDRESS = "192.168.1.220";

  /**
   * The rig runs its API servers outside pods. These pods stand for kubeadm's, with the same label
   * and address.
   */
  private static final String PODS =
      """
      apiVersion: apps/v1
      kind: DaemonSet
      metadata: {name: kube-apiserver, namespace: kube-system}
      spec:
        selector: {matchLabels: {component: kube-apiserver}}
        template:
          metadata: {labels: {component: kube-apiserver}}
          spec:
            hostNetwork: true
            containers:
            - name: stand-in
              image: localhost/box:1
              args: [-c, sleep 10000]
              readinessProbe: {httpGet: {scheme: HTTPS, port: 6443, path: /readyz}, periodSeconds: 1, timeoutSeconds: 15}
      """;

  @Test
  void address_servesClientsOutside_survivesItsNode_andDoctorWarnsIfKubeProxyUsesIt(
      @TempDir Path folder) {
    SharedCluster.requirePrerequisites();
    try (var herald = TestCluster.start(ClusterOptions.usual().withControlPlaneOnNodes())) {
      var cluster = herald.cluster();
      herald.applyManifests(TestCluster.BASE);
      herald.kubectl("wait --for=condition=Established crd --all");
      herald.pool(ADDRESS + "/32");
      herald.apply(PODS);
      herald.kubectl("apply -f manifests/samples/api-server/service.yaml");
      herald.awaitSpeakers();
      herald.kubectl("-n kube-system rollout status daemonset/kube-apiserver --timeout=180s");
      awaitAnswer(cluster);

      herald.kubectl(
          "-n kube-system create configmap kube-proxy --from-literal=kubeconfig.conf=server:https://"
              + ADDRESS
              + ":6443");
      assertThat(new Terminal(cluster, folder).run("bin/herald doctor").output())
          .contains("it reaches the API server at " + ADDRESS);

      herald.awaitStandbys(ADDRESS);
      var node = herald.awaitAnnouncer(ADDRESS);
      node.powerOff();
      awaitAnswer(cluster);
      assertThat(herald.awaitAnnouncer(ADDRESS)).isNotEqualTo(node);
    }
  }

  private static void awaitAnswer(RealCluster cluster) {
    TestCluster.poll(
        "the nodes from " + ADDRESS,
        () ->
            Optional.of(
                    cluster
                        .clientHost()
                        .namespace()
                        .run(
                            Programs.folder().resolve("kubectl").toString(),
                            "--kubeconfig="
                                + cluster.controlPlane().kubeconfigOn(cluster.clientHost()),
                            "--server=https://" + ADDRESS + ":6443",
                            "--tls-server-name=kubernetes.default.svc",
                            "--request-timeout=3s",
                            "get",
                            "--raw=/api/v1/nodes"))
                .filter(ProgramResult::succeeded));
  }
}
