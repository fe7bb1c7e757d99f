package io.herald.allocator.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.Move;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.CarrierLoss;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovesTest {
  private static final IpAddress VIP = IpAddress.parse("192.0.2.10");

  private final Moves moves = new Moves();

  private static Plan on(String node) {
    var assignment =
        new Assignment(
            VIP,
            new TreeSet<>(Set.of(ServiceKey.parse("shop/web"))),
            List.of(new Candidate(node, LinkSelection.ALL)),
            1);
    return Plan.of(new PlanVersion(1, 1), List.of(assignment), List.of());
  }

  private void move(String from, String to, int second, String reason) {
    moves.update(on(from), on(to), Map.of(VIP, reason), Instant.ofEpochSecond(second));
  }

  @Test
  void storedAndNewMoves_theLastFiveAreKept() {
    for (int second = 10; second < 14; second++) {
      move("a", "b", second, "new");
    }

    moves.adopt(
        Map.of(
            VIP,
            List.of(
                new Move("b", "a", Instant.ofEpochSecond(2), "stored"),
                new Move("a", "b", Instant.ofEpochSecond(1), "stored"))));

    assertThat(moves.history().get(VIP))
        .extracting(move -> move.at().getEpochSecond())
        .containsExactly(13L, 12L, 11L, 10L, 2L);
    moves.update(on("b"), Plan.EMPTY, Map.of(), Instant.EPOCH);
    assertThat(moves.history()).isEmpty();
  }

  /** The carrier was lost from second 100 to 110. */
  @ParameterizedTest
  @CsvSource({
    "101, eth0, which stopped responding, which had lost the carrier on eth0",
    "115, eth0, which has no live speaker, which had lost the carrier on eth0",
    "90,  eth0, which stopped responding, which stopped responding",
    "200, eth0, which stopped responding, which stopped responding",
    "101, eth1, which stopped responding, which stopped responding",
    "101, eth0, which is cordoned,        which is cordoned"
  })
  void formerOwnerReportsALostCarrier_onlyAMoveThatItExplainsNamesIt(
      int second, String link, String seen, String told) {
    move("a", "b", second, "b took over from a, " + seen);
    List<Link> links =
        List.of(
            new Link("eth0", 2, new MacAddress(2), true, true, List.of(Cidr.parse("192.0.2.1/24"))),
            new Link("eth1", 3, new MacAddress(3), true, true, List.of(Cidr.parse("10.0.0.1/24"))));

    moves.explain(
        List.of(
            new SpeakerReport("a", new MemberId("192.0.2.1:7946#1"), links, false)
                .withCarrierLoss(
                    Optional.of(
                        new CarrierLoss(
                            link, Instant.ofEpochSecond(100), Instant.ofEpochSecond(110))))));

    assertThat(moves.last().get(VIP).reason()).isEqualTo("b took over from a, " + told);
  }
}
