package io.herald.bootstrap.forming;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.Address;
import akka.cluster.Member;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a speaker logs while it is not in a cluster. This speaker is "b". */
class WaitReasonTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # present | silent | absent  | waits for
          b c       |        |         | the list of speakers to stop changing
          b c       | c      | a       | an answer on TCP port 8558 from a, c
          b         |        | c d e f g h i | an answer on TCP port 8558 from c, d, e, f, g and 2 more
          a b       |        |         | a to form the cluster
          a b       | a      |         | a to form the cluster, and for an answer on TCP port 8558 from a
          a         |        |         | discovery to list this speaker, b
          a         |        | b       | this speaker's own answer on TCP port 8558
          """)
  void ofForming_view_namesWhatIsMissing(
      String present, String silent, String absent, String reason) {
    assertThat(WaitReason.ofForming(view(present, silent, absent), 8558)).isEqualTo(reason);
  }

  @Test
  void formingMessage_firewall_namesThePortAndTheFix() {
    assertThat(WaitReason.formingMessage(view("b", null, "a c"), 8558))
        .contains("without a, c", "TCP port 8558", "open that port");
    assertThat(WaitReason.formingMessage(view("b c", null, null), 8558))
        .isEqualTo("forming a new cluster");
  }

  @Test
  void ofAdmission_unreachableMembers_areNamedWithThePort() {
    assertThat(WaitReason.ofAdmission(addresses("a"), 7946))
        .startsWith("a, unreachable on TCP port 7946");
  }

  @Test
  void waitLog_askedEverySecond_logsOnlyChangesAndNotAtFirst() {
    var log = new LoggerContext().getLogger("test");
    var lines = new ListAppender<ILoggingEvent>();
    lines.start();
    log.addAppender(lines);
    var now = new AtomicLong();
    var waits = new WaitLog(log, now::get);

    for (int second = 0; second < 600; second++) {
      now.set(TimeUnit.SECONDS.toNanos(second));
      waits.waitsFor(second < 4 ? "nothing much" : second < 100 ? "a" : "b");
    }

    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly("waiting for a", "waiting for b");
  }

  private static FormingRule.View<Address> view(
      String present, @Nullable String silent, @Nullable String absent) {
    var ordered = new TreeSet<>(Member.addressOrdering());
    ordered.addAll(addresses(present));
    return new FormingRule.View<>(
        addresses("b").get(0),
        ordered,
        addresses(silent),
        addresses(absent),
        List.of(),
        Duration.ZERO);
  }

  private static List<Address> addresses(@Nullable String hosts) {
    return Stream.ofNullable(hosts)
        .flatMap(all -> Stream.of(all.split(" ")))
        .map(host -> new Address("akka", AkkaConfig.SYSTEM, host, 7946))
        .toList();
  }
}
