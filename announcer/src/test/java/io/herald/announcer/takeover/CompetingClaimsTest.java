package io.herald.announcer.takeover;

import static io.herald.announcer.takeover.LanProbeState.NOBODY;
import static io.herald.announcer.takeover.Row.ME;
import static io.herald.announcer.takeover.Row.row;
import static io.herald.model.nodes.NodeStatus.NODE_DOWN;
import static io.herald.model.nodes.NodeStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Two claims on one address. The plan's epoch is 5 throughout. Nodes: me, o(wner), s(tandby). */
class CompetingClaimsTest {
  static Stream<Row> rows() {
    List<Row> rows = new ArrayList<>();
    competitors(rows);
    inDoubt(rows);
    return rows.stream();
  }

  private static void competitors(List<Row> rows) {
    rows.add(
        row("competitor took over, mine by plan, silent", ME, "s")
            .standby(UP)
            .competitor("s", 6)
            .gives(yields("node s answers with epoch 6")));
    rows.add(
        row("competitor took over, answering", ME, "s")
            .standby(UP)
            .own(5)
            .competitor("s", 6)
            .gives(yields("node s answers with epoch 6")));
    rows.add(
        row("competitor of unknown node took over", ME, "s")
            .own(5)
            .competitor("s", 6)
            .gives(yields("node s answers with epoch 6")));
    rows.add(
        row("both took over with one epoch, the higher name stands", "o", ME, "s")
            .owner(NODE_DOWN)
            .own(6)
            .competitor("s", 6)
            .gives(yields("node s answers with epoch 6")));
    rows.add(
        row("both took over with one epoch, the lower name yields", "o", "a", ME)
            .owner(NODE_DOWN)
            .peer("a", UP)
            .own(6)
            .competitor("a", 6)
            .gives(new Decision.Provisional(6, "keeping the takeover until the plan confirms it")));
    rows.add(
        row("two answer with the plan's epoch, the higher name stands", ME, "o")
            .owner(UP)
            .own(5)
            .competitor("o", 5)
            .gives(yields("node o answers with epoch 5")));
    rows.add(
        row("two answer with the plan's epoch, the lower name yields", ME, "a")
            .peer("a", UP)
            .own(5)
            .competitor("a", 5)
            .gives(new Decision.Announce(5, "planned")));
    rows.add(
        row("the plan's new word stands against a claim above our old one", ME, "o")
            .owner(UP)
            .own(3)
            .competitor("o", 4)
            .gives(new Decision.Announce(5, "planned")));
    rows.add(
        row("a suspected node is heard of, answering", ME, "s")
            .standby(NODE_DOWN)
            .own(5)
            .competitor("s", 6)
            .gives(yields("node s answers with epoch 6")));
  }

  /** Adds rows for addresses that a node took over while most other nodes appeared dead to it. */
  private static void inDoubt(List<Row> rows) {
    rows.add(
        row("ours in doubt, the owner answers after all", "o", ME)
            .owner(UP)
            .own(6)
            .ownInDoubt()
            .competitor("o", 5)
            .gives(yields("node o answers with epoch 5")));
    rows.add(
        row("ours in doubt, nobody objects", "o", ME)
            .owner(UP)
            .own(6)
            .ownInDoubt()
            .gives(new Decision.Provisional(6, "keeping the takeover until the plan confirms it")));
    rows.add(
        row("theirs in doubt", "o", ME, "s")
            .owner(NODE_DOWN)
            .own(6)
            .competitor("s", 9)
            .competitorInDoubt()
            .gives(new Decision.Provisional(6, "keeping the takeover until the plan confirms it")));
    rows.add(
        row("both in doubt, the higher epoch stands", "o", ME, "s")
            .owner(NODE_DOWN)
            .own(6)
            .ownInDoubt()
            .competitor("s", 7)
            .competitorInDoubt()
            .gives(yields("node s answers with epoch 7")));
    rows.add(
        row("theirs in doubt, mine by plan", ME, "s")
            .standby(UP)
            .own(5)
            .competitor("s", 9)
            .competitorInDoubt()
            .gives(new Decision.Provisional(10, "planned, superseding the earlier epoch 9")));
    rows.add(
        row("theirs in doubt, the owner is dead, silent", "o", ME, "s")
            .owner(NODE_DOWN)
            .standby(UP)
            .competitor("s", 9)
            .competitorInDoubt()
            .probe(NOBODY)
            .gives(new Decision.Provisional(10, "owner o is gone")));
  }

  @ParameterizedTest
  @MethodSource("rows")
  void decide_row_isAsExpected(Row row) {
    assertThat(Takeover.decide(row.situation())).isEqualTo(row.expected());
  }

  private static Decision yields(String reason) {
    return new Decision.StopAnswering(reason);
  }
}
