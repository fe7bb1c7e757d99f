package io.herald.cluster.week;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.week.Application.Traffic;
import io.herald.cluster.week.Observation.Endpoint;
import io.herald.cluster.week.Observation.Probe;
import io.herald.cluster.week.Visit.Ending;
import io.herald.cluster.week.Visit.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Times are in seconds, and an empty one means never. Every client sends its last request at 50.
 */
class VerdictTest {
  private static final String ADDRESS = "192.168.1.210";
  private static final ServicePort PORT = port(Policy.Cluster);

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          case                              | kind       | ending   | at | withdrawn | left | ended | verdict
          the client leaves                 | CONNECTION | FINISHED | 50 |           |      |       | UNDISTURBED
          the pod says goodbye              | CONNECTION | CLOSED   | 50 | 40        | 51   | 50    | POD_ENDED
          the pod's end is not reported yet | CONNECTION | CLOSED   | 50 | 40        |      |       | POD_ENDED
          reset at the pod's end            | CONNECTION | RESET    | 50 | 40        | 51   | 51    | POD_ENDED
          reset on a running pod            | CONNECTION | RESET    | 50 |           |      |       | CUT
          reset during preStop              | CONNECTION | RESET    | 50 | 45        | 61   | 60    | CUT
          reset after a selector switch     | CONNECTION | RESET    | 50 | 49        | 49   |       | CUT
          hangs on a running pod            | CONNECTION | HUNG     | 58 |           |      |       | CUT
          hangs until the pod ends          | CONNECTION | RESET    | 57 | 40        | 57   | 56    | CUT
          hangs after the pod's end         | CONNECTION | HUNG     | 58 | 40        | 51   | 50    | LEFT_WAITING
          reset long after the pod's end    | CONNECTION | RESET    | 57 | 40        | 50   | 49    | LEFT_WAITING
          flow is silent after the end      | FLOW       | HUNG     | 58 | 40        | 51   | 50    | POD_ENDED
          flow after a selector switch      | FLOW       | REROUTED | 50 | 49        | 49   |       | POD_LEFT
          flow is rerouted during preStop   | FLOW       | REROUTED | 50 | 45        | 61   | 60    | CUT
          flow leaves a running pod         | FLOW       | REROUTED | 50 |           |      |       | CUT
          session leaves a terminating pod  | SESSION    | REROUTED | 50 | 49        | 61   | 60    | POD_LEFT
          session leaves a ready pod        | SESSION    | REROUTED | 50 | 55        | 61   | 60    | CUT
          """)
  void disturbance_isExcusedOnlyByTheClientsOwnPod(
      String name,
      Kind kind,
      Ending ending,
      int at,
      Integer withdrawn,
      Integer left,
      Integer ended,
      Verdict expected) {
    var own = new Endpoint("web", "own", "a", time(0), time(withdrawn), time(left), time(ended));
    var other = new Endpoint("web", "other", "a", time(0), time(49), time(49), time(49));
    var visit = new Visit(PORT, kind, "own", time(10), time(50), time(at), ending);
    var seen =
        new Observation(
            false, List.of(), List.of(), List.of(other, own), Set.of(), Set.of(), Set.of());

    assertThat(Verdict.of(visit, seen)).isEqualTo(expected);
  }

  /** The client's pod has vanished, and its successor becomes ready at the given time. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          case                        | rules | ending | ended | ready | verdict
          hangs with the rules        | true  | HUNG   | 50    | 53    | LEFT_WAITING
          hangs without the rules     | false | HUNG   | 50    | 53    | POD_VANISHED
          hangs while no pod is ready | true  | HUNG   | 50    | 80    | POD_VANISHED
          a retransmission is reset   | true  | RESET  | 50    | 53    | POD_ENDED
          hangs before the pod's end  | false | HUNG   | 60    | 53    | CUT
          """)
  void vanishedPod_mustEndItsConnectionsOnlyWithTheRules(
      String name, boolean rules, Ending ending, int ended, int ready, Verdict expected) {
    var never = Observation.NEVER;
    var endpoints =
        List.of(
            new Endpoint("web", "own", "a", time(0), time(ended), time(ended), time(ended)),
            new Endpoint("web", "next", "b", time(ready), never, never, never));
    var seen =
        new Observation(rules, List.of(), List.of(), endpoints, Set.of(), Set.of(), Set.of("own"));
    var visit = new Visit(PORT, Kind.CONNECTION, "own", time(10), time(50), time(63), ending);

    assertThat(Verdict.of(visit, seen)).isEqualTo(expected);
  }

  /** The client's pod is on node a, and keeps running. A second pod is on the given node. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          case                           | kind       | policy  | rules | event     | withdrawn | node | ready | verdict
          requested move                 | CONNECTION | Cluster | false | requested |           | b    | 0     | MOVE_REQUESTED
          requested move with rules      | CONNECTION | Cluster | true  | requested |           | b    | 0     | CUT
          requested move of a flow       | FLOW       | Cluster | true  | requested |           | b    | 0     | MOVE_REQUESTED
          last local pod                 | CONNECTION | Local   | false | none      | 49        | b    | 0     | LAST_LOCAL_POD_LOST
          its successor comes too late   | CONNECTION | Local   | false | none      | 49        | a    | 50    | LAST_LOCAL_POD_LOST
          last local pod with rules      | CONNECTION | Local   | true  | none      | 49        | b    | 0     | CUT
          last local pod of a flow       | FLOW       | Local   | true  | none      | 49        | b    | 0     | LAST_LOCAL_POD_LOST
          the node has another pod       | CONNECTION | Local   | false | none      | 49        | a    | 48    | CUT
          the local pod is still ready   | CONNECTION | Local   | false | none      | 55        | b    | 0     | CUT
          last pod with policy Cluster   | CONNECTION | Cluster | false | none      | 49        | b    | 0     | CUT
          the address or port is removed | CONNECTION | Cluster | true  | lost      |           | b    | 0     | PORT_LOST
          """)
  void threeExceptions_applyOnlyWhereTheyAreStated(
      String name,
      Kind kind,
      Policy policy,
      boolean rules,
      String event,
      Integer withdrawn,
      String node,
      int ready,
      Verdict expected) {
    var never = Observation.NEVER;
    var port = port(policy);
    var seen =
        new Observation(
            rules,
            List.of(),
            List.of(),
            List.of(
                new Endpoint("web", "own", "a", time(0), time(withdrawn), never, never),
                new Endpoint("web", "second", node, time(ready), never, never, never),
                new Endpoint("another-service", "third", "a", time(0), never, never, never)),
            Set.of(event.equals("requested") ? ADDRESS : "192.168.1.211"),
            event.equals("lost") ? Set.of(port) : Set.of(),
            Set.of());
    var visit = new Visit(port, kind, "own", time(10), time(50), time(50), Ending.RESET);

    assertThat(Verdict.of(visit, seen)).isEqualTo(expected);
  }

  /** Each character is a probe of one node's node port, at the seconds from 46 to 54. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          case                        | a         | b         | a pod ended | verdict
          both node ports work        | +++++++++ | +++++++++ |             | TURNED_AWAY
          only one node has a pod     | --------- | +++++++++ |             | TURNED_AWAY
          no node port works          | --------- | --------- |             | NODE_PORT_FAILED_TOO
          the pod changes its node    | ++++----- | -----++++ |             | NODE_PORT_FAILED_TOO
          the address follows late    | --------- | --+++++++ |             | TURNED_AWAY
          a pod ends between probes   | +++++++++ | +++++++++ | 49          | NODE_PORT_FAILED_TOO
          a pod has ended much sooner | +++++++++ | +++++++++ | 45          | TURNED_AWAY
          """)
  void newConnection_mayFailOnlyIfTheNodePortWould(
      String name, String a, String b, Integer ended, Verdict expected) {
    var probes = new ArrayList<Probe>();
    for (int i = 0; i < a.length(); i++) {
      probes.add(new Probe(PORT, "a", time(46 + i), a.charAt(i) == '+'));
      probes.add(new Probe(PORT, "b", time(46 + i), b.charAt(i) == '+'));
    }
    var pod = new Endpoint("web", "old", "a", time(0), time(ended), time(ended), time(ended));
    var visit =
        new Visit(PORT, Kind.CONNECTION, "", time(50), time(50), time(54), Ending.NOT_CONNECTED);
    var seen = new Observation(true, List.of(), probes, List.of(pod), Set.of(), Set.of(), Set.of());

    assertThat(Verdict.of(visit, seen)).isEqualTo(expected);
  }

  /** The visit is disturbed at second 50. Another connection is open from second 40 on. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          case                         | cilium | kind       | left | the other ends | verdict
          its pod was relabelled       | true   | CONNECTION | 49   | 60             | REROUTED_BY_CILIUM
          the same with kube-proxy     | false  | CONNECTION | 49   | 60             | CUT
          its pod is in the Service    | true   | CONNECTION |      | 60             | CUT
          a session, without a move    | true   | SESSION    |      | 60             | REROUTED_BY_CILIUM
          a session, and a reset       | true   | SESSION    |      | 50             | CUT
          a session, with kube-proxy   | false  | SESSION    |      | 60             | CUT
          """)
  void cilium_explainsOnlyWhatItDoesWithoutAMove(
      String name, boolean cilium, Kind kind, Integer left, int otherEnds, Verdict expected) {
    var pod = new Endpoint("web", "own", "a", time(0), time(left), time(left), Observation.NEVER);
    var other =
        new Visit(
            PORT, Kind.CONNECTION, "own", time(40), time(otherEnds), time(otherEnds), Ending.RESET);
    var seen =
        new Observation(
            false, List.of(other), List.of(), List.of(pod), Set.of(), Set.of(), Set.of(), cilium);

    assertThat(
            Verdict.of(
                new Visit(PORT, kind, "own", time(10), time(50), time(50), Ending.RESET), seen))
        .isEqualTo(expected);
  }

  @Test
  void violations_areGroupedByPortAndPod() {
    var visits =
        List.of(
            new Visit(PORT, Kind.CONNECTION, "new", time(1), time(9), time(9), Ending.RESET),
            new Visit(PORT, Kind.CONNECTION, "new", time(2), time(8), time(8), Ending.RESET),
            new Visit(PORT, Kind.CONNECTION, "new", time(3), time(7), time(7), Ending.FINISHED));
    var seen = new Observation(false, visits, List.of(), List.of(), Set.of(), Set.of(), Set.of());

    assertThat(Verdict.violations(seen))
        .containsExactly(
            "web at 192.168.1.210:7: 2 connections to new: cut (reset),"
                + " from 1970-01-01T00:00:08Z to 1970-01-01T00:00:09Z");
  }

  private static ServicePort port(Policy policy) {
    return new ServicePort("web", ADDRESS, 7, 30_007, policy, Traffic.TCP);
  }

  private static Instant time(Integer second) {
    return second == null ? Observation.NEVER : Instant.ofEpochSecond(second);
  }
}
