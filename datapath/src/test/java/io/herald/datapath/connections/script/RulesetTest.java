package io.herald.datapath.connections.script;

import static io.herald.datapath.ThreeNodes.SETTLED;
import static io.herald.datapath.ThreeNodes.addresses;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.ThreeNodes;
import io.herald.datapath.connections.routing.LocalView;
import io.herald.datapath.connections.routing.PathProbe;
import io.herald.datapath.connections.routing.PathProbePlan;
import io.herald.datapath.connections.routing.RuleLayout;
import io.herald.datapath.connections.routing.Target;
import io.herald.datapath.kernel.host.HostState;
import io.herald.datapath.kernel.script.SetChange;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.NodeStatus;
import io.herald.model.plan.AddressSet;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.spread.SpreadAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The scripts as text. DataPathIT in the lab runs them in a kernel. */
class RulesetTest {
  private final Map<String, SpeakerReport> reports = ThreeNodes.reports();
  private LocalView view = LocalView.of("a", ThreeNodes.TIMEOUT);
  private List<SpreadAddress> table = addresses(1, true);
  private @Nullable Ruleset ruleset;
  private long now;

  private void report(String node, Optional<NodeRulesStatus> status) {
    reports.put(node, reports.get(node).withNodeRules(status));
  }

  /** The transactions that follow when node b has this status. */
  private List<String> scripts(NodeStatus status) {
    view = view.next(table, reports, ThreeNodes.view(status), now);
    Target target =
        Target.of(
            table,
            Set.of(),
            Map.of(),
            reports,
            view,
            HostState.PLAIN,
            RuleLayout.Netfilter.DEFAULT);
    Ruleset current =
        ruleset == null ? new Ruleset(target.layout(), Set.of("netdev herald-spread-1")) : ruleset;
    ruleset = current;
    return Stream.generate(() -> current.advanceToward(target))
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
  void unusedRoutes_stayUntilTheNextChange() {
    scripts(NodeStatus.UP);
    String deletion = "delete element ip herald-spread-2 tcp_next";

    table = addresses(1, false);
    assertThat(scripts(NodeStatus.UP)).isNotEmpty().noneMatch(script -> script.contains(deletion));
    table = addresses(2, false);
    assertThat(scripts(NodeStatus.UP)).singleElement().asString().contains(deletion);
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
    report("b", Optional.of(NodeRulesStatus.STARTING));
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
        .contains("delete element netdev herald-spread-2 owners4")
        .doesNotContain("add");
  }

  @Test
  void unverifiedNode_forwardsNothing_andProbesThePeersThatHaveTheRules() {
    table = addresses(2, false);
    report("b", Optional.of(ThreeNodes.settled(Set.of(table.get(1).address()))));

    assertThat(scripts(NodeStatus.UP).stream().flatMap(String::lines))
        .filteredOn(line -> line.contains("10.0.0."))
        .allMatch(line -> line.contains(" peers4"));
    assertThat(
            PathProbePlan.of(
                    Target.of(
                        table,
                        Set.of(),
                        Map.of(),
                        reports,
                        view,
                        HostState.PLAIN,
                        RuleLayout.Netfilter.DEFAULT),
                    reports,
                    Set.of())
                .paths()
                .values())
        .containsExactly(
            List.of(
                new PathProbe(
                    "eth0",
                    new MacAddress(2),
                    table.get(1).address(),
                    ThreeNodes.WEB,
                    PathProbe.PATH_TTL)));
  }

  @Test
  void deadNodesConnections_areResetAfterTheGracePeriod_evenWithoutANewTable() {
    scripts(NodeStatus.UP);
    assertThat(scripts(NodeStatus.NODE_DOWN))
        .singleElement()
        .asString()
        .contains("add element ip herald-spread-2 incomplete");

    now += ThreeNodes.TIMEOUT.toNanos();

    assertThat(scripts(NodeStatus.NODE_DOWN))
        .singleElement()
        .asString()
        .startsWith("delete element ip herald-spread-2 incomplete");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void changedLayer2Addresses_needAScriptOnlyIfTheKernelRefusesThem(boolean accepts) {
    IpAddress first = IpAddress.parse("10.8.0.1");
    IpAddress second = first.next();
    Target before = withAddresses(Set.of(first));
    Target after = withAddresses(Set.of(second, IpAddress.parse("fd00::1")));
    Ruleset loaded = new Ruleset(before.layout(), Set.of());
    List<SetChange> offered = new ArrayList<>();
    Stream.generate(() -> loaded.advanceToward(before))
        .takeWhile(Optional::isPresent)
        .forEach(script -> {});

    loaded.offerAddresses(after, changes -> offered.addAll(changes) && accepts);

    assertThat(offered)
        .containsExactly(
            new SetChange(
                "ip herald-spread-1",
                "ordinary",
                AddressSet.copyOf(Set.of(first)),
                AddressSet.copyOf(Set.of(second))));
    assertThat(loaded.advanceToward(after).orElse(""))
        .isEqualTo(
            accepts
                ? ""
                : """
        delete element ip herald-spread-1 ordinary { 10.8.0.1 }
        add element ip herald-spread-1 ordinary { 10.8.0.2 }
        """);
    assertThat(loaded.advanceToward(after)).isEmpty();
  }

  @Test
  void manyLayer2Addresses_areLoadedInSeveralTransactions() {
    Set<IpAddress> all =
        Stream.iterate(IpAddress.parse("10.8.0.1"), IpAddress::next)
            .limit(7000)
            .collect(Collectors.toSet());
    Target target = withAddresses(all);
    Ruleset loaded = new Ruleset(target.layout(), Set.of());

    assertThat(
            Stream.generate(() -> loaded.advanceToward(target))
                .takeWhile(Optional::isPresent)
                .flatMap(script -> script.orElseThrow().lines())
                .filter(line -> line.startsWith("add element ip herald-spread-1 ordinary"))
                .map(line -> line.split(",", -1).length))
        .containsExactly(6400, 600);
  }

  private Target withAddresses(Set<IpAddress> movable) {
    return Target.of(
        table, movable, Map.of(), reports, view, HostState.PLAIN, RuleLayout.Netfilter.DEFAULT);
  }
}
