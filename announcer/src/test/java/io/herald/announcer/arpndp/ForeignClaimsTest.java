package io.herald.announcer.arpndp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.frame.ArpPacket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForeignClaimsTest {

  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.210");
  private static final MacAddress OTHER = MacAddress.parse("02:00:00:00:00:0b");
  private static final long SECOND = 1_000_000_000;

  private final RecordingPort port = new RecordingPort("eth0");
  private final Map<IpAddress, WireEntry> answers = new HashMap<>();
  private final Set<IpAddress> probed = new HashSet<>();
  private final List<ProbeResult.Held> found = new ArrayList<>();
  private final List<Conflict> conflicts = new ArrayList<>();
  private final ForeignClaims claims =
      new ForeignClaims(
          answers,
          probed::contains,
          new ForeignClaims.Events() {
            @Override
            public void addressInUse(FramePort on, ProbeResult.Held held) {
              found.add(held);
            }

            @Override
            public void conflict(FramePort on, WireEntry answer, Conflict conflict) {
              conflicts.add(conflict);
            }
          });

  private WireEntry answer(boolean quiet) {
    WireEntry answer = new WireEntry(ADDRESS, LinkSelection.ALL);
    if (quiet) {
      answer.update(answer.announced().withAnnouncementsStopped());
    }
    answers.put(ADDRESS, answer);
    return answer;
  }

  @ParameterizedTest
  @CsvSource({
    // The inputs are whether this node is giving the address up, whether the other host is a
    // speaker, and the evidence. The results are whether a conflict is reported, and whether the
    // host is sent a request that shows that this node is alive.
    "false, false, ANSWER,   true,  false",
    "false, false, QUESTION, true,  false",
    "false, false, PROBE,    false, false",
    "false, true,  ANSWER,   false, true",
    "false, true,  QUESTION, true,  true",
    "false, true,  PROBE,    false, false",
    "true,  true,  ANSWER,   true,  false",
    "true,  true,  PROBE,    false, false",
  })
  void claimOfAnAddressThatWeAnswerFor(
      boolean quiet, boolean speaker, HolderEvidence evidence, boolean conflict, boolean shown) {
    WireEntry answer = answer(quiet);

    claims.claimed(port, ADDRESS, OTHER, speaker, evidence, answer.announcedAt);

    assertThat(conflicts)
        .isEqualTo(conflict ? List.of(new Conflict(ADDRESS, OTHER, "eth0", speaker)) : List.of());
    assertThat(port.sent)
        .isEqualTo(
            shown
                ? List.of(ArpPacket.gratuitousRequest(RecordingPort.MAC, ADDRESS).to(OTHER))
                : List.of());
  }

  @Test
  void consecutiveClaims_causeOneConflictPerSecond_andAreAllCounted() {
    WireEntry answer = answer(false);
    for (int i = 0; i < 10; i++) {
      long now = answer.announcedAt + i * SECOND / 5;
      claims.claimed(port, ADDRESS, OTHER, false, HolderEvidence.ANSWER, now);
    }
    assertThat(conflicts).hasSize(2);
    assertThat(answer.stats().conflictsSeen()).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({
    // The seconds since this node took the address, and how many of the claims are lasting.
    "the address arrives,              true,  0 1 2 5,                 0",
    "the address leaves,               true,  600 601 602 605,         0",
    "it arrives and soon leaves,       true,  0 1 2 5 30 31 32 35,     0",
    "it leaves long after a partition, true,  100 101 600 601 602 605, 0",
    "a competitor refreshes,           true,  600 601 602 605 665 725, 2",
    "a competitor never gave it up,    true,  0 1 2 5 65 125,          1",
    "a foreign host,                   false, 0,                       1"
  })
  void conflictWithASpeaker_isLastingOnlyIfItOutlastsAMove(
      String what, boolean speaker, String seconds, int lasting) {
    WireEntry answer = answer(false);
    for (String second : seconds.split(" ", -1)) {
      long now = answer.announcedAt + Long.parseLong(second) * SECOND;
      claims.claimed(port, ADDRESS, OTHER, speaker, HolderEvidence.QUESTION, now);
    }
    assertThat(conflicts).as(what).isNotEmpty().filteredOn(Conflict::lasting).hasSize(lasting);
  }

  @Test
  void otherInterface_isNoConflict() {
    answers.put(ADDRESS, new WireEntry(ADDRESS, LinkSelection.of(Set.of("eth1"))));
    claims.claimed(port, ADDRESS, OTHER, false, HolderEvidence.ANSWER, System.nanoTime());
    assertThat(conflicts).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "false, PROBE,  true",
    "false, ANSWER, true",
    "true,  ANSWER, true",
    "true,  PROBE,  false",
  })
  void claimOfAnAddressThatWeProbeFor(boolean speaker, HolderEvidence evidence, boolean isFound) {
    probed.add(ADDRESS);

    claims.claimed(port, ADDRESS, OTHER, speaker, evidence, 0);

    assertThat(found)
        .isEqualTo(
            isFound
                ? List.of(new ProbeResult.Held(ADDRESS, OTHER, "eth0", speaker, evidence))
                : List.of());
  }
}
