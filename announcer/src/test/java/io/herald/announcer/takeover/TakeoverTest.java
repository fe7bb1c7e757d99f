package io.herald.announcer.takeover;

import static io.herald.announcer.takeover.LanProbeState.NOBODY;
import static io.herald.announcer.takeover.LanProbeState.NOT_PROBED;
import static io.herald.announcer.takeover.LanProbeState.OTHER_HOST;
import static io.herald.announcer.takeover.LanProbeState.PENDING;
import static io.herald.announcer.takeover.LanProbeState.PROXY;
import static io.herald.announcer.takeover.LanProbeState.SPEAKER;
import static io.herald.announcer.takeover.Row.ME;
import static io.herald.announcer.takeover.Row.row;
import static io.herald.model.nodes.NodeStatus.LEAVING;
import static io.herald.model.nodes.NodeStatus.NODE_DOWN;
import static io.herald.model.nodes.NodeStatus.RESTARTED;
import static io.herald.model.nodes.NodeStatus.SPEAKER_DOWN;
import static io.herald.model.nodes.NodeStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The plan's epoch is 5 throughout, unless a row says otherwise. Nodes: me, o(wner), s(tandby). */
class TakeoverTest {
  static Stream<Row> rows() {
    List<Row> rows = new ArrayList<>();
    basics(rows);
    planSaysMe(rows);
    resuming(rows);
    takeover(rows);
    holdingAndGivingBack(rows);
    planMovedAway(rows);
    notEligible(rows);
    unable(rows);
    restarted(rows);
    worseThanOthers(rows);
    return rows.stream();
  }

  private static void basics(List<Row> rows) {
    rows.add(row("no Service, silent").gives(yields("no Service holds it")));
    rows.add(row("no Service, answering").own(5).gives(yields("no Service holds it")));
    rows.add(
        row("no candidates, answering", List.of()).own(5).gives(yields("no node may announce it")));
    rows.add(row("no carrier, mine", ME, "o").own(5).noCarrier().gives(yields("no carrier")));
    rows.add(
        row("no carrier, owner dead", "o", ME)
            .owner(NODE_DOWN)
            .probe(NOBODY)
            .noCarrier()
            .gives(yields("no carrier")));
  }

  private static void planSaysMe(List<Row> rows) {
    rows.add(row("mine, silent", ME, "s").gives(new Decision.Announce(5, "planned")));
    rows.add(row("mine, answering", ME, "s").own(5).gives(new Decision.Announce(5, "planned")));
    rows.add(
        row("mine, the plan confirms a takeover", ME, "s")
            .own(4)
            .gives(new Decision.Announce(5, "planned")));
    rows.add(
        row("mine, handed over ahead of the plan", ME, "s")
            .own(7)
            .gives(
                new Decision.Provisional(
                    7, "planned, with an epoch that the plan does not have yet")));
    rows.add(
        row("mine, the competitor above died, silent", ME, "s")
            .standby(NODE_DOWN)
            .competitor("s", 6)
            .gives(new Decision.Probe("planned, superseding the earlier epoch 6")));
    rows.add(
        row("mine, the competitor above died, LAN asked", ME, "s")
            .standby(NODE_DOWN)
            .competitor("s", 6)
            .probe(NOBODY)
            .gives(new Decision.Provisional(7, "planned, superseding the earlier epoch 6")));
    rows.add(
        row("mine, the competitor above died, answering", ME, "s")
            .standby(NODE_DOWN)
            .own(5)
            .seen(6)
            .gives(new Decision.Provisional(7, "planned, superseding the earlier epoch 6")));
    Decision announce = new Decision.Announce(1, "planned, new to the LAN");
    rows.add(first(NOT_PROBED).gives(new Decision.Probe("planned, new to the LAN")));
    rows.add(first(PENDING).gives(new Decision.Hold("the LAN is asked: planned, new to the LAN")));
    rows.add(first(NOBODY).gives(announce));
    rows.add(first(SPEAKER).gives(announce));
    rows.add(first(OTHER_HOST).gives(yields("another host holds it")));
    rows.add(first(NOT_PROBED).own(1).gives(new Decision.Announce(1, "planned")));
  }

