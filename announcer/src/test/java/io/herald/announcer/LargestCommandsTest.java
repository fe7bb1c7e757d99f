package io.herald.announcer;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.serialization.SerializationExtension;
import io.herald.actors.protocol.AllocatorCommand;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.TakeoverCommand;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.Claim;
import io.herald.model.plan.LinkSelection;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.FrameSize;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The largest messages that announcers send fit into Akka's frame. */
@Tag("actors")
class LargestCommandsTest {

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final IpAddress ADDRESS = IpAddress.parse("2001:db8::1");
  private static final String LONGEST_NAME = "n".repeat(253);
  private static final int ENVELOPE_BYTES = 4096;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void claims_longestNodeName_fit() {
    Claim claim =
        new Claim(ADDRESS, LONGEST_NAME, Claim.epochAfter(Long.MAX_VALUE - 1), true, true);
    List<Claim> first = OtherSpeakers.messages(Collections.nCopies(10_000, claim)).get(0);

    assertFits(new TakeoverCommand.Claims(first));
    assertFits(new AllocatorCommand.Announced(first));
  }

  @Test
  void handOver_thousandsOfServicesShareTheAddress_fits() {
    TreeSet<ServiceKey> services = new TreeSet<>();
    for (int i = 0; i < 10_000; i++) {
      services.add(new ServiceKey("games", "s" + i));
    }
    List<Candidate> candidates =
        Collections.nCopies(6, new Candidate(LONGEST_NAME, LinkSelection.ALL));
    Assignment assignment = new Assignment(ADDRESS, services, candidates, 1);

    assertFits(new AnnouncerCommand.HandOverRequest(assignment, KIT.system().ignoreRef()));
  }

  private static void assertFits(Object message) {
    int bytes = SerializationExtension.get(KIT.system()).serialize(message).get().length;
    System.out.printf("%s: %d bytes%n", message.getClass().getSimpleName(), bytes);
    assertThat(bytes).isLessThan(FrameSize.BYTES - ENVELOPE_BYTES);
  }
}
