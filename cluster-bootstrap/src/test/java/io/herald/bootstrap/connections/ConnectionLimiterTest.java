package io.herald.bootstrap.connections;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionLimiterTest {
  private final List<Runnable> later = new ArrayList<>();
  private final List<String> ended = new ArrayList<>();
  private final ConnectionLimiter callers = new ConnectionLimiter(2, later::add);

  private ConnectionLimiter.Connection enter(String name) {
    return callers.enter(() -> ended.add(name));
  }

  @Test
  void overTheLimit_longestSilentConnectionIsClosed() {
    var first = enter("first");
    enter("second");
    first.onData();

    enter("third");
    assertThat(ended).containsExactly("second");

    enter("fourth");
    assertThat(ended).containsExactly("second", "first");
  }

  /** Otherwise a flood of silent connections would abort every handshake. */
  @Test
  void overTheLimit_connectionThatSentDataStays_butNotForever() {
    var begun = enter("begun");
    enter("silent");
    begun.onData();

    enter("third");
    assertThat(ended).containsExactly("silent");

    later.get(0).run();
    for (int extension = 0; extension < 11; extension++) {
      assertThat(ended).containsExactly("silent");
      later.get(later.size() - 1).run();
    }
    assertThat(ended).containsExactly("silent", "begun");
  }

  @Test
  void connectionSilentPastTheTimeout_isClosedOnce() {
    enter("silent");
    enter("speaks").onData();

    List.copyOf(later).forEach(Runnable::run);
    List.copyOf(later).forEach(Runnable::run);

    assertThat(ended).containsExactly("silent");
  }

  @Test
  void releasedConnection_noLongerCountsTowardTheLimit() {
    enter("member").release();
    enter("second");
    enter("third");
    assertThat(ended).isEmpty();

    later.get(0).run();
    assertThat(ended).isEmpty();
  }
}
