package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class WireProblemsTest {

  private final WireProblems problems = new WireProblems();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    log.start();
    ((Logger) LoggerFactory.getLogger(WireProblems.class)).addAppender(log);
  }

  @AfterEach
  void stopListening() {
    ((Logger) LoggerFactory.getLogger(WireProblems.class)).detachAppender(log);
  }

  @Test
  void persistentProblem_isLoggedOnce_regardlessOfOtherProblems() {
    problems.interfaceFailed("eth0", "busy");
    problems.interfaceFailed("eth1", "busy");
    problems.interfaceFailed("eth0", "busy");
    problems.interfaceOpened("eth1");

    assertThat(log.list)
        .extracting(event -> event.getKeyValuePairs().get(0).value)
        .containsExactly("eth0", "eth1");
  }

  @Test
  void unreadable_forAnotherReason_doesNotBlameOpenFiles() {
    problems.unreadable(new TreeMap<>(Map.of("eth0", "Input/output error")));
    assertThat(problems.current())
        .singleElement()
        .asString()
        .contains("/sys/class/net")
        .doesNotContain("open files");
  }

  @Test
  void unreadable_isAProblemUntilItCanBeReadAgain() {
    problems.unreadable(new TreeMap<>(Map.of("eth0", "Too many open files")));
    problems.unreadable(new TreeMap<>(Map.of("eth0", "Too many open files")));
    assertThat(problems.current())
        .extracting(WireProblem::toString)
        .singleElement()
        .asString()
        .contains("the state of eth0 cannot be read: Too many open files", "limit of open files");

    problems.unreadable(new TreeMap<>());
    assertThat(problems.current()).isEmpty();
  }

  @Test
  void droppedStandInAnswers_areAProblemUntilOneIsReceived() {
    problems.standInSelfTestFinished("k8s-node", "eth0", false);
    assertThat(problems.current())
        .extracting(WireProblem::toString)
        .singleElement()
        .asString()
        .contains("network at eth0 drops", "k8s-node", "HERALD_ANNOUNCING_STAND_IN");

    problems.standInSelfTestFinished("k8s-node-2", "eth0", true);
    assertThat(problems.current()).isEmpty();
  }
}
