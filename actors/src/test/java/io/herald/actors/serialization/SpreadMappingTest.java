package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.IpFamily;
import io.herald.actors.net.MacAddress;
import io.herald.actors.plan.DataPathStatus;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.PlanVersion;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.spread.Backend;
import io.herald.actors.spread.SpreadAddress;
import io.herald.actors.table.Table;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SpreadMappingTest {
  private static final IpAddress ADDRESS = IpAddress.parse("fd00::1");

  @Test
  void table_isReadAsItWasWritten() throws IOException {
    List<Backend> backends =
        Stream.of(Backend.Share.values())
            .map(
                share ->
                    new Backend(
                        share.name(), "eth0", ADDRESS.next(), share != Backend.Share.NONE, share))
            .toList();
    List<List<String>> buckets =
        IntStream.range(0, SpreadAddress.BUCKETS)
            .mapToObj(i -> List.of("ACTIVE", "DRAINING").subList(0, i % 3))
            .toList();
    var part =
        new Table.Part<>(
            new PlanVersion(2, 3),
            List.of(
                new SpreadAddress(ADDRESS, true, false, 443, backends, buckets),
                new SpreadAddress(ADDRESS.next(), false, true, 0, List.of(), buckets)));

    assertThat(ReplicatedBytes.SPREAD_PART.read(ReplicatedBytes.SPREAD_PART.write(part)))
        .isEqualTo(part);
  }

  @Test
  void report_tellsAStartingDataPathFromNone() throws IOException {
    var probes =
        Set.of(
            new DataPathStatus.Probe(new MacAddress(1), IpFamily.IPV4),
            new DataPathStatus.Probe(new MacAddress(2), IpFamily.IPV6));
    for (var status :
        List.of(
            Optional.<DataPathStatus>empty(),
            Optional.of(DataPathStatus.STARTING),
            Optional.of(new DataPathStatus("no nft", true, Set.of(ADDRESS), probes)))) {
      var report = new SpeakerReport("a", new Lane("a:1#1"), List.of(), false).withDataPath(status);
      assertThat(ReplicatedBytes.SPEAKER.read(ReplicatedBytes.SPEAKER.write(report)))
          .isEqualTo(report);
    }
  }
}
