package io.herald.actors.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeartbeatTrustTest {
  private static final List<IpAddress> MEMBERS =
      IntStream.range(0, 10).mapToObj(i -> IpAddress.parse("10.0.0." + i)).toList();
  private static final IpAddress FIRST = MEMBERS.get(0);
  private static final IpAddress LAST = MEMBERS.get(9);

  private long now;
  private final HeartbeatTrust trust = new HeartbeatTrust(() -> now);

  /** Lets seconds pass, in each of which the members from this index on send a heartbeat. */
  private void pass(int seconds, int firstSender) {
    for (int i = 0; i < seconds; i++) {
      now += TimeUnit.SECONDS.toNanos(1);
      MEMBERS.subList(firstSender, MEMBERS.size()).forEach(trust::recordHeartbeat);
    }
  }

  private int secondsWhile(BooleanSupplier condition, int firstSender) {
    int seconds = 0;
    for (; condition.getAsBoolean() && seconds < 1000; seconds++) {
      pass(1, firstSender);
    }
    return seconds;
  }

  @Test
  void onlyTcpFails_theMemberIsMarkedAfterTheShortGrace_andTheMarkCounts() {
    pass(300, 0);
    long overdueSince = now;

    assertThat(secondsWhile(() -> trust.excusesSilence(FIRST, overdueSince), 0)).isEqualTo(15);
    assertThat(trust.overrulesMark(FIRST)).isFalse();
  }

  @ParameterizedTest(name = "{0} members return, and are trusted for {1} s")
  @CsvSource({"1, 15", "3, 15", "4, 120", "9, 120"})
  void partitionHeals_bothSidesAreTrustedForALimitedTime(int cutOff, int grace) {
    pass(300, 0);
    long overdueSince = now;
    pass(300, cutOff);
    assertThat(trust.excusesSilence(FIRST, overdueSince)).isFalse();
    assertThat(trust.overrulesMark(FIRST)).isFalse();

    pass(1, 0);

    BooleanSupplier all =
        () ->
            trust.excusesSilence(FIRST, overdueSince)
                && trust.overrulesMark(FIRST)
                && trust.overrulesMark(LAST);
    assertThat(secondsWhile(all, 0)).isEqualTo(grace);
    assertThat(trust.excusesSilence(FIRST, overdueSince) || trust.overrulesMark(LAST)).isFalse();
  }

  @Test
  void heartbeatsStop_theTrustEndsSoon_orAtOnceIfTheProcessIsKnownToBeGone() {
    pass(1, 0);

    trust.revoke(LAST);

    assertThat(trust.excusesSilence(LAST, now) || trust.overrulesMark(LAST)).isFalse();
    assertThat(secondsWhile(() -> trust.excusesSilence(FIRST, 0), 1)).isEqualTo(8);
  }

  @ParameterizedTest(name = "{0} other members keep returning")
  @CsvSource({"1, 15", "5, 120"})
  void markOfAMemberWithBlockedTcp_isOverruledOnlyWhileItIsNew(int flapping, int limit) {
    pass(300, 0);
    int overruled = 0;
    for (int second = 9; second < 1000; second++) {
      pass(1, second % 14 < 9 ? flapping : 0);
      overruled += second > 28 && trust.overrulesMark(LAST) ? 1 : 0;
    }

    assertThat(overruled).isEqualTo(limit);
    trust.retainMarks(Set.of());
    assertThat(trust.overrulesMark(LAST)).as("a later mark").isTrue();
  }
}
