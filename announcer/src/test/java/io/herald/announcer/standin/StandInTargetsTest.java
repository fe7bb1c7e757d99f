package io.herald.announcer.standin;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.liveness.NodeStates;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.nodes.HeartbeatStatus;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.CheckReport;
import io.herald.model.report.CheckReport.Result;
import io.herald.model.report.SilentPath;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node "b" answers for two addresses of "a", as "c" does. */
class StandInTargetsTest {
  private static final IpAddress FIRST = IpAddress.parse("192.0.2.10");
  private static final IpAddress SECOND = IpAddress.parse("192.0.2.11");
  private static final Map<String, SpeakerReport> REPORTS =
      Map.of("a", report("a", 1), "c", report("c", 3));
  private static final Plan PLAN =
      Plan.of(new PlanVersion(1, 1), List.of(assignment(FIRST), assignment(SECOND)), List.of());

  private long now;
  private final List<StandInTarget> told = new ArrayList<>();
  private final NodeStates nodes = new NodeStates("b", true, () -> now);
  private final StandInTargets targets =
      new StandInTargets("b", nodes::states, () -> now, told::addAll);

  private static SpeakerReport report(String node, int number) {
    Link link =
        new Link(
            "eth0",
            2,
            MacAddress.parse("02:00:00:00:00:0" + number),
            true,
            true,
            List.of(Cidr.parse("192.0.2." + number + "/24")));
    return new SpeakerReport(
            node, new MemberId("192.0.2." + number + ":7946#1"), List.of(link), false)
        .withChecks(Optional.empty(), checks(Result.WORKS, List.of()));
  }

  private static CheckReport checks(Result result, List<SilentPath> silent) {
    return new CheckReport(result, CheckReport.KubeProxy.HEALTHY, Map.of(), silent);
  }

  private static Assignment assignment(IpAddress address) {
    return new Assignment(
        address,
        new TreeSet<>(List.of(new ServiceKey("default", address.toString()))),
        Stream.of("a", "b", "c").map(node -> new Candidate(node, LinkSelection.ALL)).toList(),
        1);
  }

  @BeforeEach
  void ownerIsAway() {
    nodes.heartbeat("a", HeartbeatStatus.HEARD, 0);
    nodes.heartbeat("c", HeartbeatStatus.HEARD, 0);
    now += Duration.ofMinutes(1).toNanos();
    nodes.heartbeat("a", HeartbeatStatus.NO_PROCESS, 0);
  }

  private StandInTarget follow(Set<IpAddress> elsewhere) {
    told.clear();
    targets.update(PLAN, REPORTS, planned -> !elsewhere.contains(planned.address()));
    assertThat(told).hasSize(1);
    return told.get(0);
  }

  @Test
  void ownerIsAway_othersAnswerAsWell() {
    assertThat(follow(Set.of()))
        .isEqualTo(
            new StandInTarget(
                "a",
                new NodeIdentity(IpAddress.parse("192.0.2.1"), REPORTS.get("a").links(), Set.of()),
                Map.of(FIRST, LinkSelection.ALL, SECOND, LinkSelection.ALL),
                Map.of(),
                REPORTS.get("c").links(),
                7946,
                new ProbeTurn(true, 0, 2, Duration.ofMillis(170)),
                true));
  }

  /** A stand-in announces each address that its target gains. */
  @ParameterizedTest
  @CsvSource({"SILENT, false", "NO_PROCESS, true"})
  void ownerGetsAnAddressAfterItsReturn_andIsAwayAgain_gainsItOnlyIfItsKernelAnswers(
      HeartbeatStatus away, boolean gains) {
    follow(Set.of(SECOND));
    nodes.heartbeat("a", HeartbeatStatus.HEARD, 0);
    now += Duration.ofSeconds(2).toNanos();
    assertThat(follow(Set.of()).addresses()).containsOnlyKeys(FIRST);

    nodes.heartbeat("a", away, 0);

    assertThat(follow(Set.of()).addresses().containsKey(SECOND)).isEqualTo(gains);
  }

