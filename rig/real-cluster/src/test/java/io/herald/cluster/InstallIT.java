package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.Checkout;
import io.herald.lab.network.ProgramResult;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractStringAssert;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests {@code bin/load} and {@code bin/install} on an API server without nodes. The programs that
 * would contact a registry or a node are replaced by stubs that print what they receive.
 */
@NeedsRoot
@TestMethodOrder(OrderAnnotation.class)
class InstallIT {
  private static final String INSTALL_IMAGE = "bin/install --image registry.invalid/herald:4.5.6 ";
  private static final String RANGE = "192.168.1.210-192.168.1.220";
  private static final String IMAGES =
      "-n herald-system get daemonset speaker -o jsonpath={.spec.template.spec.containers[*].image}";

  private static final String FRR_POD =
      "-n herald-system get daemonset herald-frr -o jsonpath={.spec.template.spec}";

  /** The scripts run from a copy, since bin/load writes into target/, which other tests read. */
  private static final String COPY =
      """
      mkdir -p copy/target copy/image/target && cd copy
      cp -rL ../bin ../manifests ../commands/../pom.xml . && ln -s ../commands .
      cp ../image/run-command image/
      cp -r '%s' target/
      sed -i 's/image: herald:.*/image: herald:1.2.3/' target/manifests/base/daemonset.yaml
      echo '{"architecture":"amd64"}' >config.json
      for image in herald:0.9.0 herald-frr:10.3-1; do
        echo '[{"RepoTags":["'$image'"]}]' >manifest.json
        tar -cf image/target/${image%%:*}-image.tar config.json manifest.json
      done
      echo '{"architecture":"arm64"}' >config.json
      echo '[{"RepoTags":["herald:1.2.3","for-arm64"]}]' >manifest.json
      tar -cf arm64.tar config.json manifest.json
      cd ../programs
      echo 'echo "${0##*/} $*"' | tee skopeo >kind
      echo 'echo "${0##*/} $*"; case $* in *import* | load) tar -xO manifest.json ;; esac' |
        tee k3s k0s podman >ctr
      # microk8s adds an option of its own, so the real ctr checks that it accepts both.
      { echo "'%s/ctr'"' --namespace k8s.io "$2" "$3" help >/dev/null || exit'; cat ctr; } >microk8s
      cat >ssh <<'END'
      host=$1; shift
      [ "$1" != uname ] || { [ $host = pi ] && echo aarch64 || echo x86_64; exit; }
      echo "ssh $host"
      exec unshare --mount node "$host" "$*"
      END
      cat >node <<'END'
      mount -t tmpfs none /run && mount -t tmpfs none /var
      listen() { mkdir -p "${1%%/*}"; perl -MIO::Socket::UNIX -e 'IO::Socket::UNIX->new(Local => $ARGV[0])' "$1"; }
      # Docker's containerd is on every node.
      listen /run/containerd/containerd.sock
      case $1 in
        k3s | rke2) listen /run/k3s/containerd/containerd.sock ;;
        k0s) listen /run/k0s/containerd.sock ;;
        microk8s) listen /var/snap/microk8s/common/run/containerd.sock ;;
        crio) listen /run/crio/crio.sock ;;
      esac
      if [ "$1" = rke2 ]; then
        mkdir -p /var/lib/rancher/rke2/bin && cp "${0%%/*}/ctr" /var/lib/rancher/rke2/bin/
        PATH=/usr/bin:/bin
      fi
      exec "${LOGIN_SHELL:-sh}" -c "$2"
      END
      sed -i '1i #!/bin/sh' * && chmod +x *
      """;

  private static final String OBSTACLES =
      """
      {apiVersion: v1, kind: ConfigMap, metadata: {name: kube-proxy, namespace: kube-system},
       data: {config.conf: "ipvs:\\n  strictARP: false\\nmode: ipvs\\n"}}
      ---
      {apiVersion: v1, kind: ConfigMap, metadata: {name: cilium-config, namespace: kube-system},
       data: {enable-l2-announcements: "true"}}
      ---
      {apiVersion: v1, kind: Node, metadata: {name: pi, annotations: {k3s.io/node-args: '["server"]'},
       labels: {kubernetes.io/os: linux, kubernetes.io/arch: arm64}}}
      ---
      {apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration,
       metadata: {name: metallb-webhook-configuration}}
      """
          + workload("controller", "image: quay.io/metallb/controller")
          + workload("vip", "image: kube-vip, env: [{name: svc_enable, value: 'true'}]")
          + workload("control-plane-only", "image: kube-vip");