  /** This node has lost its address or its routes, and others have not. */
  private static void worseThanOthers(List<Row> rows) {
    String reason = "this node lacks an address or a route that others have";
    Decision giveWay = new Decision.AnswerUntilReplaced(reason);
    rows.add(row("lost for a moment", ME, "s").own(5).standby(UP).better("s").gives(giveWay));
    rows.add(
        row("lost for longer, a better one is heard", ME, "s")
            .own(5)
            .standby(UP)
            .outdoneBy("s")
            .gives(new Decision.HandOver("s", 6, reason)));
    rows.add(
        row("lost for longer, nobody is heard", ME, "s")
            .own(5)
            .standby(NODE_DOWN)
            .outdoneBy("s")
            .gives(giveWay));
    rows.add(
        row("lost for longer, who is heard lacks as much", ME, "o", "s")
            .own(5)
            .owner(UP)
            .standby(NODE_DOWN)
            .outdoneBy("s")
            .gives(giveWay));
    rows.add(
        row("a better one has taken over", ME, "s")
            .own(5)
            .standby(NODE_DOWN)
            .outdoneBy("s")
            .competitor("s", 6)
            .gives(yields("node s answers with epoch 6")));
    rows.add(
        row("all lack the same", ME, "s")
            .own(5)
            .standby(NODE_DOWN)
            .gives(new Decision.Announce(5, "planned")));
    rows.add(
        row("a standby that is worse, the owner seems dead", "o", ME)
            .owner(NODE_DOWN)
            .outdoneBy("o")
            .gives(new Decision.Probe("owner o is gone")));
    rows.add(
        row("a standby that is worse, and nobody answers", "o", ME)
            .owner(NODE_DOWN)
            .outdoneBy("o")
            .probe(NOBODY)
            .gives(new Decision.Provisional(6, "owner o is gone")));
  }

  /** The carrier is back, or the process has resumed after a pause or has just started. */
  private static void resuming(List<Row> rows) {
    Decision announce = new Decision.Announce(5, "planned, resuming after an interruption");
    rows.add(back(NOT_PROBED).gives(new Decision.Probe("planned, resuming after an interruption")));
    rows.add(
        back(PENDING)
            .gives(new Decision.Hold("the LAN is asked: planned, resuming after an interruption")));
    rows.add(
        back(SPEAKER)
            .gives(
                new Decision.Hold(
                    "a speaker answers on the LAN: planned, resuming after an interruption")));
    rows.add(back(NOBODY).gives(announce));
    rows.add(back(PROXY).gives(announce));
    rows.add(back(OTHER_HOST).gives(announce));
    rows.add(
        back(OTHER_HOST)
            .plan(1, ME, "s")
            .seen(1)
            .gives(new Decision.Announce(1, "planned, resuming after an interruption")));
    rows.add(back(OTHER_HOST).plan(1, ME, "s").gives(yields("another host holds it")));
    rows.add(back(SPEAKER).competitor("s", 6).gives(yields("node s answers with epoch 6")));
    rows.add(
        back(NOBODY)
            .standby(NODE_DOWN)
            .competitor("s", 6)
            .gives(new Decision.Provisional(7, "planned, superseding the earlier epoch 6")));
    rows.add(
        row("answering since, not resuming any more", ME, "s")
            .own(5)
            .resumes()
            .gives(new Decision.Announce(5, "planned")));
  }

  private static Row back(LanProbeState probe) {
    return row("mine, after a silence, LAN " + probe, ME, "s").resumes().probe(probe);
  }

