package io.herald.cluster.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.herald.cluster.Network;
import io.herald.cluster.onepod.Clients.Group;
import io.herald.cluster.onepod.Clients.Kind;
import io.herald.cluster.spread.EchoConnections;
import io.herald.cluster.spread.EchoConnections.Ending;
import io.herald.cluster.spread.EchoConnections.Outcome;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.LabException;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** Tests the parts of {@code bin/bench comparison} that need no cluster. */
@Tag("io")
class ComparisonTest {
  private static final long SECOND = 1_000_000_000L;

  @ParameterizedTest
  @EnumSource(Ending.class)
  void connection_reportsHowItEnded(Ending ending) throws IOException {
    var timeout = ending == Ending.HUNG ? Duration.ofMillis(100) : Duration.ofSeconds(30);
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var connections =
            new EchoConnections(
                Socket::new, (InetSocketAddress) server.getLocalSocketAddress(), timeout)) {
      server.setSoTimeout(30_000);
      connections.start(Duration.ZERO, progress -> progress.echoes() < 1);

      try (var pod = server.accept()) {
        serve(pod, ending);

        assertThat(connections.await())
            .extracting(Outcome::node, Outcome::ending)
            .containsExactly(tuple(ending == Ending.NOT_CONNECTED ? "" : "node1", ending));
      }
    }
  }

  private static void serve(Socket pod, Ending ending) throws IOException {
    if (ending == Ending.NOT_CONNECTED) {
      pod.close();
      return;
    }
    var out = pod.getOutputStream();
    out.write("pod node1 10.0.0.1\n".getBytes(StandardCharsets.US_ASCII));
    int received = pod.getInputStream().read();
    if (ending == Ending.RESET) {
      pod.setSoLinger(true, 0);
      pod.close();
    } else if (ending != Ending.HUNG) {
      out.write(ending == Ending.FINISHED ? received : '!');
    }
  }

  @Test
  void summary_countsEachEnding_andTimesResetsFromTheFault() {
    var finished = new Outcome("a", Ending.FINISHED, 65 * SECOND);
    var outcomes =
        List.of(
            finished,
            new Outcome("a", Ending.RESET, 11 * SECOND),
            new Outcome("b", Ending.RESET, 12 * SECOND),
            new Outcome("b", Ending.HUNG, 65 * SECOND),
            new Outcome("b", Ending.CLOSED, 9 * SECOND),
            new Outcome("", Ending.NOT_CONNECTED, SECOND));

    assertThat(Summaries.connections(outcomes, 5 * SECOND))
        .isEqualTo(
            "4 of 5 broke (2 reset after 6.0 to 7.0 s, 1 hung, 1 closed by the pod), and 1 more could not connect");
    assertThat(Summaries.connections(List.of(finished), 0)).isEqualTo("0 of 1 broke");
  }

  @Test
  void connectionThatStillWaits_countsAsHung_untilItsEchoArrives() throws IOException {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        var connections =
            new EchoConnections(
                Socket::new,
                (InetSocketAddress) server.getLocalSocketAddress(),
                Duration.ofDays(1))) {
      server.setSoTimeout(30_000);
      connections.start(Duration.ZERO, progress -> progress.echoes() < 1);

      try (var pod = server.accept()) {
        serve(pod, Ending.HUNG);
        assertThat(connections.haveEnded()).isFalse();
        assertThat(connections.outcomesSoFar())
            .extracting(Outcome::ending)
            .containsExactly(Ending.HUNG);

        pod.getOutputStream().write('.');
        connections.await();
        assertThat(connections.haveEnded()).isTrue();
        assertThat(connections.outcomesSoFar())
            .extracting(Outcome::ending)
            .containsExactly(Ending.FINISHED);
      }
    }
  }

  @Test
  void summaryByKind_joinsTheAddresses() {
    var groups =
        Map.of(
            new Group(Kind.LISTENING, "192.0.2.1"), List.of(new Outcome("", Ending.HUNG, 0)),
            new Group(Kind.TALKING, "192.0.2.1"), List.of(new Outcome("a", Ending.FINISHED, 0)),
            new Group(Kind.TALKING, "2001:db8::1"),
                List.of(new Outcome("a", Ending.RESET, SECOND)));

    assertThat(Summaries.byKind(groups, 0))
        .isEqualTo(
            "Connections, talking: 1 of 2 broke (1 reset after 1.0 s); listening: 1 of 1 broke (1 hung)");
  }

  @ParameterizedTest
  @EnumSource(Row.class)
  void rowsWithOnePod_runAfterTheIdleSpeakersAreMeasured(Row row) {
    assertThat(row.hasOnePod()).isEqualTo(row.toString().startsWith("one-pod-"));
  }

  @Test
  void rowFails_theReportGivesTheReason_andKeepsTheOtherRows() {
    var results = new Results("herald:1.2.3", "v1.34.1", Network.PLAIN, new ArrayList<>());

    results.add(
        Row.OTHER_SILENT,
        () -> {
          throw new LabException("no pod");
        });
    var line = results.add(Row.OTHER_POWER, () -> new Measurements.Result("8 of 2600", "None"));

    assertThat(line).hasToString("Another node loses power: 8 of 2600 requests failed. None");
    assertThat(results.allMeasured()).isFalse();
    assertThat(results.page()).contains("herald:1.2.3", "v1.34.1", "no pod", "8 of 2600");
    assertThat(Json.MAPPER.valueToTree(results).at("/lines/1/row").asText())
        .isEqualTo("OTHER_POWER");
  }

  @Test
  void idle_measuresTheProcessesThatStillRun() throws Exception {
    var ended = TestProcess.of("true").start();
    ended.waitFor();

    var text =
        IdleSpeakers.measure(
            List.of(ended.toHandle(), ProcessHandle.current()),
            Duration.ZERO,
            Duration.ofMillis(50));

    assertThat(text)
        .matches("[1-9]\\d+ MiB resident and [\\d.]+% of a core \\(1 speakers, [\\d.]+ minutes .*");
  }

  @Test
  void withoutKubeProxy_onlyThePowerLossAndTheProgramAreMeasured() {
    assertThat(command("--network", "cilium").rows())
        .containsExactly(Row.ANNOUNCER_POWER, Row.PROGRAM_COST, Row.CILIUM_L2, Row.CILIUM_L2_SHORT);
    assertThat(command().rows()).contains(Row.IDLE).noneMatch(Row::isWithoutHerald);
    assertThatThrownBy(command("--only", "cilium-l2")::rows)
        .hasMessage("--only: cilium-l2 is not measured with --network plain");
  }

  private static ComparisonCommand command(String... arguments) {
    return CommandLine.populateCommand(new ComparisonCommand(), arguments);
  }

  @Test
  void only_takesTheNamesThatTheHelpLists() {
    var command = new CommandLine(new ComparisonCommand());

    var parsed = command.parseArgs("--only", "announcer-power,idle");

    assertThat(command.getUsageMessage()).contains("announcer-power");
    assertThat(parsed.matchedOption("--only").<Iterable<Row>>getValue())
        .containsExactlyInAnyOrder(Row.ANNOUNCER_POWER, Row.IDLE);
  }
}
