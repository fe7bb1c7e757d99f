package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.PathResult;
import io.herald.model.report.PodReach;
import io.herald.model.report.RingReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import io.herald.model.table.Table;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SpreadMappingTest {
  private static final IpAddress ADDRESS = IpAddress.parse("fd00::1");

  @Test
  void table_roundTrips() throws IOException {
    List<Backend> backends =
        Stream.of(Backend.Share.values())
            .flatMap(
                share ->
                    Stream.of(Backend.Verification.values())
                        .map(
                            verification ->
                                new Backend(
                                    share.name(), "eth0", ADDRESS.next(), verification, share)))
            .toList();
    List<List<String>> buckets =
        IntStream.range(0, SpreadAddress.BUCKETS)
            .mapToObj(i -> List.of("ACTIVE", "DRAINING").subList(0, i % 3))
            .toList();
    var part =
        new Table.Part<>(
            new PlanVersion(2, 3),
            List.of(
                new SpreadAddress(
                    ADDRESS,
                    true,
                    false,
                    443,
                    Ports.of(List.of(new ServicePort("TCP", 443), new ServicePort("UDP", 53))),
                    false,
                    backends,
                    buckets),
                new SpreadAddress(
                    ADDRESS.next(),
                    false,
                    true,
                    0,
                    new Ports(List.of(), false),
                    true,
                    List.of(),
                    buckets)));

    assertThat(ReplicatedCodecs.SPREAD_PART.read(ReplicatedCodecs.SPREAD_PART.write(part)))
        .isEqualTo(part);
  }

  @Test
  void report_distinguishesStartingNodeRulesFromNone() throws IOException {
    var paths =
        Map.of(
            new NodeRulesStatus.Path("eth0", IpFamily.IPV4, new ServicePort("TCP", 80)),
            new PathResult(PathResult.Delivery.WORKS, true, PathResult.Exit.OTHER_LINK),
            new NodeRulesStatus.Path("eth1", IpFamily.IPV6, new ServicePort("UDP", 53)),
            PathResult.failed(PathResult.Delivery.SEARCH_BLOCKED));
    for (var status :
        List.of(
            Optional.<NodeRulesStatus>empty(),
            Optional.of(NodeRulesStatus.STARTING),
            Optional.of(
                NodeRulesStatus.STARTING.withRings(
                    List.of(
                        new RingReport("eth0", IpFamily.IPV4, List.of("b", "c")),
                        new RingReport("eth0", IpFamily.IPV6, List.of("c"))))),
            Optional.of(
                NodeRulesStatus.STARTING.withPods(
                    Map.of(ADDRESS, PodReach.SILENT, ADDRESS.next(), PodReach.REMOTE))),
            Optional.of(
                new NodeRulesStatus(
                    "no nft", true, Set.of(ADDRESS), Set.of(ADDRESS.next()), paths)))) {
      var report =
          new SpeakerReport("a", new MemberId("a:1#1"), List.of(), false).withNodeRules(status);
      assertThat(ReplicatedCodecs.SPEAKER.read(ReplicatedCodecs.SPEAKER.write(report)))
          .isEqualTo(report);
    }
  }
}
