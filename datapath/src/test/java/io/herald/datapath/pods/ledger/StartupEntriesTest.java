package io.herald.datapath.pods.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StartupEntriesTest {
  private static final IpAddress ADDRESS = IpAddress.parse("10.9.0.1");
  private static final IpAddress OLD = IpAddress.parse("10.244.1.2");
  private static final IpAddress NEW = IpAddress.parse("10.244.1.3");
  private static final IpAddress UNREADY = IpAddress.parse("10.244.1.4");

  private final StartupEntries entries = new StartupEntries();

  private static List<NodeRulesAddress> table(IpAddress ready) {
    var pods = List.of(new NodeRulesAddress.Pod(ready, 8080, "a"));
    var ports = List.of(new NodeRulesAddress.Port(ThreeNodes.WEB, false, false, pods));
    return List.of(
        new NodeRulesAddress(
            ADDRESS, false, List.of(), ports, Optional.empty(), Optional.of(Set.of(UNREADY))));
  }

  private static long seconds(int count) {
    return Duration.ofSeconds(count).toNanos();
  }

  @Test
  void entriesThatLeadToNoPodOfTheService_areDeleted() {
    var unwanted = entries.due(table(NEW), 0).orElseThrow();

    assertThat(List.of(OLD, ADDRESS, NEW, UNREADY))
        .filteredOn(pod -> unwanted.test(new Destination(ADDRESS, 80, pod)))
        .containsExactly(OLD, ADDRESS);
    assertThat(unwanted.test(new Destination(ADDRESS, 81, OLD)))
        .as("a port that is not listed")
        .isFalse();
  }

  @Test
  void searchIsRepeatedForEachNewTable_untilTheKubeletHasReported() {
    assertThat(entries.due(List.of(), 0)).isEmpty();
    assertThat(entries.due(table(OLD), seconds(100))).isPresent();
    assertThat(entries.due(table(OLD), seconds(110))).isEmpty();
    assertThat(entries.due(table(NEW), seconds(210))).isPresent();
    assertThat(entries.due(table(OLD), seconds(211))).as("too soon").isEmpty();
    assertThat(entries.due(table(OLD), seconds(221))).as("too late").isEmpty();
  }
}