  private static final String NO_HOST_NETWORK =
      """
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicy
      metadata: {name: no-host-network}
      spec:
        matchConstraints:
          resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
        validations:
        - expression: "!has(object.spec.hostNetwork) || !object.spec.hostNetwork"
          message: the host network is not allowed
      ---
      apiVersion: admissionregistration.k8s.io/v1
      kind: ValidatingAdmissionPolicyBinding
      metadata: {name: no-host-network}
      spec: {policyName: no-host-network, validationActions: [Deny]}
      """;

  @TempDir static Path folder;
  private static Optional<RealCluster> started = Optional.empty();
  private static Terminal terminal;

  private static String workload(String name, String container) {
    return """
        ---
        {apiVersion: apps/v1, kind: Deployment, metadata: {name: %1$s}, spec: {replicas: 0,
         selector: {matchLabels: {app: %1$s}},
         template: {metadata: {labels: {app: %1$s}}, spec: {containers: [{name: main, %2$s}]}}}}
        """
        .formatted(name, container);
  }

  @BeforeAll
  static void start() {
    Prerequisites.require(
        Programs.installed().isPresent(), "run rig/real-cluster/programs/install first");
    Prerequisites.require(Files.exists(Checkout.file(TestCluster.BASE)), "run bin/image first");
    started = Optional.of(RealCluster.start(ClusterOptions.withoutNodes("")));
    terminal = new Terminal(started.orElseThrow(), folder);
    terminal
        .run(
            "set -e\n"
                + COPY.formatted(
                    Checkout.file("target/manifests").toAbsolutePath(), Programs.folder()))
        .orThrow("copying the checkout");
  }

  @AfterAll
  static void stop() {
    started.ifPresent(RealCluster::close);
  }

  private static ProgramResult run(String line) {
    return terminal.run("copy/" + line);
  }

  private static String succeed(String line) {
    return run(line).orThrow(line);
  }

  private static String fail(int exit, String line) {
    var result = run(line);
    assertThat(result.exit()).as(result.output()).isEqualTo(exit);
    return result.output();
  }

  private static String kubectl(String command) {
    return kubectl(command, "");
  }

  private static String kubectl(String command, String input) {
    return started.orElseThrow().kubectlWithInput(input, command.split(" ")).orThrow(command);
  }

  @Test
  @Order(1)
  void load_withEachMethod_givesTheImageANameWithAHost() {
    assertThat(succeed("bin/load --built --ssh k3s,root@two"))
        .containsSubsequence(
            "ssh k3s", "k3s ctr --namespace k8s.io images import -", "ssh root@two")
        .contains("[\"localhost/herald:1.2.3\",\"herald:0.9.0\"]");
    assertThat(succeed("bin/load --built --kind test"))
        .contains("kind load image-archive --name test ");
    assertThat(succeed("bin/load --built --registry registry.invalid:5000/team/ --insecure"))
        .contains("--dest-tls-verify=false", " docker://registry.invalid:5000/team/herald:1.2.3");
    assertThat(fail(64, "bin/load --built --registry team")).contains("--registry must be a host");
    assertThat(fail(64, "bin/load")).contains("give --registry");
  }

  @ParameterizedTest
  @Order(0)
  @CsvSource({
    "k3s, k3s ctr",
    "rke2, ctr --address /run/k3s/containerd/containerd.sock",
    "k0s, k0s ctr",
    "microk8s, microk8s ctr",
    "kubeadm, ctr"
  })
  void load_bySsh_usesTheKubeletsContainerd_andPinsTheImage(String host, String ctr) {
    assertThat(succeed("bin/load --built --ssh " + host).lines())
        .contains(
            ctr + " --namespace k8s.io images import -",
            ctr
                + " --namespace k8s.io images label localhost/herald:1.2.3 io.cri-containerd.pinned=pinned");
  }

