package io.herald.cluster.week;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.cluster.spread.Target.Policy;
import io.herald.cluster.week.Application.Traffic;
import io.herald.cluster.week.Event.Type;
import io.herald.cluster.week.Observation.Endpoint;
import io.herald.cluster.week.Observation.Probe;
import io.herald.cluster.week.Visit.Ending;
import io.herald.cluster.week.Visit.Kind;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Times are in seconds, and an empty one means never. Every client reaches the pod "own" through
 * node a, and sends its last request at 50. An event is written as its type, subject, beginning and
 * end.
 */
class VerdictTest {
  private static final ServicePort PORT = port(Policy.Cluster, Traffic.TCP);

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          case                             | kind       | ending        | twin     | verdict
          the client leaves                | CONNECTION | FINISHED      | FINISHED | UNDISTURBED
          only the twin breaks             | CONNECTION | FINISHED      | HUNG     | UNDISTURBED
          the pod says goodbye to both     | CONNECTION | CLOSED        | CLOSED   | TWIN_BROKE_TOO
          both hang                        | CONNECTION | HUNG          | HUNG     | TWIN_BROKE_TOO
          the client is told, the twin not | CONNECTION | RESET         | HUNG     | TWIN_BROKE_TOO
          the twin is told, the client not | CONNECTION | HUNG          | CLOSED   | LEFT_WAITING
          only the client is reset         | CONNECTION | RESET         | FINISHED | CUT
          only the client hangs            | CONNECTION | HUNG          | FINISHED | CUT
          no twin reached the pod          | CONNECTION | RESET         |          | NO_TWIN
          no pod answered                  | CONNECTION | NOT_CONNECTED |          | NOT_CONNECTED
          both flows change their pod      | FLOW       | REROUTED      | REROUTED | TWIN_BROKE_TOO
          only one flow changes its pod    | FLOW       | REROUTED      | FINISHED | CUT
          only one session changes its pod | SESSION    | REROUTED      | FINISHED | CUT
          """)
  void client_mayBreakOnlyIfItsTwinDoes(
      String name, Kind kind, Ending ending, Ending twin, Verdict expected) {
    var seen = seen(false, List.of(), null);

    assertThat(Verdict.of(visit(PORT, kind, 10, ending, twin), seen)).isEqualTo(expected);
  }

  /** The twin goes on. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          case                            | kind       | ending   | begun | rules | event                          | verdict
          requested move                  | CONNECTION | RESET    | 10    | false | MOVE_REQUESTED 10.0.0.1 49 99  | MOVE_REQUESTED
          requested move with rules       | CONNECTION | RESET    | 10    | true  | MOVE_REQUESTED 10.0.0.1 49 99  | CUT
          requested move of a flow        | FLOW       | REROUTED | 10    | true  | MOVE_REQUESTED 10.0.0.1 49 99  | MOVE_REQUESTED
          the request comes later         | CONNECTION | RESET    | 10    | false | MOVE_REQUESTED 10.0.0.1 52 99  | CUT
          a request for another address   | CONNECTION | RESET    | 10    | false | MOVE_REQUESTED 10.0.0.2 49 99  | CUT
          a connection in a silence       | CONNECTION | RESET    | 10    | false | SILENT a 49 52                 | CUT
          a flow in a silence             | FLOW       | REROUTED | 10    | false | SILENT a 49 52                 | CUT
          a flow and a paused proxy       | FLOW       | REROUTED | 10    | false | PROXY_PAUSED a 40 60           | CUT
          a flow and a paused speaker     | FLOW       | REROUTED | 10    | false | PAUSED a 49 52                 | CUT
          a session in a silence          | SESSION    | REROUTED | 10    | true  | SILENT a 49 52                 | CUT
          """)
  void event_excusesOnlyTheMovesThatItMayCause(
      String name,
      Kind kind,
      Ending ending,
      int begun,
      boolean rules,
      String event,
      Verdict expected) {
    var visit = visit(PORT, kind, begun, ending, Ending.FINISHED);

    assertThat(Verdict.of(visit, seen(rules, List.of(), event))).isEqualTo(expected);
  }

  /** The twin goes on. The client's pod is on node a, and a second pod is on the given node. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          case                           | kind       | policy  | rules | withdrawn | node | ready | verdict
          last local pod                 | CONNECTION | Local   | false | 49        | b    | 0     | LAST_LOCAL_POD_LOST
          it was lost long ago           | CONNECTION | Local   | false | 30        | b    | 0     | LAST_LOCAL_POD_LOST
          its successor comes too late   | CONNECTION | Local   | false | 49        | a    | 50    | LAST_LOCAL_POD_LOST
          its successor came long ago    | CONNECTION | Local   | false | 30        | a    | 35    | CUT
          last local pod with rules      | CONNECTION | Local   | true  | 49        | b    | 0     | CUT
          last local pod of a flow       | FLOW       | Local   | true  | 49        | b    | 0     | LAST_LOCAL_POD_LOST
          the node has another pod       | CONNECTION | Local   | false | 49        | a    | 48    | CUT
          the local pod is still ready   | CONNECTION | Local   | false | 55        | b    | 0     | CUT
          last pod with policy Cluster   | CONNECTION | Cluster | false | 49        | b    | 0     | CUT
          """)
  void lastLocalPod_excusesOnlyWhatTheRulesCannotPreserve(
      String name,
      Kind kind,
      Policy policy,
      boolean rules,
      int withdrawn,
      String node,
      int ready,
      Verdict expected) {
    var endpoints =
        List.of(
            new Endpoint("web", "own", "a", time(0), time(withdrawn)),
            new Endpoint("web", "second", node, time(ready), Observation.NEVER),
            new Endpoint("another-service", "third", "a", time(0), Observation.NEVER));
    var visit = visit(port(policy, Traffic.TCP), kind, 10, Ending.RESET, Ending.FINISHED);

    assertThat(Verdict.of(visit, seen(rules, endpoints, null))).isEqualTo(expected);
  }

  /** The client's pod has vanished, and its twin hangs. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          case                        | rules | ending | successor | further event    | verdict
          hangs with the rules        | true  | HUNG   | 53        |                  | LEFT_WAITING
          hangs without the rules     | false | HUNG   | 53        |                  | TWIN_BROKE_TOO
          hangs while no pod is ready | true  | HUNG   | 80        |                  | TWIN_BROKE_TOO
          hangs while a speaker does  | true  | HUNG   | 53        | ,PAUSED a 50 58  | TWIN_BROKE_TOO
          a retransmission is reset   | true  | RESET  | 53        |                  | TWIN_BROKE_TOO
          """)
  void vanishedPod_mustEndItsConnectionsOnlyWithTheRules(
      String name, boolean rules, Ending ending, int ready, String further, Verdict expected) {
    var successor = new Endpoint("web", "next", "b", time(ready), Observation.NEVER);
    var seen =
        seen(rules, List.of(successor), "VANISHED own 50 99" + (further == null ? "" : further));

    assertThat(Verdict.of(visit(PORT, Kind.CONNECTION, 10, ending, Ending.HUNG), seen))
        .isEqualTo(expected);
  }

  @Test
  void lostPort_excusesEverything() {
    var visit = visit(PORT, Kind.CONNECTION, 10, Ending.RESET, Ending.FINISHED);
    var seen =
        new Observation(
            true, List.of(visit), probes(PORT, "+bbbbbb+"), List.of(), Set.of(), Set.of(PORT));

    assertThat(Verdict.violations(seen)).isEmpty();
  }

  /**
   * There are four probes per second from 50 on. A plus is an answer through node a, a minus a
   * failure everywhere, and a letter a failure while that node's port works. The pod "own" is on
   * node c, and is ready until the given time.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          case                               | probes                          | traffic  | rules | withdrawn | event                | violation
          dark for 6.9 s around a pod's end  | +bbbbbbbbbbbbbbbbbbbbbbbbbbbb+  | TCP      | true  | 53        |                      | true
          dark for more than a second        | +bbbbbb+                        | TCP      | true  |           |                      | true
          dark for a second                  | +bbbbb+                         | TCP      | true  |           |                      | false
          no node port works                 | +------------+                  | TCP      | true  |           |                      | false
          the address follows in time        | +--------bbb+                   | TCP      | true  |           |                      | false
          the address follows late           | +--------bbbbbbb+               | TCP      | true  |           |                      | true
          some pods are dead                 | +bb-b+cbbc-bb+                  | TCP      | true  |           |                      | false
          a takeover waits                   | +bbbbbbbbbbbbbb+                | TCP      | false |           | SILENT a 50 53       | false
          the rules need no wait             | +bbbbbbbbbbbbbb+                | TCP      | true  |           | SILENT a 50 53       | true
          UDP flows need it                  | +bbbbbbbbbbbbbb+                | UDP      | true  |           | SILENT a 50 53       | false
          another node is silent             | +bbbbbbbbbbbbbb+                | TCP      | false |           | SILENT c 50 53       | true
          the outage outlasts the silence    | +bbbbbbbbbbbbbb+                | TCP      | false |           | SILENT a 50 51       | true
          the owner's proxy is paused        | +bbbbbbbbbbbbbb+                | TCP      | true  |           | PROXY_PAUSED a 40 60 | false
          only a paused proxy answers        | +bbbbbbbbbbbbbb+                | TCP      | true  |           | PROXY_PAUSED b 40 60 | false
          a third proxy is paused            | +bbbbbbbbbbbbbb+                | TCP      | true  |           | PROXY_PAUSED c 40 60 | true
          a busy pod is still ready          | +bbbbbbbbbbbbbb+                | AFFINITY | true  | 53        | BUSY own 50 70       | false
          a busy pod is no longer ready      | +bbbbbbbbbbbbbb+                | AFFINITY | true  | 51        | BUSY own 48 70       | true
          affinity to a pod on a silent node | +bbbbbbbbbbbbbb+                | AFFINITY | true  |           | SILENT c 50 53       | false
          no pod is ready after an outage    | +bbbbbbbbbbbbbb+                | TCP      | true  | 50        | API_AWAY - 0 60      | false
          a pod is ready after an outage     | +bbbbbbbbbbbbbb+                | TCP      | true  |           | API_AWAY - 0 60      | true
          """)
  void address_mayFailForASecondLongerThanANodePort(
      String name,
      String probes,
      Traffic traffic,
      boolean rules,
      Integer withdrawn,
      String event,
      boolean violation) {
    var pods = List.of(new Endpoint("web", "own", "c", time(0), time(withdrawn)));
    var seen =
        new Observation(
            rules,
            List.of(),
            probes(port(Policy.Cluster, traffic), probes),
            pods,
            events(event),
            Set.of());

    assertThat(Verdict.violations(seen)).hasSize(violation ? 1 : 0);
  }

  @Test
  void violations_areGroupedByPortAndPod() {
    var visits =
        List.of(
            visit(PORT, Kind.CONNECTION, 1, Ending.RESET, Ending.FINISHED),
            visit(PORT, Kind.CONNECTION, 2, Ending.RESET, Ending.FINISHED),
            visit(PORT, Kind.CONNECTION, 3, Ending.FINISHED, Ending.FINISHED));
    var seen =
        new Observation(false, visits, probes(PORT, "+bbbbbbb"), List.of(), Set.of(), Set.of());

    assertThat(Verdict.violations(seen))
        .containsExactly(
            "web at 10.0.0.1:7: 2 connections to own: cut (reset),"
                + " from 1970-01-01T00:00:50Z to 1970-01-01T00:00:50Z",
            "web at 10.0.0.1:7: new clients failed for 1500 ms from 1970-01-01T00:00:50.250Z,"
                + " while the node port of b worked");
  }

  private static Visit visit(ServicePort port, Kind kind, int begun, Ending ending, Ending twin) {
    var ended = time(ending == Ending.HUNG ? 66 : 50);
    return new Visit(
        port, kind, "own", "a", time(begun), time(50), ended, ending, Optional.ofNullable(twin));
  }

  private static List<Probe> probes(ServicePort port, String results) {
    var probes = new ArrayList<Probe>();
    for (int i = 0; i < results.length(); i++) {
      char result = results.charAt(i);
      var owner = Optional.of("a").filter(any -> result == '+');
      var working = Character.isLetter(result) ? Set.of("" + result) : Set.<String>of();
      probes.add(new Probe(port, time(50).plusMillis(250L * i), result == '+', owner, working));
    }
    return probes;
  }

  private static Observation seen(boolean rules, List<Endpoint> endpoints, String events) {
    return new Observation(rules, List.of(), List.of(), endpoints, events(events), Set.of());
  }

  private static Set<Event> events(String text) {
    return Stream.ofNullable(text)
        .flatMap(all -> Stream.of(all.split(",")))
        .map(each -> each.split(" "))
        .map(
            words ->
                new Event(
                    Type.valueOf(words[0]),
                    words[1],
                    time(Integer.valueOf(words[2])),
                    time(Integer.valueOf(words[3]))))
        .collect(Collectors.toSet());
  }

  private static ServicePort port(Policy policy, Traffic traffic) {
    return new ServicePort("web", "10.0.0.1", 7, 30_007, policy, traffic);
  }

  private static Instant time(Integer second) {
    return second == null ? Observation.NEVER : Instant.ofEpochSecond(second);
  }
}
