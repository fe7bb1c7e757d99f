package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TakeoverWarmUpTest {

  @Test
  void run_goesAllTheWayToATakeover() {
    assertThat(TakeoverWarmUp.run()).isInstanceOf(Decision.Provisional.class);
  }
}