  @Test
  @Order(0)
  void load_bySsh_worksIfTheLoginShellIsZsh() {
    Prerequisites.require(terminal.run("command -v zsh").succeeded(), "install zsh first");

    assertThat(terminal.succeed("LOGIN_SHELL=zsh copy/bin/load --built --ssh k3s"))
        .contains("k3s ctr --namespace k8s.io images label localhost/herald:1.2.3");
  }

  @Test
  @Order(0)
  void release_toDockerHub_isRefusedBeforeAnythingIsPushed() {
    assertThat(fail(64, "bin/release 1.2.3 --built --push --registry docker.io/team"))
        .contains("Docker Hub")
        .doesNotContain("skopeo");
  }

  @Test
  @Order(0)
  void load_bySsh_givesEachHostItsArchitecture() {
    assertThat(fail(66, "bin/load --built --ssh pi")).contains("has not been built for arm64");

    var second = "copy/image/target/herald-image-arm64.tar";
    terminal.run("cp copy/arm64.tar " + second).orThrow("cp");
    try {
      assertThat(succeed("bin/load --built --ssh crio,pi"))
          .containsSubsequence("ssh crio", "podman load", "ssh pi", "for-arm64")
          .containsOnlyOnce("for-arm64");
    } finally {
      terminal.run("rm " + second).orThrow("rm");
    }
  }

  @Test
  @Order(2)
  void install_withFailedPreconditions_reportsAllAndChangesNothing() {
    kubectl("create -f-", OBSTACLES);
    try {
      assertThat(fail(1, "bin/install --bgp"))
          .contains(
              "default/controller: MetalLB runs as well",
              "default/vip: kube-vip runs as well",
              "--disable servicelb",
              "ValidatingWebhookConfiguration",
              "set ipvs.strictARP: true",
              "the image is for amd64, but node/pi is not",
              "run bin/load with --bgp")
          .doesNotContain("control-plane-only", "cilium", "Cilium", "not checked: kube");
    } finally {
      kubectl("delete -f-", OBSTACLES);
    }
    assertThat(fail(64, "bin/install 192.168.1.220-192.168.1.210")).contains("spec.addresses");
    assertThat(succeed("bin/install --check --spread"))
        .contains("no problems found", "not checked: kube-proxy's mode");
    assertThat(kubectl("get namespaces,crds -o name")).doesNotContain("herald", "metallb");
  }

  @Test
  @Order(2)
  void install_withCiliumsPools_refuses_orSaysThatItCannotListThem() {
    var definition =
        """
        {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
         metadata: {name: ciliumloadbalancerippools.cilium.io},
         spec: {group: cilium.io, scope: Cluster,
          names: {plural: ciliumloadbalancerippools, kind: CiliumLoadBalancerIPPool},
          versions: [{name: v2, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}
        """;
    kubectl("create -f-", definition);
    try {
      TestCluster.poll(
          "Cilium's API",
          () ->
              Optional.of(kubectl("api-resources -o name")).filter(all -> all.contains("cilium")));
      assertThat(succeed("bin/install --check")).doesNotContain("Cilium");

      kubectl(
          "create -f-",
          "{apiVersion: cilium.io/v2, kind: CiliumLoadBalancerIPPool, metadata: {name: lan}}");
      assertThat(fail(1, "bin/install --check")).contains("CiliumLoadBalancerIPPool lan");

      // This user may read everything that the checks need, except for Cilium's pools.
      var restricted =
          """
          set -e
          kubectl create clusterrole checker --verb=get,list --resource=daemonsets,deployments,namespaces,nodes,pods,configmaps,validatingwebhookconfigurations
          kubectl patch clusterrole checker --type=json -p '[{"op": "add", "path": "/rules/-", "value": {"verbs": ["get", "list"], "resources": ["*"],
            "apiGroups": ["", "metallb.io", "apiextensions.k8s.io", "rbac.authorization.k8s.io", "admissionregistration.k8s.io"]}}]'
          kubectl create clusterrolebinding checker --clusterrole=checker --user=checker
          kubectl config view --raw --flatten | sed 's/^  user:$/&\\n    as: checker/' >checker.yaml
          KUBECONFIG=checker.yaml copy/bin/install --check
          """;
      assertThat(terminal.run(restricted).orThrow("bin/install"))
          .contains("whether Cilium assigns addresses", "in what could be checked");
    } finally {
      kubectl("delete -f-", definition);
    }
  }

