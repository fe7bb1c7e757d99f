package io.herald.datapath.pods.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.pods.ledger.PodDecisions.Deletion;
import io.herald.model.net.Flow;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TargetedScheduleTest {
  private static final IpAddress POD = IpAddress.parse("10.244.0.1");

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # what                     | evidence   | entry   | detours reloaded | took (ms) | pause (ms)
          all is deleted             | DEAD_NODE  | IDLE    | false            | 10        |
          a connection works         | TERMINATED | WORKING | false            | 10        | 250
          the detours are reloaded   | SKIPPED    | IDLE    | true             | 10        | 250
          ... beside a large table   | SKIPPED    | IDLE    | true             | 1000      | 3000
          more connections may stall | STALLED    | IDLE    | false            | 10        | 1500
          ... beside a large table   | STALLED    | IDLE    | false            | 1000      | 20000
          """)
  void sweep_isRepeatedIfNeeded_afterAPause(
      String what, Evidence evidence, Flow.TcpState entry, boolean reloaded, int took, Long pause) {
    var pod = new ServicePod(LedgerScenario.ADDRESS, POD);
    var deletions = Set.of(new Deletion(pod, new ServicePort(Ports.TCP, 80), evidence));
    var schedule = new TargetedSchedule();
    assertThat(schedule.dueIn(deletions, 0)).isZero();
    var sweep =
        new Sweep(
            schedule.start(deletions, 0),
            deletions,
            address -> Optional.empty(),
            (a, b) -> false,
            0);
    long end = Duration.ofMillis(took).toNanos();

    sweep.visit(LedgerScenario.flow(Flow.TCP, 1, POD, true, entry));
    if (reloaded) {
      schedule.repeatDeletions();
    }
    schedule.recordSuccess(sweep, end);

    assertThat(schedule.dueIn(deletions, end))
        .isEqualTo(pause == null ? Long.MAX_VALUE : Duration.ofMillis(pause).toNanos());
  }
}
