package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SilentPath;
import io.herald.model.snapshot.Node;
import io.herald.model.snapshot.ServiceAnnotation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Node c has the subnet of a and b, but their forwarding probes have never been answered through
 * it.
 */
class UnreachedNodeTest {

  private static final String ADDRESS = "192.168.1.10";

  private final Site site = Site.with("a", "b", "c");

  private void reportThatNobodyReaches(String node, String... witnesses) {
    var path =
        new SilentPath(
            node, "eth0", IpAddress.parse("10.96.0.1"), false, Optional.empty(), Set.of());
    report(node, CheckReport.Result.UNKNOWN, List.of());
    Stream.of(witnesses)
        .forEach(witness -> report(witness, CheckReport.Result.WORKS, List.of(path)));
  }

  private void report(String node, CheckReport.Result result, List<SilentPath> silent) {
    var checks = new CheckReport(result, CheckReport.KubeProxy.HEALTHY, Map.of(), silent);
    site.speakers.computeIfPresent(
        node, (same, report) -> report.withChecks(Optional.empty(), checks));
  }

  @Test
  void unreachedNode_getsNoNewAddress() {
    reportThatNobodyReaches("c", "a", "b");

    assertThat(site.services(6).place().load()).isEqualTo(Map.of("a", 3L, "b", 3L));
  }

  @Test
  void oneWitness_changesNothing() {
    reportThatNobodyReaches("c", "a");

    assertThat(site.services(6).place().load()).containsEntry("c", 2L);
  }

  @Test
  void owner_losesItsAddress_onlyIfTheProbesOfTheNodeRulesFailToo() {
    site.service(service("web"), ADDRESS).claim(ADDRESS, "c", 1).place().claims.clear();
    reportThatNobodyReaches("c", "a", "b");
    assertThat(site.place().owner(ADDRESS)).as("without the node rules").isEqualTo("c");

    site.ring("a", "b", "c").ring("b", "c", "a").ring("c", "a", "b");
    assertThat(site.place().owner(ADDRESS)).as("behind a firewall").isEqualTo("c");

    site.ring("a").ring("b").ring("c");
    assertThat(site.place().owner(ADDRESS)).as("no node's probes return").isEqualTo("c");

    site.ring("a", "b", "c").ring("b", "c", "a").ring("c");
    assertThat(site.place().owner(ADDRESS)).as("the other nodes' probes return").isEqualTo("c");

    site.ring("a", "b").ring("b", "a").ring("c");
    assertThat(site.place().owner(ADDRESS)).isIn("a", "b");
  }

  @Test
  void unreachedNode_isStillTheLastChoice() {
    reportThatNobodyReaches("c", "a", "b");
    site.servingOn("web", "c").service(service("web").local(), ADDRESS);

    assertThat(site.place().owner(ADDRESS)).isEqualTo("c");
  }

  @Test
  void unreachableWitness_doesNotCount() {
    reportThatNobodyReaches("c", "a", "b");

    assertThat(site.unreachableSpeaker("b").services(6).place().load()).containsKey("c");
  }

  @ParameterizedTest
  @CsvSource({
    "c, which the other nodes have never reached at its MAC address",
    "d, which is not a node of this cluster",
    "e, whose speaker is missing or unreachable",
    "f, which is excluded"
  })
  void preferredNodeIsNotUsed_theExplanationSaysWhy(String node, String why) {
    reportThatNobodyReaches("c", "a", "b");
    site.node("e").dies("e").node("f").label("f", Node.EXCLUDE_LABEL);
    site.service(service("web").annotation(ServiceAnnotation.PREFERRED_NODE.key(), node), ADDRESS);

    assertThat(site.place().place().explanation(ADDRESS))
        .contains("; herald.io/preferred-node names " + node + ", " + why);
  }
}