  @Test
  @Order(2)
  void check_withAPolicyAgainstThePods_quotesIt_althoughTheNamespaceIsMissing() {
    kubectl("create -f-", NO_HOST_NETWORK);
    try {
      awaitDryRun(said -> said.contains("no-host-network"));

      assertThat(fail(1, "bin/install --check"))
          .contains("the host network is not allowed", "exempt the namespace herald-system");
    } finally {
      kubectl("delete -f-", NO_HOST_NETWORK);
    }
    awaitDryRun(said -> !said.contains("no-host-network"));
    assertThat(kubectl("get namespaces -o name")).doesNotContain("herald");
  }

  private static void awaitDryRun(Predicate<String> expected) {
    var command =
        "kubectl run test --image=none --dry-run=server --overrides='{\"spec\":{\"hostNetwork\":true}}'";
    TestCluster.poll(
        "the change of the policy to take effect",
        () -> Optional.of(terminal.run(command).output()).filter(expected));
  }

  @ParameterizedTest
  @Order(7)
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          LimitRange | {limits: [{type: Container, default: {cpu: 100m}}]} | cpu limit of 100m
          ResourceQuota | {hard: {limits.cpu: "10"}} | quota
          """)
  void install_inANamespaceThatRefusesThePods_stopsWithTheReason(
      String kind, String spec, String reason) {
    var object =
        "{apiVersion: v1, kind: %s, metadata: {name: strict, namespace: herald-system}, spec: %s}"
            .formatted(kind, spec);
    var before = kubectl(IMAGES);
    kubectl("create -f-", object);
    try {
      TestCluster.poll(
          "--check to notice the " + kind,
          () ->
              Optional.of(run(INSTALL_IMAGE + "--check").output())
                  .filter(said -> said.contains(reason)));

      assertThat(fail(1, "bin/install --image registry.invalid/herald:refused"))
          .contains("refuses the speakers' pods", reason, kind);
      assertThat(kubectl(IMAGES)).isEqualTo(before);
    } finally {
      kubectl("delete -f-", object);
    }
    TestCluster.poll(
        "--check to pass again",
        () -> Optional.of(run(INSTALL_IMAGE + "--check")).filter(ProgramResult::succeeded));
  }

  @Test
  @Order(3)
  void install_onOpenShift_appliesEverythingInASafeOrder() {
    kubectl(
        "create -f-",
        """
        {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition,
         metadata: {name: sccs.security.openshift.io},
         spec: {group: security.openshift.io, scope: Cluster, names: {plural: sccs, kind: Scc},
          versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]}}
        """);
    TestCluster.poll(
        "OpenShift's API",
        () -> Optional.of(kubectl("api-versions")).filter(all -> all.contains("openshift")));

    assertThat(succeed("bin/install " + RANGE + " fd00::/120"))
        .containsSubsequence(
            "/herald-speaker-scc created",
            "daemonset.apps/speaker created",
            "validatingadmissionpolicybinding.admissionregistration.k8s.io/herald-keep-pools created",
            "validatingadmissionpolicybinding.admissionregistration.k8s.io/herald-dead-endpoints created",
            "clusterrolebinding.rbac.authorization.k8s.io/herald-dead-endpoints created",
            "l2advertisement.metallb.io/default created",
            "starts when the cluster has a node");
    assertThat(kubectl(IMAGES)).isEqualTo("registry.invalid:5000/team/herald:1.2.3");
    assertThat(
            kubectl("-n herald-system get ipaddresspool default -o jsonpath={.spec.addresses[*]}"))
        .isEqualTo(RANGE + " fd00::/120");
  }

  @Test
  @Order(4)
  void install_again_upgradesAndKeepsPoolFrrAndSpreading() {
    assertThat(fail(1, "bin/install 10.0.0.0/24")).contains("already has other addresses", RANGE);

    succeed("bin/install --spread");
    succeed("bin/load --built --kind test --bgp");
    succeed("bin/install --bgp " + RANGE + " fd00::/120");
    succeed("bin/load --built --registry registry.invalid --bgp");
    kubectl("-n herald-system set resources daemonset/herald-frr -c bgpd --limits=memory=1Gi");
    succeed("bin/install --tolerate rack");

    assertThat(kubectl(IMAGES)).isEqualTo("registry.invalid/herald:1.2.3");
    var frr = kubectl(FRR_POD);
    assertThat(frr).contains("registry.invalid/herald-frr:10.3-1-", "1Gi", "\"key\":\"rack\"");
    succeed("bin/install --no-spread");
    succeed("bin/install --spread");
    assertThat(kubectl(FRR_POD)).isEqualTo(frr);
    assertThat(kubectl(IMAGES.replace("[*].image", "[0].securityContext.capabilities.add[*]")))
        .isEqualTo("NET_RAW NET_ADMIN");
  }

  @Test
  @Order(4)
  void install_again_keepsTheOperatorsEdits_andUpdatesTheRest() {
    var spec = "-n herald-system get daemonset speaker -o jsonpath={.spec.template.spec}";
    kubectl("-n herald-system create secret generic registry");
    succeed(INSTALL_IMAGE + "--tolerate first --pull-secret registry");
    kubectl(
        "-n herald-system patch daemonset speaker --type=json --patch-file=/dev/stdin",
        """
        [{"op": "add", "path": "/spec/template/spec/tolerations/-", "value": {"key": "second", "operator": "Exists"}},
         {"op": "add", "path": "/spec/template/spec/nodeSelector/role", "value": "edge"},
         {"op": "remove", "path": "/spec/template/spec/affinity"},
         {"op": "add", "path": "/spec/template/spec/containers/0/resources/limits/memory", "value": "512Mi"}]
        """);
    try {
      for (String tag : List.of("7.0.0", "8.0.0")) {
        assertThat(succeed("bin/install --tolerate first --image registry.invalid/herald:" + tag))
            .contains("keeping your edit");
        assertThat(kubectl(spec))
            .containsOnlyOnce("\"first\"")
            .contains(
                "\"second\"",
                "\"role\":\"edge\"",
                "512Mi",
                "\"name\":\"registry\"",
                "herald:" + tag)
            .doesNotContain("nodeAffinity");
      }
    } finally {
      kubectl(
          "-n herald-system patch daemonset speaker --type=json -p [{\"op\":\"remove\",\"path\":\"/spec/template/spec/nodeSelector/role\"}]");
    }
  }

  @Test
  @Order(4)
  void install_withAMistypedPullSecret_changesNothing() {
    var versions =
        "get clusterrole/herald-speaker crd/bgppeers.metallb.io -o jsonpath={.items[*].metadata.resourceVersion}";
    kubectl("label clusterrole herald-speaker --overwrite app.kubernetes.io/name=edited");
    var before = kubectl(versions);

    for (var options : List.of("--check", "")) {
      assertThat(fail(1, INSTALL_IMAGE + "--pull-secret regsitry " + options))
          .contains("has no Secret regsitry", "nothing was changed");
    }

    assertThat(kubectl(versions)).isEqualTo(before);
    assertThat(succeed(INSTALL_IMAGE))
        .containsSubsequence(
            "overwrites your edits of ClusterRole herald-speaker: metadata.labels",
            "installing registry");
    assertThat(succeed(INSTALL_IMAGE)).doesNotContain("overwrites");
  }

  @Test
  @Order(4)
  void install_thatFailsAfterTheFirstChange_restoresTheObjects() {
    var failing =
        """
        mkdir -p failing
        cat >failing/kubectl <<END
        #!/bin/sh
        case "\\$*" in 'apply --dry-run=server -o json'* ) exit 1 ;; esac
        exec $(command -v kubectl) "\\$@"
        END
        chmod +x failing/kubectl
        PATH=$PWD/failing:$PATH copy/%s --bgp
        """;
    succeed(INSTALL_IMAGE + "--no-bgp");
    kubectl("label clusterrole herald-speaker --overwrite app.kubernetes.io/name=edited");

    var result = terminal.run(failing.formatted(INSTALL_IMAGE));

    assertThat(result.exit()).as(result.output()).isEqualTo(1);
    assertThat(result.output())
        .contains("herald-speaker-bgp created", "the other objects are restored");
    assertThat(kubectl("-n herald-system get roles,rolebindings -o name")).doesNotContain("bgp");
    assertThat(kubectl("get clusterrole herald-speaker --show-labels")).contains("name=edited");
    succeed(INSTALL_IMAGE);
  }

  @Test
  @Order(4)
  void install_throughAServerAddressWithAPath_works() {
    var proxied =
        """
        kubectl proxy --port=0 --address=127.0.0.1 --api-prefix=/k8s/clusters/a/ >proxy.log &
        trap 'kill $!' EXIT
        timeout 30 sh -c 'until grep -q 127.0.0.1 proxy.log; do sleep 0.1; done'
        export KUBECONFIG=$PWD/proxied.yaml
        kubectl config set-cluster a --server="http://$(grep -o '127.0.0.1:[0-9]*' proxy.log)/k8s/clusters/a"
        kubectl config set-context a --cluster=a && kubectl config use-context a
        copy/%s
        """;
    kubectl("delete validatingadmissionpolicybinding herald-keep-pools");

    assertThat(terminal.succeed(proxied.formatted(INSTALL_IMAGE)))
        .contains("/k8s/clusters/a", "herald-keep-pools");
  }

  @Test
  @Order(4)
  void install_afterKubectlReplace_keepsWhatTheOperatorHasAdded() {
    succeed(INSTALL_IMAGE + "--bgp");
    kubectl("-n herald-system set env daemonset/speaker -c speaker ADDED=yes");
    kubectl("-n herald-system label serviceaccount speaker added=yes");
    var objects = "-n herald-system get daemonset/speaker serviceaccount/speaker -o yaml";
    kubectl("replace -f-", kubectl(objects).replaceAll(" +resourceVersion: .*\n", ""));

    succeed(INSTALL_IMAGE + "--no-bgp");

    assertThat(kubectl(objects)).contains("name: ADDED", "added: \"yes\"");
    assertThat(kubectl("-n herald-system get daemonsets -o yaml")).doesNotContain("frr");
  }

  @Test
  @Order(5)
  void install_afterOtherManifestsWereApplied_needsForce() {
    kubectl("apply -k manifests/base");

    assertThat(fail(1, "bin/install"))
        .contains("herald-system/speaker was installed in another way");
    assertThat(kubectl(IMAGES)).isEqualTo("herald:0.9.0");
    succeed("bin/install --force");
    assertThat(kubectl(IMAGES)).isEqualTo("registry.invalid/herald:1.2.3");
  }

  @Test
  @Order(6)
  void install_forcedOverAnOverlay_keepsIt() {
    kubectl("apply -k manifests/overlays/bgp-spread");

    succeed("bin/install --force");

    assertThat(succeed("bin/installed-overlay")).isEqualToIgnoringNewLines("overlays/bgp-spread");
  }

  @Test
  @Order(8)
  void nodeRules_areOnInANewInstallation_andChangeOnlyOnRequest() {
    kubectl("-n herald-system delete daemonset speaker --ignore-not-found");

    assertThat(succeed(INSTALL_IMAGE)).contains("the node rules are on");
    assertOverlayAfter("", "overlays/node-rules");
    assertThat(kubectl(IMAGES.replace("[*].image", "[0].securityContext.capabilities.add[*]")))
        .isEqualTo("NET_RAW NET_ADMIN");
    assertOverlayAfter("--spread", "overlays/spread");
    assertOverlayAfter("--no-node-rules", "base");
    assertOverlayAfter("", "base");
    assertOverlayAfter("--node-rules --bgp", "overlays/bgp-node-rules");
    assertThat(fail(64, INSTALL_IMAGE + "--spread --no-node-rules"))
        .contains("needs the node rules");
  }

  @Test
  @Order(8)
  void turnedOffFeature_staysOff_andNoOtherSettingDefeatsAnOption() {
    var set = "-n herald-system set env daemonset/speaker HERALD_";
    kubectl("-n herald-system delete daemonset speaker --ignore-not-found");
    assertOverlayAfter("--spread --bgp", "overlays/bgp-spread");
    kubectl(set + "SPREAD_ENABLED=off HERALD_BGP_EXCLUSIVE=no");
    assertOverlayAfter("", "overlays/bgp");
    assertOverlayAfter("--node-rules", "overlays/bgp-node-rules");
    assertThat(variable("BGP_EXCLUSIVE")).isEqualTo("false");

    kubectl(set + "SPREAD_ENABLED=true HERALD_BGP_FRR_SOCKETS=");
    assertOverlayAfter("--no-spread", "overlays/node-rules");
    assertOverlayAfter("--spread", "overlays/spread");

    kubectl(
        "-n herald-system create configmap herald-settings --from-literal=HERALD_SPREAD_ENABLED=yes");
    try {
      assertOverlayAfter("--no-spread", "overlays/node-rules");
      assertThat(variable("SPREAD_ENABLED")).isEqualTo("false");
    } finally {
      kubectl("-n herald-system delete configmap herald-settings");
    }
  }

  private static String variable(String name) {
    return kubectl(IMAGES.replace("[*].image", "[0].env[?(@.name=='HERALD_" + name + "')].value"));
  }

  @Test
  @Order(8)
  void optionWithoutEffect_failsTheInstallation() {
    kubectl("-n herald-system delete daemonset speaker --ignore-not-found");
    assertOverlayAfter("", "overlays/node-rules");
    kubectl("-n herald-system set env daemonset/speaker HERALD_BGP_FRR_SOCKETS=/run/frr");

    var result = run(INSTALL_IMAGE + "--no-bgp");

    kubectl("-n herald-system set env daemonset/speaker HERALD_BGP_FRR_SOCKETS-");
    assertThat(result.exit()).as(result.output()).isEqualTo(1);
    assertThat(result.output()).contains("problem: the stored DaemonSet");
  }

  @Test
  @Order(8)
  void check_whoseDryRunCannotRun_saysSo() {
    succeed(INSTALL_IMAGE);
    var failing =
        """
        mkdir -p no-dry-run
        cat >no-dry-run/kubectl <<END
        #!/bin/sh
        case "\\$*" in *--dry-run=server*) echo 'cannot log in' >&2; exit 1 ;; esac
        exec $(command -v kubectl) "\\$@"
        END
        chmod +x no-dry-run/kubectl
        PATH=$PWD/no-dry-run:$PATH copy/%s --check
        """;

    assertThat(terminal.succeed(failing.formatted(INSTALL_IMAGE)))
        .containsPattern("not checked: whether the cluster admits.*cannot log in");
  }

  private void assertOverlayAfter(String options, String overlay) {
    succeed(INSTALL_IMAGE + options);
    assertThat(succeed("bin/installed-overlay").strip()).isEqualTo(overlay);
  }

  @Test
  @Order(9)
  void nodeRules_thatAPolicyForbids_areLeftOut_unlessTheyWereRequested() {
    kubectl("-n herald-system delete daemonset speaker --ignore-not-found");
    kubectl(
        "create -f-",
        """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: no-admin}
        spec:
          matchConstraints:
            resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
          validations:
          - expression: "object.spec.containers.all(c, !('NET_ADMIN' in c.securityContext.capabilities.add))"
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: no-admin}
        spec: {policyName: no-admin, validationActions: [Deny]}
        """);
    TestCluster.poll(
        "the policy to take effect",
        () ->
            Optional.of(terminal.run("kubectl run test --image=none --dry-run=server").output())
                .filter(said -> said.contains("no-admin")));

    assertThat(succeed(INSTALL_IMAGE))
        .contains("forbids the capability", "no-admin", "the node rules are off");
    assertThat(fail(1, INSTALL_IMAGE + "--node-rules")).contains("allow the capability");
    assertThat(succeed("bin/installed-overlay").strip()).isEqualTo("base");
  }

  @Test
  @Order(10)
  void install_afterAMigration_keepsTheNamespaceAndOptions_andNeverAddsASecondHerald() {
    kubectl("delete validatingadmissionpolicybinding no-admin --ignore-not-found");
    kubectl("delete daemonsets -A -l app.kubernetes.io/name=herald");
    kubectl("apply -k manifests/overlays/metallb-system-bgp");

    succeed(INSTALL_IMAGE + "--force --node-rules");
    succeed(INSTALL_IMAGE);
    assertThat(fail(1, INSTALL_IMAGE + "--force --namespace herald-system"))
        .contains("a second one");

    assertOnlyHerald("metallb-system").contains("NET_ADMIN", "/run/herald-frr");
    assertThat(kubectl(FRR_POD.replace("herald-system", "metallb-system")))
        .contains("registry.invalid/herald-frr:10.3-1");
    assertThat(succeed("bin/installed-overlay").strip())
        .isEqualTo("overlays/metallb-system-bgp-node-rules");

    terminal.succeed(
        "mkdir previous && git -C '%s' archive %s manifests | tar -xC previous"
            .formatted(Checkout.file("."), LastRelease.COMMIT));
    succeed("bin/install --from previous --image registry.invalid/herald:" + LastRelease.VERSION);
    assertOnlyHerald("metallb-system")
        .contains("herald-frr:" + LastRelease.VERSION, "HERALD_NODE_RULES_ENABLED");
    assertThat(kubectl("-n metallb-system get daemonsets -o name")).doesNotContain("frr");
  }

  @Test
  @Order(11)
  void install_inAnyNamespace_worksUnlessHelmOwnsIt_orItIsBeingDeleted() {
    kubectl("delete daemonsets -A -l app.kubernetes.io/name=herald");
    succeed(INSTALL_IMAGE + "--namespace edge --bgp");
    succeed(INSTALL_IMAGE + "--no-bgp");
    assertOnlyHerald("edge").doesNotContain("herald-frr");
    assertThat(kubectl("-n edge get roles,rolebindings -o name")).doesNotContain("bgp");

    kubectl("-n edge annotate daemonset speaker meta.helm.sh/release-name=lb");
    kubectl(
        "create -f-",
        "{apiVersion: v1, kind: Secret, metadata: {name: lb, namespace: edge, labels: {owner: helm, name: lb}, finalizers: [example.com/stay]}}");
    assertThat(fail(1, INSTALL_IMAGE + "--force")).contains("the Helm release lb");

    kubectl("delete namespace edge --wait=false");
    assertThat(fail(1, INSTALL_IMAGE + "--force --namespace edge")).contains("is being deleted");
  }

  @Test
  @Order(12)
  void install_overTheNodesOwnFrr_keepsIt() {
    kubectl("delete daemonsets -A -l app.kubernetes.io/name=herald");
    kubectl("apply -k manifests/overlays/bgp-frr-on-node");
    assertOverlayAfter("--force --bgp --node-rules", "overlays/bgp-frr-on-node-node-rules");
  }

  /** Returns an assertion about the speakers' pod template. */
  private static AbstractStringAssert<?> assertOnlyHerald(String namespace) {
    assertThat(
            kubectl(
                "get daemonsets -A -l app.kubernetes.io/name=herald -o jsonpath={.items[*].metadata.namespace}"))
        .isEqualTo(namespace);
    assertThat(
            kubectl(
                    "get clusterrolebindings herald-speaker herald-dead-endpoints -o jsonpath={.items[*].subjects[*].namespace}")
                .split(" "))
        .containsOnly(namespace);
    return assertThat(
        kubectl("-n " + namespace + " get daemonset speaker -o jsonpath={.spec.template}"));
  }

  static Stream<String> overlays() throws IOException {
    try (var folders = Files.list(Checkout.file("manifests/overlays"))) {
      var names = folders.map(overlay -> "overlays/" + overlay.getFileName()).sorted().toList();
      return Stream.concat(Stream.of("base"), names.stream());
    }
  }

  /** This runs last, because it replaces the installation. */
  @ParameterizedTest
  @MethodSource("overlays")
  void installedOverlay_namesTheAppliedDirectory_andItsFileInARelease(String overlay) {
    kubectl("delete daemonsets -A -l app.kubernetes.io/name=herald");
    assertThat(fail(1, "bin/installed-overlay")).contains("not installed");

    kubectl("apply -k manifests/" + overlay);

    var file = "herald-" + overlay.replace("overlays/", "") + ".yaml";
    assertThat(succeed("bin/installed-overlay").strip()).isEqualTo(overlay);
    assertThat(succeed("bin/installed-overlay --file").strip()).isEqualTo(file);
  }

  @Test
  @Order(7)
  void install_withAnImage_needsNoBuild() {
    terminal.run("rm -r copy/target copy/image/target").orThrow("rm");
    assertThat(fail(66, "bin/install")).contains("run bin/load first, or give --image");
    assertThat(fail(64, "bin/install --image registry.invalid:5000/herald")).contains("with a tag");

    succeed("bin/install --bgp --image registry.invalid:5000/team/herald:4.5.6");

    assertThat(kubectl(IMAGES)).isEqualTo("registry.invalid:5000/team/herald:4.5.6");
    assertThat(kubectl(FRR_POD)).contains("\"registry.invalid:5000/team/herald-frr:10.3-1\"");
  }
}
