package io.herald.placement.routes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.BfdProfile;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.RouterReport;
import io.herald.model.routing.Routing;
import io.herald.model.testing.Peers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BfdRemovalTest {
  private static final List<String> NODES = List.of("a", "b", "c");

  /** Each step has its second, and the nodes whose sessions are down. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # what                       | steps                 | nodes with BFD after each
          the sessions stay up         | 0 -, 4 -, 5 -, 10 -   | bc,bc,c,
          the router resets them       | 0 -, 60 a, 61 -, 70 b | bc,bc,c,c
          a session does not come back | 0 -, 119 a, 120 a     | bc,bc,c
          a session is down anyway     | 0 c                   | b
          """)
  void profileIsRemovedAndDeleted(String what, String steps, String expected) {
    Optional<Integer> unset = Optional.empty();
    var profile = new BfdProfile("fast", unset, unset, unset, unset, false, false, unset);
    var removal = new BfdRemoval();
    Neighbors published = neighbors(Optional.of(profile));
    List<String> seen = new ArrayList<>();
    for (String step : steps.split(", ", -1)) {
      String[] words = step.split(" ", -1);
      published =
          removal.stagger(
              published,
              neighbors(Optional.empty()),
              routers(words[1]),
              Long.parseLong(words[0]) * 1_000_000_000);
      Routing routing = new Routing(published, List.of());
      assertThat(NODES).allMatch(node -> routing.of(node).peers().size() == 1);
      seen.add(
          NODES.stream()
              .filter(node -> routing.of(node).bfdProfiles().contains(profile))
              .collect(Collectors.joining()));
    }

    assertThat(String.join(",", seen)).isEqualTo(expected);
  }

  private static Neighbors neighbors(Optional<BfdProfile> profile) {
    var peer = Peers.peer("tor", "10.0.0.1").withBfdProfile(profile.map(BfdProfile::name));
    return new Neighbors(
        List.of(new Neighbors.PeerOfNodes(peer, new TreeSet<>(NODES))),
        profile.stream().toList(),
        "");
  }

  private static Routers routers(String down) {
    Map<String, RouterReport> reports = new HashMap<>();
    for (String node : NODES) {
      var session = new RouterReport.SessionState("tor", "10.0.0.1", "", !down.contains(node), "");
      reports.put(node, new RouterReport(node, "", List.of(), List.of(session)));
    }
    return Routers.of(reports);
  }
}
