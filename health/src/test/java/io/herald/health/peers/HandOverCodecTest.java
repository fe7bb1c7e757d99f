package io.herald.health.peers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.herald.actors.protocol.AnnouncerCommand;
import io.herald.actors.protocol.AnnouncerCommand.HandOverRequest;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.snapshot.ServiceKey;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("actors")
class HandOverCodecTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.10");
  private static final List<Candidate> NODES = List.of(new Candidate("b", LinkSelection.ALL));

  private final HandOverCodec codec = new HandOverCodec(KIT.system());
  private final HandOverRequest request =
      new HandOverRequest(
          new Assignment(ADDRESS, new TreeSet<>(List.of(new ServiceKey("shop", "till"))), NODES, 7),
          KIT.createTestProbe(AnnouncerCommand.class).ref());
  private final byte[] message = codec.write(request);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void request_arrivesWithoutTheNamesOfItsServices() {
    var nameless = new Assignment(ADDRESS, new TreeSet<>(), NODES, 7);

    assertThat(codec.read(message)).isEqualTo(new HandOverRequest(nameless, request.replyTo()));
    assertThat(new String(message, ISO_8859_1)).doesNotContain("shop", "till");
  }

  /** Speakers of 0.8.0 read every message as claims, and ignore it if that fails. */
  @Test
  void request_isNotMistakenForClaims() {
    assertThat(HandOverCodec.isRequest(message)).isTrue();
    assertThatIllegalArgumentException().isThrownBy(() -> ClaimCodec.read(message));
  }

  @Test
  void read_truncated_isRefused() {
    for (int length : List.of(1, 5, message.length - 1)) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> codec.read(Arrays.copyOf(message, length)));
    }
  }
}
