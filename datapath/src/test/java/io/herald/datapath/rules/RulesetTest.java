package io.herald.datapath.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.net.IpAddress;
import io.herald.actors.net.Link;
import io.herald.actors.net.MacAddress;
import io.herald.actors.nodes.HelloStatus;
import io.herald.actors.nodes.NodeStatus;
import io.herald.actors.nodes.NodeView;
import io.herald.actors.plan.DataPathStatus;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.spread.Backend;
import io.herald.actors.spread.Backend.Share;
import io.herald.actors.spread.SpreadAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The scripts as text. DataPathIT in the lab runs them in a kernel. */
class RulesetTest {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final DataPathStatus SETTLED = new DataPathStatus("", true, Set.of(), Set.of());

  private final Map<String, SpeakerReport> reports = new HashMap<>();
  private LocalView view = LocalView.of("a");
  private List<SpreadAddress> table = addresses(1, true);
  private @Nullable Ruleset ruleset;

  @BeforeEach
  void addNodes() {
    NODES.forEach(node -> report(node, Optional.of(SETTLED)));
  }

  private void report(String node, Optional<DataPathStatus> status) {
    Link link = new Link("eth0", 2, new MacAddress(NODES.indexOf(node) + 1), true, true, List.of());
    reports.put(
        node,
        new SpeakerReport(node, new Lane(node + ":1#1"), List.of(link), false)
            .withDataPath(status));
  }

  private static List<SpreadAddress> addresses(int count, boolean verified) {
    List<Backend> backends =
        NODES.stream()
            .map(
                node ->
                    new Backend(
                        node,
                        "eth0",
                        IpAddress.parse("10.0.0." + (NODES.indexOf(node) + 1)),
                        verified,
                        Share.ACTIVE))
            .toList();
    List<List<String>> buckets =
        IntStream.range(0, SpreadAddress.BUCKETS).mapToObj(i -> List.of(NODES.get(i % 3))).toList();
    return Stream.iterate(IpAddress.parse("10.9.0.1"), IpAddress::next)
        .limit(count)
        .map(address -> new SpreadAddress(address, true, false, 80, backends, buckets))
        .toList();
  }

  /** The transactions that follow when node b has this status. */
  private List<String> scripts(NodeStatus status) {
    var entry = new NodeView.Entry(status, 0, HelloStatus.UNKNOWN, false, false, "");
    view = view.next(table, reports, new NodeView(Map.of("b", entry), Set.of("b"), Map.of()));
    Target target = Target.of(table, reports, view, true);
    Ruleset current =
        ruleset == null ? new Ruleset(target.schema(), Set.of("netdev herald-spread-1")) : ruleset;
    ruleset = current;
    return Stream.generate(() -> current.next(target))
        .takeWhile(Optional::isPresent)
        .flatMap(Optional::stream)
        .toList();
  }

  @Test
  void newGeneration_isFilledInBatches_andThenReplacesTheOldOneAtOnce() {
    table = addresses(3 * Ruleset.MAX_BATCH, true);
    List<String> scripts = scripts(NodeStatus.UP);

    assertThat(scripts).hasSize(5);
    assertThat(scripts.subList(0, 4))
        .noneMatch(script -> script.contains("hook") || script.contains("herald-spread-1"));
    assertThat(scripts.get(4))
        .contains(
            "delete table netdev herald-spread-1",
            "herald-spread-2 ingress_2 { type filter hook ingress");
    assertThat(scripts(NodeStatus.UP)).isEmpty();
  }

  @Test
  void deadNode_costsOneSmallTransaction_evenWithAThousandAddresses() {
    table = addresses(1000, true);
    scripts(NodeStatus.UP);

    assertThat(scripts(NodeStatus.NODE_DOWN))
        .singleElement()
        .asString()
        .hasSizeLessThan(2000)
        .doesNotContain("10.0.0.2");
  }

  @Test
  void restartingSpeaker_keepsItsShare_butARebootedNodeWaitsForItsRules() {
    scripts(NodeStatus.UP);
    assertThat(scripts(NodeStatus.SPEAKER_DOWN)).isEmpty();

    scripts(NodeStatus.NODE_DOWN);
    assertThat(scripts(NodeStatus.RESTARTED)).isEmpty();
    report("b", Optional.of(DataPathStatus.STARTING));
    assertThat(scripts(NodeStatus.UP)).isEmpty();
    report("b", Optional.of(SETTLED));
    assertThat(scripts(NodeStatus.UP)).singleElement().asString().contains("10.0.0.2");
  }

  @Test
  void nodeThatTurnsOutToLackOnlyItsSpeaker_isNoLongerSkipped() {
    scripts(NodeStatus.NODE_DOWN);

    assertThat(scripts(NodeStatus.SPEAKER_DOWN)).singleElement().asString().contains("10.0.0.2");
  }

  @Test
  void speakerWithoutADataPath_stopsBalancing() {
    scripts(NodeStatus.UP);
    report("b", Optional.empty());

    assertThat(scripts(NodeStatus.UP))
        .singleElement()
        .asString()
        .startsWith("delete element netdev herald-spread-2 owners4")
        .doesNotContain("add");
  }

  @Test
  void unverifiedNode_passesNothingOn_andProbesThePeersThatHaveTheRules() {
    table = addresses(2, false);
    report(
        "b", Optional.of(new DataPathStatus("", true, Set.of(table.get(1).address()), Set.of())));

    assertThat(scripts(NodeStatus.UP)).noneMatch(script -> script.contains("10.0.0."));
    assertThat(PathProbe.due(table, reports, view))
        .containsExactly(new PathProbe("eth0", new MacAddress(2), table.get(1).address(), 80));
    assertThat(PathProbe.due(addresses(2, true), reports, view)).isEmpty();
  }
}
