package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.report.CheckReport;
import io.herald.model.report.CiliumAgent;
import io.herald.model.report.DataPlane;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.testing.ServiceBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Node a announces the address, and all nodes have verified that they can forward to each other.
 */
class CordonTest {
  private static final String ADDRESS = "192.168.1.10";

  private final Site site =
      Site.with("a", "b", "c").ring("a", "b", "c").ring("b", "c", "a").ring("c", "a", "b");

  private void announce(ServiceBuilder service) {
    site.service(service, ADDRESS).claim(ADDRESS, "a", 1).place().claims.clear();
    assertThat(site.owner(ADDRESS)).isEqualTo("a");
  }

  private String ownerAfterCordoning(String... nodes) {
    Stream.of(nodes).forEach(node -> site.cordon(node, true));
    return site.place().place().owner(ADDRESS);
  }

  @Test
  void cordonedNode_handsItsAddressOver_andSaysWhy() {
    announce(service("web"));

    String owner = site.cordon("a", true).place().owner(ADDRESS);

    assertThat(site.explanation(ADDRESS)).isEqualTo(owner + " took over from a, which is cordoned");
    assertThat(site.warnings())
        .singleElement()
        .asString()
        .startsWith("NodeCordoned")
        .endsWith("which is cordoned");
    assertThat(site.candidates(ADDRESS)).as("it remains the last standby").hasSize(3).endsWith("a");
    assertThat(site.place().warnings()).isEmpty();
    assertThat(site.cordon("a", false).place().owner(ADDRESS)).isEqualTo(owner);
  }

  @Test
  void addresses_areDividedAmongTheOtherNodes_andNewOnesAvoidTheCordonedNode() {
    site.services(6).place().cordon("a", true).place();
    assertThat(site.load()).isEqualTo(Map.of("b", 3L, "c", 3L));

    assertThat(site.services(8).place().load()).isEqualTo(Map.of("b", 4L, "c", 4L));
    assertThat(Placement.bestRanked(site.input(), site.settings).values())
        .containsOnly(Set.of("b", "c"));
  }

  @Test
  void withoutVerifiedRules_aCordonChangesNothing() {
    Site cordoned =
        Site.with("a", "b", "c").services(6).place().cordon("a", true).services(9).place();

    assertThat(cordoned.plan)
        .isEqualTo(Site.with("a", "b", "c").services(6).place().services(9).place().plan);
  }

  @Test
  void address_waitsForANodeThatCanPassPacketsToItsOwner() {
    announce(service("web"));
    site.ring("b", "c").ring("c", "b");
    assertThat(ownerAfterCordoning("a")).isEqualTo("a");

    assertThat(site.ring("c", "a", "b").place().owner(ADDRESS)).isEqualTo("c");
  }

  @Test
  void address_waitsUntilTheConnectionsOfAFormerOwnerSurviveToo() {
    announce(service("web"));
    site.ring("c", "b");
    assertThat(ownerAfterCordoning("a")).isEqualTo("b");

    assertThat(ownerAfterCordoning("b")).isEqualTo("b");
    assertThat(site.ring("c", "a", "b").place().owner(ADDRESS)).isEqualTo("c");
  }

  @Test
  void unreachableNode_getsNoAddress() {
    announce(service("web"));
    site.unreachableSpeaker("b").unreachableSpeaker("c");

    assertThat(ownerAfterCordoning("a")).isEqualTo("a");
  }

  @Test
  void allNodesAreCordoned_theAddressStays_andUncordoningMovesNothing() {
    announce(service("web"));
    assertThat(ownerAfterCordoning("a", "b", "c")).isEqualTo("a");

    assertThat(site.cordon("b", false).place().owner(ADDRESS)).isEqualTo("a");
    assertThat(site.node("d").ring("d", "a").place().owner(ADDRESS))
        .as("a new node")
        .isEqualTo("d");
  }

  @Test
  void cordonedNode_takesOverFromDeadNodes_andThenKeepsTheAddress() {
    announce(service("web"));
    ownerAfterCordoning("a");
    var speakers = Map.copyOf(site.speakers);

    assertThat(site.dies("b").dies("c").place().owner(ADDRESS)).isEqualTo("a");
    site.speakers.putAll(speakers);
    assertThat(site.place().owner(ADDRESS)).isEqualTo("a");
  }

