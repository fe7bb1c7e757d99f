package io.herald.allocator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.protocol.AllocatorCommand.AddressProbed;
import io.herald.actors.protocol.AllocatorCommand.Conflict;
import io.herald.allocator.allocation.Occupant;
import io.herald.allocator.observation.Quarantine.Probe;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node n1 has seen another host at the address, and a Service waits for it. */
class QuarantineProbingTest {

  private static final IpAddress ADDRESS = IpAddress.parse("192.0.2.10");
  private static final MacAddress HOST = new MacAddress(9);

  private long now;
  private final Quarantine quarantine = new Quarantine(() -> now, Duration.ofMinutes(10));

  @BeforeEach
  void seeTheHost() {
    quarantine.add(new Conflict(ADDRESS, "n1", "eth0", HOST, false));
  }

  private static List<SpeakerReport> speakers(String... nodes) {
    Link link =
        new Link("eth0", 2, new MacAddress(2), true, true, List.of(Cidr.parse("192.0.2.1/24")));
    return Stream.of(nodes)
        .map(node -> new SpeakerReport(node, new MemberId(node + ":7946#1"), List.of(link), false))
        .toList();
  }

  private List<Probe> probesAfter(int seconds, String... nodes) {
    now += Duration.ofSeconds(seconds).toNanos();
    return quarantine.startProbes(Set.of(ADDRESS), speakers(nodes));
  }

  private boolean silent(Probe probe) {
    return quarantine.recordProbe(
        new AddressProbed(
            probe.address(), probe.node(), probe.link(), probe.round(), Optional.empty()));
  }

  private void answered(Probe probe, MacAddress mac) {
    quarantine.recordProbe(
        new AddressProbed(
            probe.address(), probe.node(), probe.link(), probe.round(), Optional.of(mac)));
  }

  private boolean silentRound(String node) {
    return silent(probesAfter(3, node).get(0));
  }

  @Test
  void twoSilentRounds_endTheQuarantine() {
    assertThat(silentRound("n1")).isFalse();
    assertThat(silentRound("n1")).isTrue();
    assertThat(quarantine.addresses()).isEmpty();
  }

  @Test
  void hostThatAnswersEveryOtherRound_withAlternatingMacs_staysUnchangedForAnHour() {
    Map<IpAddress, Occupant> before = quarantine.addresses();
    for (int round = 0; round < 600; round++) {
      silentRound("n1");
      answered(probesAfter(3, "n1").get(0), new MacAddress(9 + round % 2));
      assertThat(quarantine.addresses()).isEqualTo(before);
    }
  }

  @Test
  void nodeThatNeverHeardTheHost_isNoEvidence() {
    for (int round = 0; round < 5; round++) {
      assertThat(silent(probesAfter(6, "n2").get(0))).isFalse();
    }
  }

  @Test
  void firstNodeCannotBeAsked_anotherThatHearsTheHostReplacesIt() {
    answered(probesAfter(3, "n2").get(0), HOST);

    assertThat(silentRound("n2")).isFalse();
    assertThat(silentRound("n2")).isTrue();
  }

  @Test
  void oneNodeStillHearsTheHost_theSilenceOfAnotherIsIgnored() {
    for (int round = 0; round < 5; round++) {
      List<Probe> probes = probesAfter(3, "n1", "n2");
      answered(probes.get(1), HOST);
      assertThat(silent(probes.get(0))).isFalse();
    }
  }

  @Test
  void lateRepeatedOrOldSilence_doesNotCount() {
    Probe first = probesAfter(3, "n1").get(0);
    assertThat(probesAfter(3, "n1")).as("the round is still running").isEmpty();
    Probe second = probesAfter(3, "n1").get(0);

    assertThat(silent(first)).isFalse();
    assertThat(silent(second)).isFalse();
    assertThat(silent(second)).isFalse();
    assertThat(silent(probesAfter(60, "n1").get(0))).isFalse();
  }

  @Test
  void noServiceWaits_nothingIsProbed() {
    now += Duration.ofSeconds(5).toNanos();

    assertThat(quarantine.startProbes(Set.of(), speakers("n1"))).isEmpty();
  }

  @Test
  void manyAddressesAndNodes_areProbedAFewAtATime() {
    Set<IpAddress> all = new HashSet<>();
    for (int last = 20; last < 29; last++) {
      IpAddress address = IpAddress.parse("192.0.2." + last);
      all.add(address);
      quarantine.add(new Conflict(address, "n1", "eth0", HOST, false));
    }
    Set<IpAddress> probed = new HashSet<>();
    for (int tick = 0; tick < 3; tick++) {
      now += Duration.ofSeconds(2).toNanos();
      List<Probe> probes = quarantine.startProbes(all, speakers("a", "b", "c", "d", "n1"));
      assertThat(probes).hasSize(9).extracting(Probe::node).containsOnly("n1", "a", "b");
      probes.forEach(probe -> probed.add(probe.address()));
      probes.stream()
          .filter(probe -> probe.node().equals("n1"))
          .forEach(probe -> answered(probe, HOST));
    }
    assertThat(probed).isEqualTo(all);
  }
}