  private static void takeover(List<Row> rows) {
    rows.add(row("owner alive", "o", ME).owner(UP).gives(yields("node o comes first")));
    rows.add(row("owner unknown", "o", ME).gives(yields("node o comes first")));
    rows.add(
        row("owner leaving", "o", ME)
            .owner(LEAVING)
            .gives(new Decision.Hold("the owner is leaving and hands over")));
    rows.add(row("owner away", "o", ME).owner(SPEAKER_DOWN).gives(yields("node o comes first")));
    rows.add(
        row("owner dead, the standby before me away", "o", "s", ME)
            .owner(NODE_DOWN)
            .standby(SPEAKER_DOWN)
            .gives(new Decision.Probe("owner o is gone")));
    rows.add(
        row("plan moved it, new owner away", "o", ME)
            .owner(SPEAKER_DOWN)
            .own(4)
            .gives(new Decision.Provisional(6, "owner o is gone")));
    rows.add(dead(NOT_PROBED).gives(new Decision.Probe("owner o is gone")));
    rows.add(dead(PENDING).gives(new Decision.Hold("the LAN is asked: owner o is gone")));
    rows.add(
        dead(SPEAKER).gives(new Decision.Hold("a speaker answers on the LAN: owner o is gone")));
    rows.add(dead(NOBODY).gives(new Decision.Provisional(6, "owner o is gone")));
    rows.add(dead(PROXY).gives(new Decision.Provisional(6, "owner o is gone")));
    rows.add(dead(OTHER_HOST).gives(new Decision.Provisional(6, "owner o is gone")));
    rows.add(
        row("owner dead, a standby before me", "o", "s", ME)
            .owner(NODE_DOWN)
            .standby(UP)
            .gives(yields("node s comes first")));
    rows.add(
        row("owner dead, a dead standby before me", "o", "s", ME)
            .owner(NODE_DOWN)
            .standby(NODE_DOWN)
            .gives(new Decision.Probe("owner o is gone")));
    rows.add(
        row("owner dead, an unheard standby before me", "o", "s", ME)
            .owner(NODE_DOWN)
            .gives(new Decision.Probe("owner o is gone")));
    rows.add(
        row("owner dead, a leaving standby before me", "o", "s", ME)
            .owner(NODE_DOWN)
            .standby(LEAVING)
            .gives(new Decision.Probe("owner o is gone")));
    rows.add(
        row("owner alive, a dead standby before me", "o", "s", ME)
            .owner(UP)
            .standby(NODE_DOWN)
            .gives(yields("node o comes first")));
    rows.add(
        row("owner and the one that took over dead", "o", "s", ME)
            .owner(NODE_DOWN)
            .standby(NODE_DOWN)
            .competitor("s", 6)
            .probe(NOBODY)
            .gives(new Decision.Provisional(7, "owner o is gone")));
    rows.add(
        row("no candidate, owner dead", "o", "s")
            .owner(NODE_DOWN)
            .gives(yields("not a candidate")));
  }

  private static void holdingAndGivingBack(List<Row> rows) {
    Decision holding =
        new Decision.Provisional(6, "keeping the takeover until the plan confirms it");
    rows.add(row("took over, owner dead", "o", ME).owner(NODE_DOWN).own(6).gives(holding));
    rows.add(row("took over, owner just back", "o", ME).owner(UP).own(6).gives(holding));
    rows.add(
        row("took over, owner back and settled", "o", ME)
            .owner(UP)
            .ownerSettled()
            .own(6)
            .gives(holding));
    rows.add(row("took over, owner leaving", "o", ME).owner(LEAVING).own(6).gives(holding));
    rows.add(row("took over, owner away", "o", ME).owner(SPEAKER_DOWN).own(6).gives(holding));
    rows.add(row("took over, owner unknown", "o", ME).own(6).gives(holding));
    rows.add(
        row("took over, the standby before me is back", "o", "s", ME)
            .owner(NODE_DOWN)
            .standby(UP)
            .own(6)
            .gives(holding));
    rows.add(
        row("took over, the owner's claim is older", "o", ME)
            .owner(UP)
            .own(6)
            .competitor("o", 5)
            .gives(holding));
    rows.add(
        row("took over, the owner still answers on the LAN", "o", ME)
            .owner(NODE_DOWN)
            .own(6)
            .probe(SPEAKER)
            .gives(new Decision.HandOver("o", 7, "the owner still answers on the LAN")));
    rows.add(
        row("took over, the owner has it back", "o", ME)
            .owner(UP)
            .ownerSettled()
            .own(6)
            .competitor("o", 7)
            .gives(yields("node o answers with epoch 7")));
  }

  private static void planMovedAway(List<Row> rows) {
    rows.add(
        row("moved to a speaker that is being replaced", "o", ME)
            .owner(LEAVING)
            .own(4)
            .gives(new Decision.HandOver("o", 5, "the plan says node o")));
    rows.add(
        row("just handed to a node that the older plan does not list", "o", "s")
            .owner(UP)
            .own(6)
            .gives(
                new Decision.Hold("the owner has handed it over, and the plan may be outdated")));
    rows.add(
        row("handed long ago to a node that the plan still does not list", "o", "s")
            .owner(UP)
            .ownerSettled()
            .own(6)
            .gives(new Decision.HandOver("o", 7, "the plan says node o")));
    rows.add(
        row("plan moved it, new owner alive", "o", ME)
            .owner(UP)
            .own(4)
            .gives(new Decision.HandOver("o", 5, "the plan says node o")));
    rows.add(
        row("plan moved it, new owner not heard yet", "o", ME)
            .own(4)
            .gives(new Decision.HandOver("o", 5, "the plan says node o")));
    rows.add(
        row("plan moved it, new owner dead", "o", ME)
            .owner(NODE_DOWN)
            .own(4)
            .gives(new Decision.Provisional(6, "owner o is gone")));
    rows.add(
        row("plan moved it, no candidate any more", "o", "s")
            .owner(UP)
            .own(4)
            .gives(new Decision.HandOver("o", 5, "the plan says node o")));
    rows.add(
        row("plan moved it, no candidate, owner dead", "o", "s")
            .owner(NODE_DOWN)
            .standby(UP)
            .own(4)
            .gives(new Decision.HandOver("s", 6, "the plan says node s")));
    rows.add(
        row("plan moved it, no candidate, all dead", "o", "s")
            .owner(NODE_DOWN)
            .standby(NODE_DOWN)
            .own(4)
            .gives(new Decision.Hold("nobody else can answer")));
    rows.add(
        row("same epoch, two owners by mistake", "o", ME)
            .owner(UP)
            .own(5)
            .gives(new Decision.HandOver("o", 6, "the plan says node o")));
  }

