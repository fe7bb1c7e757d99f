package io.herald.announcer;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverDone;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.announcer.sharding.AnnouncerId;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Claim;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Node a hands an address to node b through the sharding, as it does while the receptionist does
 * not list b.
 */
@Tag("actors")
@Tag("slow")
class ShardedHandOverTest extends ThreeSpeakers {

  @Test
  void senderOwnsTheAddress_isConfirmed() {
    plan(1, "a", "b", "c");
    awaitAnswerers("a");

    handOver().expectMessage(new HandOverDone(new Claim(VIP, "b", 2, true)));

    awaitAnswerers("b");
  }

  @Test
  void serviceWasDeleted_isRefused() throws Exception {
    tellAll(
        new ControllerCommand.PlanChanged(
            Plan.of(new PlanVersion(1, ++sequence), List.of(), List.of())));

    assertRefused();
  }

  @Test
  void thirdNodeAnswers_isRefused() throws Exception {
    plan(2, "c", "b", "a");
    awaitAnswerers("c");

    assertRefused();
    assertThat(answerers()).containsExactly("c");
  }

  /**
   * The termination of b's announcer shows that b has handled the request, and left no entity
   * behind.
   */
  private void assertRefused() throws Exception {
    CompletableFuture<ActorRef<AnnouncerCommand>> started = new CompletableFuture<>();
    tellAnnouncerOfB("b", new AnnouncerActor.Prestart(started::complete));
    ActorRef<AnnouncerCommand> announcer = started.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

    handOver();

    speakers.get("b").kit().createTestProbe().expectTerminated(announcer);
    assertThat(timeline).doesNotContain("b announce " + VIP);
  }

  private TestProbe<AnnouncerCommand> handOver() {
    TestProbe<AnnouncerCommand> sender = speakers.get("a").kit().createTestProbe();
    Assignment handed = planOf(1, 2, "a", "b", "c").assignment(VIP).orElseThrow();
    tellAnnouncerOfB("a", new HandOverRequest(handed, sender.ref()));
    return sender;
  }

  private void tellAnnouncerOfB(String from, AnnouncerCommand message) {
    AnnouncerActor.tell(
        speakers.get(from).kit().system(),
        new AnnouncerId(reports.get("b").memberId(), VIP),
        message);
  }
}