  @Test
  void onlyLocalPod_keepsTheAddress() {
    site.servingOn("web", "a");
    announce(service("web").local());

    assertThat(ownerAfterCordoning("a")).isEqualTo("a");
  }

  @Test
  void nodeThatAnAdvertisementPrefers_keepsTheAddress() {
    site.label("a", "fast").advertise(Site.preferring("all", 10, "fast"));
    announce(service("web"));

    assertThat(ownerAfterCordoning("a")).isEqualTo("a");
  }

  @Test
  void preferredNode_keepsTheAddress() {
    announce(service("web").annotation(ServiceAnnotation.PREFERRED_NODE.key(), "a"));

    assertThat(ownerAfterCordoning("a")).isEqualTo("a");
    assertThat(site.warnings()).singleElement().asString().endsWith("names the node");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UDP", "SCTP"})
  void serviceWithFlowsThatTheRulesDoNotKeep_keepsTheAddress(String protocol) {
    var ports = Map.of(1L, new ServicePort("TCP", 80), 2L, new ServicePort(protocol, 80));
    announce(service("web").exposure(new Exposure(ports, false, List.of())));

    assertThat(ownerAfterCordoning("a")).isEqualTo("a");
  }

  @Test
  void serviceWithSessionAffinity_keepsTheAddress() {
    announce(service("web").clientAffinity());

    assertThat(ownerAfterCordoning("a")).isEqualTo("a");
    assertThat(site.warnings())
        .singleElement()
        .asString()
        .startsWith("StaysOnCordonedNode")
        .endsWith("clients with session affinity may get another pod");
  }

  /** Only beside kube-proxy do the probes of the node rules return. */
  @ParameterizedTest
  @CsvSource({
    "CILIUM, true",
    "CILIUM, false",
    "CILIUM_AND_KUBE_PROXY, true",
    "CILIUM_AND_KUBE_PROXY, false"
  })
  void withCilium_theAddressLeaves_onlyIfTheProbesReturn(DataPlane plane, boolean probesReturn) {
    var web =
        service("web")
            .exposure(new Exposure(Map.of(1L, new ServicePort("TCP", 80)), false, List.of()));
    announce(web);
    var checks =
        new CheckReport(
                CheckReport.Result.WORKS,
                CheckReport.KubeProxy.HEALTHY,
                Map.of(),
                List.of(),
                List.of(),
                plane,
                List.of())
            .withCilium(CiliumAgent.HEALTHY);
    site.speakers.replaceAll((node, report) -> report.withChecks(Optional.empty(), checks));
    if (!probesReturn) {
      site.ring("a").ring("b").ring("c");
    }

    assertThat(ownerAfterCordoning("a")).matches(probesReturn ? "b|c" : "a");
  }

  @Test
  void retiringNode_handsOverOnlyTheAddressesWhoseClientsNoticeNothing() {
    String sticky = "192.168.1.11";
    site.service(service("sticky").clientAffinity(), sticky).claim(sticky, "a", 1);
    announce(service("web"));

    site.label("a", Node.RETIRING_LABEL).place();

    assertThat(site.explanation(ADDRESS)).endsWith("took over from a, which is retiring");
    assertThat(site.place().owner(sticky)).isEqualTo("a");
  }

  /**
   * Only its claim makes node a the owner. The claim counts although b has the pod, because that
   * pod is not stable yet and no node is better off than retiring.
   */
  @Test
  void retiringNode_handsOverAnAddressThatHasNoPlannedOwner() {
    Stream.of("a", "b", "c").forEach(node -> site.label(node, Node.RETIRING_LABEL));
    site.service(service("web").preferringSameNode(), ADDRESS).servingOn("web", "b");

    site.claim(ADDRESS, "a", 1).place();

    assertThat(site.explanation(ADDRESS)).isEqualTo("b took over from a, which is retiring");
  }

  @ParameterizedTest
  @CsvSource({"53, false", "7777, true"})
  void cordonedNodeWithoutPods_keepsAnAddressWithUdpSessions(int port, boolean stays) {
    var ports = Map.of(1L, new ServicePort("TCP", 80), 2L, new ServicePort("UDP", port));
    announce(service("web").exposure(new Exposure(ports, false, List.of())));
    site.servingOn("web", "b", "c");

    assertThat(ownerAfterCordoning("a").equals("a")).isEqualTo(stays);
  }
}
