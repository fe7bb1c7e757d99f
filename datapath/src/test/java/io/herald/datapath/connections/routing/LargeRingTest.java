package io.herald.datapath.connections.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeView;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node "0" is on a segment with nodes "1" to "99". */
class LargeRingTest {
  private static final Duration ROUND = Duration.ofMillis(500);
  private static final IpAddress ADDRESS = IpAddress.parse("10.9.0.1");

  private static RingVerifier verifier(int nodes) {
    var peers =
        IntStream.range(1, nodes)
            .mapToObj(
                n ->
                    new Ring.Peer(
                        "" + n, IpAddress.parse("10.0.0." + n), List.of(new MacAddress(n))))
            .toList();
    return new RingVerifier(
        "0",
        new LocalView.LinkFamily("eth0", IpFamily.IPV4),
        new MovableAddresses.Segment(ADDRESS, peers, Set.of()),
        NodeView.EMPTY,
        Duration.ofSeconds(5));
  }

  private final RingVerifier verifier = verifier(100);

  /** Runs rounds of probes, which all peers but the silent one return. */
  private void run(int rounds, int silent) {
    for (int round = 0; round < rounds; round++) {
      List<PathProbe> probes = verifier.probes();
      assertThat(probes).hasSize(23);
      var returned =
          probes.stream()
              .map(PathProbe::via)
              .filter(mac -> mac.value() != silent)
              .collect(Collectors.toSet());
      verifier.evaluate(returned, ROUND, NodeView.EMPTY, true);
    }
  }

  @Test
  void peersTakeTurns_andOneThatIsSilentForTheTimeoutLeaves() {
    run(5, 0);
    assertThat(verifier.verifiedNodes()).hasSize(99);

    run(8, 7);
    assertThat(verifier.ring().members()).as("after 4 s").hasSize(99);
    run(12, 7);
    assertThat(verifier.ring().members()).map(Ring.Peer::node).hasSize(98).doesNotContain("7");
    run(5, 0);
    assertThat(verifier.verifiedNodes()).hasSize(99);
  }

  @Test
  void report_changesOnceInAsManyRoundsAsThereArePeers() {
    int changes = 0;
    for (int round = 0; round < 2 * 99; round++) {
      List<String> before = verifier.reportedNodes();
      run(1, 1 + round / 20);
      changes += verifier.reportedNodes().equals(before) ? 0 : 1;
    }

    assertThat(changes).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource({"100, true", "25, true", "24, false"})
  void address_hasARingOfItsOwn_onALargeSegment(int nodes, boolean own) {
    var candidates =
        Stream.of("20", "0", "gone").map(node -> new Candidate(node, LinkSelection.ALL)).toList();
    var planned =
        new Assignment(
            ADDRESS, new TreeSet<>(), candidates, 1, false, List.of(), List.of("12", "20"));

    Ring ring = verifier(nodes).ringFor(Stream.of(planned));

    assertThat(ring.members()).hasSize(own ? 0 : nodes - 1);
    assertThat(ring.byAddress())
        .isEqualTo(
            own ? Map.of(ADDRESS, new Ring.OfAddress(IpAddress.parse("10.0.0.12"), 3)) : Map.of());
  }
}
