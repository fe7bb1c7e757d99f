package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.announcer.sharding.AnnouncerId;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("actors")
class AnnouncerListenerTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");
  private static final MemberId MEMBER_ID = new MemberId("127.0.0.1:7946#1");

  private final List<String> heard = new CopyOnWriteArrayList<>();
  private final RecordingWire wire = new RecordingWire("a", RecordingWire.newTimeline());

  private final AnnouncerListener listener =
      new AnnouncerListener() {
        @Override
        public void stopped(IpAddress address) {
          heard.add("stopped " + address);
        }

        @Override
        public void tookOver(IpAddress address) {
          heard.add("took over " + address);
        }
      };

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void listener_addressPlannedHere_isNotifiedOnlyOfTheEnd() {
    ActorRef<AnnouncerCommand> announcer = announcer();
    announcer.tell(new AnnouncerActor.Announce(assignment(4), 4, false, "planned"));
    announcer.tell(new AnnouncerActor.Announce(assignment(5), 5, false, "planned"));
    announcer.tell(new AnnouncerActor.StopAnswering(5, "gone"));
    await().until(() -> !heard.isEmpty());

    assertThat(heard).containsExactly("stopped " + VIP);
  }

  @Test
  void listener_ownerLost_isNotifiedOfOneTakeover() {
    ActorRef<AnnouncerCommand> announcer = announcer();
    announcer.tell(new AnnouncerActor.Announce(assignment(4), 5, true, "owner is gone"));
    announcer.tell(new AnnouncerActor.Announce(assignment(4), 5, true, "owner is gone"));
    announcer.tell(new AnnouncerActor.Announce(assignment(5), 5, false, "planned"));
    await().until(() -> !wire.announced().isEmpty() && !claim().provisional());

    assertThat(heard).containsExactly("took over " + VIP);
  }

  @Test
  void listener_handOver_isNotReportedAsATakeover() {
    ActorRef<AnnouncerCommand> announcer = announcer();
    announcer.tell(
        new AnnouncerActor.AcceptHandOver(
            new AnnouncerCommand.HandOverRequest(
                assignment(5), KIT.createTestProbe(AnnouncerCommand.class).ref())));
    await().until(() -> !wire.announced().isEmpty());

    assertThat(claim()).isEqualTo(new Claim(VIP, "a", 5, true));
    assertThat(heard).isEmpty();
  }

  private Claim claim() {
    return wire.announced().get(VIP).claim();
  }

  private ActorRef<AnnouncerCommand> announcer() {
    AnnouncerContext context =
        new AnnouncerContext(
            "a",
            MEMBER_ID,
            wire,
            new RecordingOutput((id, message) -> {}),
            listener,
            System::nanoTime);
    return KIT.spawn(AnnouncerActor.create(context, new AnnouncerId(MEMBER_ID, VIP)));
  }

  private static Assignment assignment(long epoch) {
    return new Assignment(
        VIP,
        new TreeSet<>(List.of(new ServiceKey("default", "web"))),
        List.of(new Candidate("a", LinkSelection.ALL)),
        epoch);
  }
}
