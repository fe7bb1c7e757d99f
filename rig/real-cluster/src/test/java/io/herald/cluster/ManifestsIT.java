package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.herald.lab.apiserver.json.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Tests how the API server responds to everything in {@code manifests/}, and to custom resources.
 */
@OnCluster(nodes = 2)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("gate")
class ManifestsIT {
  private static final String KINDS =
      "ipaddresspools,l2advertisements,bgppeers,bgpadvertisements,bfdprofiles,communities,"
          + "servicel2statuses,servicebgpstatuses,configurationstates";

  /**
   * MetalLB's columns, then Herald's own. The test uses -o wide, because some columns have a low
   * priority.
   */
  private static final Map<String, String> COLUMNS =
      Map.of(
          "IPAddressPool",
          "AUTO ASSIGN|AVOID BUGGY IPS|ADDRESSES|VALID|DHCP SUBNET|IPV6 PREFIX|FREE IPV4|FREE IPV6",
          "L2Advertisement",
          "IPADDRESSPOOLS|IPADDRESSPOOL SELECTORS|INTERFACES|NODE SELECTORS",
          "BGPPeer",
          "ADDRESS|ASN|BFD PROFILE|MULTI HOPS",
          "BGPAdvertisement",
          "IPADDRESSPOOLS|IPADDRESSPOOL SELECTORS|PEERS|NODE SELECTORS",
          "BFDProfile",
          "PASSIVE MODE|TRANSMIT INTERVAL|RECEIVE INTERVAL|MULTIPLIER",
          "Community",
          "ALIASES",
          "ServiceL2Status",
          "ALLOCATED NODE|SERVICE NAME|SERVICE NAMESPACE",
          "ServiceBGPStatus",
          "NODE|SERVICE NAME|SERVICE NAMESPACE",
          "ConfigurationState",
          "RESULT|ERROR|AGE");

  private final TestCluster herald;
  private final CustomResourceTrial resources;

  ManifestsIT(TestCluster herald) {
    this.herald = herald;
    this.resources = new CustomResourceTrial(herald.cluster());
  }

  @AfterAll
  void removeCustomResources() {
    herald.kubectl("delete " + KINDS + " -n default --all");
  }

  @Test
  void base_appliedAgain_changesNothing() {
    herald.install();
    var version =
        "get customresourcedefinition bgppeers.metallb.io -o jsonpath={.metadata.resourceVersion}";
    String before = herald.kubectl(version);
    assertThat(herald.kubectl("apply -k " + TestCluster.BASE).lines())
        .hasSize(26)
        // kubectl sends the null in the BGPPeer CRD's conversion each time, which changes nothing.
        .allMatch(line -> line.endsWith(" unchanged") || line.contains("/bgppeers.metallb.io "));
    assertThat(herald.kubectl(version)).isEqualTo(before);
  }

  @Test
  void overlay_whileMetalLbDaemonSetExists_daemonSetIsRejectedAndMetalLbKeepsRunning() {
    var overlay = "manifests/overlays/metallb-system";
    herald.kubectl("create namespace metallb-system");
    try {
      herald.apply(
          """
          apiVersion: apps/v1
          kind: DaemonSet
          metadata: {name: speaker, namespace: metallb-system}
          spec:
            selector: {matchLabels: {app: metallb, component: speaker}}
            template:
              metadata: {labels: {app: metallb, component: speaker}}
              spec:
                terminationGracePeriodSeconds: 1
                containers: [{name: speaker, image: "localhost/box:1", command: [sleep, "9999"]}]
          """);
      // This is a dry run, because a real one would remove the permissions of the running speakers.
      var refused = herald.cluster().kubectl("apply", "--dry-run=server", "-k", overlay);
      assertThat(refused.succeeded()).isFalse();
      assertThat(refused.output())
          .contains("DaemonSet \"speaker\" is invalid: spec.selector")
          .contains("field is immutable");
    } finally {
      herald.kubectl("delete namespace metallb-system --wait=false");
    }
  }

  @Test
  void introductorySample_isAccepted() {
    for (var variant :
        List.of("", "custom-resources", "without-node-ports", "ipv6", "dual-stack")) {
      herald.kubectl("apply --dry-run=server -f manifests/samples/article/" + variant);
    }
  }

  @Test
  void definitions_printed_showTheirColumns() {
    resources.apply(COLUMNS.keySet().stream().map(ManifestsIT::example).toList());
    COLUMNS.forEach(
        (kind, columns) -> {
          var printed = herald.kubectl("get " + kind + " shown -n default -o wide");
          assertThat(printed.lines().findFirst().orElse("").strip().split(" {2,}"))
              .containsExactly(("NAME|" + columns).split("\\|"));
          assertThat(printed).containsPattern("\\nshown");
        });
  }

  private static ObjectNode example(String kind) {
    var empty = Json.object().put("apiVersion", "metallb.io/v1beta1").put("kind", kind);
    return CustomResourceCase.accepted().stream()
        .filter(good -> good.kind().equals(kind))
        .map(good -> good.named("shown"))
        .findFirst()
        .orElseGet(() -> CustomResourceCase.named(empty, "shown"));
  }

  @Test
  void pool_printed_showsItsSpec() {
    herald.kubectl("apply -f manifests/samples/article/custom-resources");
    assertThat(herald.kubectl("get ipp -n herald-system"))
        .contains("192.168.1.210-192.168.1.220")
        .containsPattern("default\\s+true\\s+false");
    herald.kubectl("get l2adv -n herald-system");
  }

  @Test
  void peer_writtenInOneVersion_isReadInTheOther() {
    var peer =
        CustomResourceCase.accepted().stream()
            .filter(good -> good.title().equals("smallest peer in v1beta1"))
            .findFirst()
            .orElseThrow();
    resources.apply(List.of(peer.named("converted")));
    for (var version : List.of("v1beta1", "v1beta2")) {
      assertThat(
              herald.kubectl("get bgppeers." + version + ".metallb.io converted -n default -oyaml"))
          .contains("apiVersion: metallb.io/" + version, "peerPort: 179", "peerASN: 64501");
    }
  }

  @Test
  void misspelledField_ofACustomResource_isReported() {
    var pool = CustomResourceCase.accepted().get(0).named("misspelt");
    Json.child(pool, "spec").putArray("adresses").add("10.0.0.0/24");
    var refused = resources.tryToApply(List.of(pool));
    assertThat(refused.succeeded()).isFalse();
    assertThat(refused.output()).contains("adresses");
  }

  @Test
  void customResources_valid_areAccepted() {
    resources.areAccepted();
  }

  @Test
  void customResources_invalid_areRejectedWithFieldAndMessage() {
    resources.areRefused();
  }
}
