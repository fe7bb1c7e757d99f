package io.herald.cluster.trouble;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BoundTest {

  /**
   * Each row has two steps, and the second ends some time after the first. All values are in
   * seconds.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the API server was not away     | 90  | 150 | POWER | 10 | KILL           | 90
          it is just back                 | 90  | 150 | POWER | 10 | API            | 150
          it came back a step ago         | 90  | 150 | API   | 10 | SERVICES       | 140
          it came back long ago           | 90  | 150 | API   | 70 | SERVICES       | 90
          it was away again               | 90  | 150 | API   | 70 | API            | 150
          writes were refused             | 90  | 150 | POWER | 10 | REFUSED_WRITES | 150
          writes were only slow           | 90  | 150 | POWER | 10 | SLOW_WRITES    | 90
          the limit is longer anyway      | 180 | 150 | POWER | 10 | API            | 180
          nobody lags behind, as in a lab | 90  | 0   | POWER | 10 | API            | 90
          """)
  void bound_isLonger_onlyWhileKubernetesMayLag(
      String what, int limit, int catchingUp, Trouble first, int later, Trouble second, int is) {
    var bound = new Bound(Duration.ofSeconds(limit), Duration.ofSeconds(catchingUp));
    bound.after(step(first), 0);

    assertThat(bound.after(step(second), Duration.ofSeconds(later).toNanos()))
        .as(what)
        .hasSeconds(is);
  }

  @Test
  void failover_isDueBeforeKubernetesNotices_unlessItLags() {
    var bound = new Bound(Duration.ofSeconds(90), Duration.ofSeconds(150));
    assertThat(bound.failover(0)).hasSeconds(40);

    bound.after(step(Trouble.API), 0);
    assertThat(bound.failover(Duration.ofSeconds(50).toNanos())).hasSeconds(100);
    assertThat(new Bound(Duration.ofSeconds(10), Duration.ZERO).failover(0)).hasSeconds(10);
  }

  private static Step step(Trouble trouble) {
    return new Step(1, List.of(new Step.Hit(trouble, 0)), Duration.ZERO, Duration.ZERO);
  }
}
