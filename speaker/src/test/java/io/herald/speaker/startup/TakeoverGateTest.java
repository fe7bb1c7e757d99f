package io.herald.speaker.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.plan.PlanVersion;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeoverGateTest {
  @ParameterizedTest(name = "after {0}, the gate has opened {1} times")
  @CsvSource({
    "lane lane, 0",
    "plan plan, 0",
    "lane no-plan, 0",
    "lane plan, 1",
    "plan lane, 1",
    "lane plan plan lane, 1"
  })
  void opens_withShardAndPlan_once(String events, int expected) {
    var opened = new AtomicInteger();
    var gate = new TakeoverGate(opened::incrementAndGet);

    for (String event : events.split(" ", -1)) {
      switch (event) {
        case "lane" -> gate.recordShardStarted();
        case "plan" -> gate.recordPlan(new PlanVersion(1, 1));
        default -> gate.recordPlan(PlanVersion.NONE);
      }
    }

    assertThat(opened).hasValue(expected);
  }
}