  /** The test continues, because this node may be the first standby of the remaining address. */
  @Test
  void oneAddressMovedElsewhere_isLeftOut() {
    StandInTarget target = follow(Set.of(SECOND));
    assertThat(target.addresses()).containsOnlyKeys(FIRST);
    assertThat(target.otherStandIns()).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource({"LEAVING, true", "NO_PROCESS, true", "RESTARTED, true", "SILENT, false"})
  void repliesAreTested_unlessATakeoverIsUnderWay(HeartbeatStatus heartbeat, boolean tested) {
    nodes.heartbeat("a", HeartbeatStatus.HEARD, 0);
    now += Duration.ofMinutes(1).toNanos();
    nodes.heartbeat("a", heartbeat, 0);
    assertThat(follow(Set.of()).otherStandIns()).hasSize(tested ? 1 : 0);
  }

  /** The owner probes the LAN first, because another host may hold the new address. */
  @ParameterizedTest
  @CsvSource({"NO_PROCESS, true", "HEARD, false"})
  void newAddress_isAnsweredForOnlyUntilItsSpeakerIsBack(
      HeartbeatStatus heartbeat, boolean answered) {
    targets.update(
        Plan.of(PLAN.version(), List.of(assignment(FIRST)), List.of()),
        REPORTS,
        assignment -> true);
    nodes.heartbeat("a", heartbeat, 0);
    told.clear();

    targets.update(PLAN, REPORTS, assignment -> true);

    assertThat(told.stream().anyMatch(target -> target.addresses().containsKey(SECOND)))
        .isEqualTo(answered);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "another node retires, c a b, true, true, HEARD, true",
    "this node retires, b a c, true, false, HEARD, true",
    "nobody retires, c a b, false, true, HEARD, false",
    "another node is the successor, c b a, true, true, HEARD, false",
    "the address was taken over, c a b, true, false, HEARD, false",
    "the owner is away too, c a b, true, true, NO_PROCESS, false",
  })
  void standbyIsAway_isAnsweredForOnlyAsASuccessor(
      String what,
      String candidates,
      boolean retiring,
      boolean withOwner,
      HeartbeatStatus heartbeatOfC,
      boolean answered) {
    Assignment planned =
        new Assignment(
            FIRST,
            assignment(FIRST).services(),
            Stream.of(candidates.split(" "))
                .map(node -> new Candidate(node, LinkSelection.ALL))
                .toList(),
            1,
            retiring);
    nodes.heartbeat("c", heartbeatOfC, 0);

    targets.update(
        Plan.of(PLAN.version(), List.of(planned), List.of()), REPORTS, assignment -> withOwner);

    assertThat(told)
        .filteredOn(target -> target.node().equals("a"))
        .singleElement()
        .satisfies(
            target -> {
              assertThat(target.addresses()).isEmpty();
              assertThat(target.newClients().containsKey(FIRST)).isEqualTo(answered);
            });
  }

  @Test
  void ownerIsBack_isAnsweredForALittleLonger_andNoOtherStandInIsKnown() {
    nodes.heartbeat("a", HeartbeatStatus.HEARD, 0);
    StandInTarget target = follow(Set.of());
    assertThat(target.addresses()).containsOnlyKeys(FIRST, SECOND);
    assertThat(target.otherStandIns()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "WORKS, false, true",
    "UNKNOWN, false, false",
    "NOT_RUN, false, false",
    "WORKS, true, false"
  })
  void node_isAnsweredForBeforeItsFirstReply_onlyIfItsMacAddressesWereReached(
      Result result, boolean silentCard, boolean presumed) {
    var path = new SilentPath("a", "eth0", FIRST, false, Optional.empty(), Set.of());
    var reports =
        Map.of(
            "a", report("a", 1).withChecks(Optional.empty(), checks(result, List.of())),
            "c",
                report("c", 3)
                    .withChecks(
                        Optional.empty(),
                        checks(Result.WORKS, silentCard ? List.of(path) : List.of())));

    targets.update(PLAN, reports, planned -> true);

    assertThat(told).map(StandInTarget::presumedUp).containsExactly(presumed);
  }
}
