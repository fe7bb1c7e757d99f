package io.herald.placement.plan;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PlacementStartTest {

  private final PlacementStart start = new PlacementStart();

  @Test
  void allSpeakersHaveReported_startsImmediatelyAndContinues() {
    assertThat(start.tryStart(3, true, false)).isTrue();
    assertThat(start.tryStart(2, false, false)).as("who is lost later holds up nothing").isTrue();
    assertThat(start.hasStarted()).isTrue();
  }

  @Test
  void aReportIsMissing_waits() {
    assertThat(start.tryStart(1, false, false)).isFalse();
    assertThat(start.hasStarted()).isFalse();
    start.endWait();
    assertThat(start.tryStart(1, false, false)).isTrue();
  }

  @Test
  void noSpeakerHasReported_doesNotStart() {
    start.endWait();
    assertThat(start.tryStart(0, true, false)).isFalse();
    assertThat(start.hasStarted()).isFalse();
    assertThat(start.tryStart(1, true, false)).isTrue();
    assertThat(start.tryStart(0, true, false)).as("nor later").isFalse();
  }

  @Test
  void speakerStartsSlowlyInAMigration_waitsLongerButNotForever() {
    for (int i = 0; i < PlacementStart.WAITS_IN_A_MIGRATION; i++) {
      assertThat(start.tryStart(1, false, true)).isFalse();
      start.endWait();
    }
    assertThat(start.tryStart(1, false, true)).isTrue();
  }
}
