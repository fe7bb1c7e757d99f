package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverDone;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.announcer.sharding.AnnouncerId;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which node an announcer asks to take its address. */
@Tag("actors")
class HandOverTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");
  private static final MemberId OURS = new MemberId("127.0.0.1:7946#1");
  private static final MemberId ONE = new MemberId("127.0.0.2:7946#2");
  private static final MemberId OTHER = new MemberId("127.0.0.3:7946#3");

  private record Sent(MemberId to, AnnouncerCommand message) {}

  private final TestProbe<Sent> sent = KIT.createTestProbe(Sent.class);
  private final RecordingWire wire = new RecordingWire("a", RecordingWire.newTimeline());

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void firstInLineChanges_whileOneIsAsked_noOtherIsAskedAsWell() {
    ActorRef<AnnouncerCommand> announcer = announcing();

    announcer.tell(handOver(ONE));
    announcer.tell(handOver(OTHER));
    announcer.tell(handOver(ONE));

    assertThat(sent.receiveSeveralMessages(2)).extracting(Sent::to).containsExactly(ONE, ONE);
    sent.expectNoMessage(Duration.ofMillis(100));
  }

  @Test
  void askedNodeDoesNotAnswer_andAnotherIsFirstInLine_thatNodeIsAsked() {
    ActorRef<AnnouncerCommand> announcer = announcing();

    announcer.tell(handOver(ONE));
    assertThat(sent.receiveMessage().to()).isEqualTo(ONE);

    // Reconciliation repeats this in the same way.
    sent.awaitAssert(
        () -> {
          announcer.tell(handOver(OTHER));
          assertThat(sent.receiveMessage(Duration.ofMillis(50)).to()).isEqualTo(OTHER);
          return OTHER;
        });
    assertThat(wire.answered()).contains(VIP);
  }

  @Test
  void askedNodeConfirms_addressIsWithdrawn() {
    ActorRef<AnnouncerCommand> announcer = announcing();
    announcer.tell(handOver(ONE));
    HandOverRequest hand = (HandOverRequest) sent.receiveMessage().message();

    hand.replyTo().tell(new HandOverDone(new Claim(VIP, "b", 5, true)));

    KIT.createTestProbe().expectTerminated(announcer);
    assertThat(wire.answered()).isEmpty();
  }

  /**
   * The announcer restarts as it would after a failure, and finds its previous state in the packet
   * I/O.
   */
  @Test
  void announcerRestarts_duringAHandOver_stopsWhenTheOtherNodeConfirms() {
    wire.announce(new AnnouncedAddress(new Claim(VIP, "a", 4, false), assignment(4), 0));
    wire.stopAnnouncing(VIP);
    ActorRef<AnnouncerCommand> announcer = announcer();
    announcer.tell(new HandOverDone(new Claim(VIP, "b", 5, true)));

    KIT.createTestProbe().expectTerminated(announcer);
    assertThat(wire.answered()).isEmpty();
  }

  /** Two nodes made these two decisions at the same time. */
  @Test
  void addressIsHandedOverHere_andAnEarlierClaimIsToEnd_keepsAnswering() {
    ActorRef<AnnouncerCommand> announcer = announcing();
    TestProbe<AnnouncerCommand> other = KIT.createTestProbe(AnnouncerCommand.class);
    announcer.tell(
        new AnnouncerActor.AcceptHandOver(new HandOverRequest(assignment(5), other.ref())));
    announcer.tell(new AnnouncerActor.StopAnswering(4, "another answers"));
    announcer.tell(
        new AnnouncerActor.AcceptHandOver(new HandOverRequest(assignment(5), other.ref())));

    HandOverDone confirmed = new HandOverDone(new Claim(VIP, "a", 5, true));
    assertThat(other.receiveSeveralMessages(2)).containsExactly(confirmed, confirmed);
    assertThat(wire.answered()).contains(VIP);
  }

  /** The request that brought the address here was repeated, and the copy arrives late. */
  @Test
  void repeatedRequestArrives_whileTheAddressIsHandedOn_theHandOverCompletes() {
    ActorRef<AnnouncerCommand> announcer = announcing();
    TestProbe<AnnouncerCommand> other = KIT.createTestProbe(AnnouncerCommand.class);
    announcer.tell(handOver(ONE));

    announcer.tell(
        new AnnouncerActor.AcceptHandOver(new HandOverRequest(assignment(4), other.ref())));
    announcer.tell(new HandOverDone(new Claim(VIP, "b", 5, true)));

    KIT.createTestProbe().expectTerminated(announcer);
    assertThat(wire.answered()).isEmpty();
  }

  private ActorRef<AnnouncerCommand> announcing() {
    ActorRef<AnnouncerCommand> announcer = announcer();
    announcer.tell(new AnnouncerActor.Announce(assignment(4), 4, false, "planned"));
    return announcer;
  }

  private ActorRef<AnnouncerCommand> announcer() {
    AnnouncerContext context =
        new AnnouncerContext(
            "a",
            OURS,
            wire,
            new RecordingOutput((id, message) -> sent.ref().tell(new Sent(id.memberId(), message))),
            AnnouncerListener.NONE,
            System::nanoTime);
    return KIT.spawn(AnnouncerActor.create(context, new AnnouncerId(OURS, VIP)));
  }

  private static AnnouncerActor.HandOver handOver(MemberId to) {
    return new AnnouncerActor.HandOver(assignment(5), to.host(), to);
  }

  private static Assignment assignment(long epoch) {
    return new Assignment(
        VIP,
        new TreeSet<>(List.of(new ServiceKey("default", "web"))),
        List.of(new Candidate("a", LinkSelection.ALL)),
        epoch);
  }
}
