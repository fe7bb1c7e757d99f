package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.actors.nodes.HelloStatus;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A speaker is away, and the others know whether its node lives. */
@Tag("actors")
class AbsentSpeakerTest extends ThreeSpeakers {

  private void ownerIsKilled() {
    plan(4, "a", "b", "c");
    awaitAnswerers("a");
    speakers.get("a").kit().shutdownTestKit();
    speakers.remove("a").wire().withdraw(VIP);
    timeline.clear();
  }

  private void awaitNews(String... news) {
    await().atMost(Duration.ofSeconds(10)).untilAsserted(() -> assertThat(timeline).contains(news));
  }

  @Test
  void ownerAway_othersStandIn_untilItsNodeIsSilent_thenTheFirstTakesOver() {
    ownerIsKilled();

    tellAll(new Announcers.HelloChanged("a", HelloStatus.NO_PROCESS, 0));
    tellAll(new Announcers.NodeAnswers("a", true));

    awaitNews("b stands in for a: [192.0.2.10]", "c stands in for a: [192.0.2.10]");
    await()
        .during(Duration.ofMillis(700))
        .atMost(Duration.ofSeconds(10))
        .untilAsserted(() -> assertThat(answerers()).isEmpty());
    assertThat(timeline).noneMatch(line -> line.contains("announce"));

    tellAll(new Announcers.NodeAnswers("a", false));
    awaitAnswerers("b");
  }

  /** The others have just started, and only its kubelet can tell that its node has not. */
  @Test
  void ownerAwayAndNeverHeard_itsNodeIsUp_othersStandIn() {
    ownerIsKilled();
    up.add("a");

    tellAll(new Announcers.HelloChanged("a", HelloStatus.UNKNOWN, 0));
    tellAll(new Announcers.HelloChanged("a", HelloStatus.NO_PROCESS, 0));

    awaitNews("b stands in for a: [192.0.2.10]", "c stands in for a: [192.0.2.10]");
    assertThat(answerers()).isEmpty();
  }

  @Test
  void ownerAwayAndNeverHeard_nobodyKnowsItsNode_firstStandbyTakesOver() {
    ownerIsKilled();

    tellAll(new Announcers.HelloChanged("a", HelloStatus.UNKNOWN, 0));
    tellAll(new Announcers.HelloChanged("a", HelloStatus.NO_PROCESS, 0));

    awaitAnswerers("b");
  }

  @Test
  void anotherHasTakenOver_nobodyStandsInAnyMore() {
    ownerIsKilled();
    speakers
        .get("c")
        .announcers()
        .tell(new Announcers.HelloChanged("a", HelloStatus.NO_PROCESS, 0));
    awaitNews("c stands in for a: [192.0.2.10]");

    // Of an older release, perhaps, or it has not watched the node.
    speakers.get("b").announcers().tell(new Announcers.HelloChanged("a", HelloStatus.SILENT, 0));
    awaitAnswerers("b");

    awaitNews("c stands in for a: []");
  }
}
