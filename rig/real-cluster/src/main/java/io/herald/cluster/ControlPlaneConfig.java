package io.herald.cluster;

import io.herald.lab.apiserver.net.Authority.Identity;
import io.herald.lab.network.Host;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The keys and the arguments of etcd, the API server, the controller manager and the scheduler on
 * one host. Each API server uses the etcd on its host, and serves the other programs on that host.
 *
 * @param hosts all hosts of the control plane
 * @param folder where keys and configuration are written
 * @param mounted the same folder as the programs see it
 * @param data etcd's folder, as etcd sees it
 * @param auditLog the API server's audit log, as the API server sees it
 */
record ControlPlaneConfig(
    Host host, List<Host> hosts, Path folder, Path mounted, Path data, Path auditLog) {
  static final String ETCD = "etcd";
  static final String API_SERVER = "kube-apiserver";
  static final String CONTROLLERS = "kube-controller-manager";
  static final String SCHEDULER = "kube-scheduler";
  static final int PORT = 6443;
  static final String LOCAL_URL = "https://127.0.0.1:" + PORT;
  static final String ETCD_URL = "http://127.0.0.1:2379";

  private static final String SERVICES = "10.96.0.0/16,fd96::/112";

  /**
   * @param sharedAddress the address at which the whole control plane is reached
   */
  void writeKeys(Credentials credentials, String sharedAddress) {
    var names =
        List.of(
            "kubernetes.default.svc",
            "localhost",
            "127.0.0.1",
            "10.96.0.1",
            sharedAddress,
            address(host));
    write("ca.crt", credentials.authorityPem());
    identity("apiserver", credentials.issue("CN=kube-apiserver", names));
    // The API server uses this identity to call kubelets for logs and exec.
    identity("kubelet-client", credentials.issue("CN=kube-apiserver,O=system:masters", List.of()));
    for (var user : List.of(CONTROLLERS, SCHEDULER)) {
      write(user + ".conf", credentials.kubeconfig("CN=system:" + user, LOCAL_URL));
    }
    Templates.write("audit-policy.yaml", folder.resolve("audit-policy.yaml"), Map.of());
  }

  /** All hosts need the same key, so that each accepts the others' tokens. */
  void writeAccountKeys(Identity accounts) {
    write("accounts.key", accounts.keyPem());
    write("accounts.pub", accounts.publicKeyPem());
  }

  /** The programs in the order in which they start, each with its arguments. */
  Map<String, List<String>> programs() {
    var programs = new LinkedHashMap<String, List<String>>();
    programs.put(ETCD, etcd());
    programs.put(API_SERVER, apiServer());
    programs.put(CONTROLLERS, controllers());
    programs.put(SCHEDULER, List.of("--kubeconfig=" + file(SCHEDULER + ".conf"), leaderElection()));
    return programs;
  }

  private List<String> etcd() {
    return List.of(
        "--name=" + host.name(),
        "--data-dir=" + data,
        "--listen-client-urls=" + ETCD_URL,
        "--advertise-client-urls=" + ETCD_URL,
        "--listen-peer-urls=" + peerUrl(host),
        "--initial-advertise-peer-urls=" + peerUrl(host),
        "--initial-cluster="
            + hosts.stream()
                .map(each -> each.name() + "=" + peerUrl(each))
                .collect(Collectors.joining(",")),
        // The cluster does not need to survive a crash of the machine.
        "--unsafe-no-fsync",
        "--log-level=warn");
  }

  private List<String> apiServer() {
    return List.of(
        "--etcd-servers=" + ETCD_URL,
        "--advertise-address=" + address(host),
        "--secure-port=" + PORT,
        "--tls-cert-file=" + file("apiserver.crt"),
        "--tls-private-key-file=" + file("apiserver.key"),
        "--client-ca-file=" + file("ca.crt"),
        "--kubelet-certificate-authority=" + file("ca.crt"),
        "--kubelet-client-certificate=" + file("kubelet-client.crt"),
        "--kubelet-client-key=" + file("kubelet-client.key"),
        // The node names cannot be resolved.
        "--kubelet-preferred-address-types=InternalIP",
        "--service-account-issuer=https://kubernetes.default.svc",
        "--service-account-key-file=" + file("accounts.pub"),
        "--service-account-signing-key-file=" + file("accounts.key"),
        "--service-cluster-ip-range=" + SERVICES,
        "--authorization-mode=Node,RBAC",
        "--enable-admission-plugins=NodeRestriction",
        "--allow-privileged=true",
        "--audit-policy-file=" + file("audit-policy.yaml"),
        "--audit-log-path=" + auditLog,
        "--audit-log-maxsize=2000");
  }

  private List<String> controllers() {
    return List.of(
        "--kubeconfig=" + file("kube-controller-manager.conf"),
        "--service-account-private-key-file=" + file("accounts.key"),
        "--root-ca-file=" + file("ca.crt"),
        "--use-service-account-credentials=true",
        // The lab's nodes have their pod networks already.
        "--controllers=*,-node-ipam-controller,-node-route-controller",
        leaderElection());
  }

  private String leaderElection() {
    return "--leader-elect=" + (hosts.size() > 1);
  }

  private static String peerUrl(Host host) {
    return "http://" + address(host) + ":2380";
  }

  private static String address(Host host) {
    return host.clusterAddresses().ipv4();
  }

  private void identity(String name, Identity identity) {
    write(name + ".crt", identity.certificatePem());
    write(name + ".key", identity.keyPem());
  }

  private void write(String file, String text) {
    Templates.write(folder.resolve(file), text);
  }

  private String file(String name) {
    return mounted.resolve(name).toString();
  }
}
