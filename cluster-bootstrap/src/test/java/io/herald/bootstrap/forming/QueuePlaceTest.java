package io.herald.bootstrap.forming;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class QueuePlaceTest {
  private final AtomicLong now = new AtomicLong();
  private final QueuePlace place = new QueuePlace(now::get);

  @Test
  void speakerWaitsAndJoins_isSettledOnceItIsAStandby() {
    place.enter();
    now.set(Duration.ofHours(1).toNanos());
    assertThat(place.state(false)).isEqualTo(QueueRule.State.QUEUED);

    place.leave();
    assertThat(place.state(false)).isEqualTo(QueueRule.State.JOINING);
    assertThat(place.state(true)).isEqualTo(QueueRule.State.SETTLED);
  }

  @Test
  void speakerCannotJoinAndStartsOver_delaysNoOtherSpeakerAfterItsFirstTurn() {
    place.enter();
    place.leave();
    now.set(QueueRule.JOIN_TIMEOUT.toNanos());

    place.enter();
    place.leave();

    assertThat(place.state(false)).isEqualTo(QueueRule.State.SETTLED);
  }

  @Test
  void speakerThatWasAMember_isWaitedForWhenItRejoins() {
    place.enter();
    place.leave();
    place.recordJoined();
    now.set(Duration.ofHours(1).toNanos());

    place.enter();
    place.leave();

    assertThat(place.state(false)).isEqualTo(QueueRule.State.JOINING);
  }
}