  private static void notEligible(List<Row> rows) {
    rows.add(row("not eligible, silent", ME, "s").notEligible().gives(yields("not eligible")));
    rows.add(
        row("not eligible, owner dead", "o", ME)
            .owner(NODE_DOWN)
            .probe(NOBODY)
            .notEligible()
            .gives(yields("not eligible")));
    rows.add(
        row("leaving, a standby lives", ME, "s")
            .standby(UP)
            .own(5)
            .notEligible()
            .gives(new Decision.HandOver("s", 6, "this node is not eligible")));
    rows.add(
        row("leaving, the new owner lives", "o", "s")
            .owner(UP)
            .own(4)
            .notEligible()
            .gives(new Decision.HandOver("o", 5, "this node is not eligible")));
    rows.add(
        row("leaving, nobody else", ME, "s")
            .standby(NODE_DOWN)
            .own(5)
            .notEligible()
            .gives(new Decision.Hold("nobody else can answer, though this node is not eligible")));
  }

  /** The node runs a new process that has not joined the cluster. */
  private static void restarted(List<Row> rows) {
    rows.add(
        row("owner restarted, first standby", "o", ME)
            .owner(RESTARTED)
            .gives(new Decision.Probe("owner o is gone")));
    rows.add(
        row("plan moved it to a node that still seems restarted", "o", ME)
            .owner(RESTARTED)
            .own(4)
            .gives(new Decision.Hold("the new owner's speaker has just started")));
    rows.add(
        row("restarted apart, claims on", ME, "s")
            .standby(RESTARTED)
            .competitor("s", 6)
            .gives(yields("node s answers with epoch 6")));
    rows.add(
        row("not handed to one that has not joined", ME, "s", "a")
            .standby(RESTARTED)
            .peer("a", UP)
            .own(5)
            .notEligible()
            .gives(new Decision.HandOver("a", 6, "this node is not eligible")));
  }

  /** The node is alive, but has no interface to answer on. */
  private static void unable(List<Row> rows) {
    rows.add(
        row("owner lost its interface, first standby", "o", ME, "s")
            .owner(UP)
            .unable("o")
            .gives(new Decision.Probe("owner o fails a check or has no usable interface")));
    rows.add(
        row("owner lost its interface, LAN asked", "o", ME, "s")
            .owner(UP)
            .unable("o")
            .probe(NOBODY)
            .gives(
                new Decision.Provisional(6, "owner o fails a check or has no usable interface")));
    rows.add(
        row("owner lost its interface, second standby", "o", "s", ME)
            .owner(UP)
            .standby(UP)
            .unable("o")
            .gives(yields("node s comes first")));
    rows.add(
        row("owner and first standby lost theirs", "o", "s", ME)
            .owner(UP)
            .standby(UP)
            .unable("o")
            .unable("s")
            .gives(new Decision.Probe("owner o fails a check or has no usable interface")));
    rows.add(
        row("not given back to an owner that could not answer", "o", ME)
            .owner(UP)
            .ownerSettled()
            .unable("o")
            .own(6)
            .gives(new Decision.Provisional(6, "keeping the takeover until the plan confirms it")));
    rows.add(
        row("not handed to a standby that could not answer", ME, "s", "a")
            .standby(UP)
            .peer("a", UP)
            .unable("s")
            .own(5)
            .notEligible()
            .gives(new Decision.HandOver("a", 6, "this node is not eligible")));
  }

  private static Row first(LanProbeState probe) {
    return row("mine, new, LAN " + probe, 1, ME, "s").probe(probe);
  }

  private static Row dead(LanProbeState probe) {
    return row("owner dead, LAN " + probe, "o", ME, "s").owner(NODE_DOWN).probe(probe);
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
