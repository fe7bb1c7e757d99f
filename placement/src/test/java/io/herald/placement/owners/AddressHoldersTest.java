package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.Node;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An address that a node has on an interface gets one answer on the LAN. */
class AddressHoldersTest {
  private static final String VIP = "192.168.1.11";

  private static Node named(String name) {
    return new Node(name, Map.of(), false, false, Set.of(IpAddress.parse(VIP)));
  }

  @Test
  void mainAddress_staysOnItsNodeWhenAnotherJoins_andIsNeverTakenOver() {
    Site site = Site.with("a").service(service("s"), VIP);
    site.nodes.put("a", named("a"));
    site.place().node("b").place();
    assertThat(site.candidates(VIP)).containsExactly("a");

    site.dies("a").place();
    assertThat(site.explanation(VIP))
        .isEqualTo("nobody: b: another node has the address on an interface");
  }

  @Test
  void mainAddress_followsARenamedNode() {
    Site site = Site.with("old", "other").service(service("s"), VIP);
    site.nodes.put("old", named("old"));
    site.place().dies("old").node("new").nodes.put("new", named("new"));
    assertThat(site.place().candidates(VIP)).containsExactly("new");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c"})
  void additionalAddress_isAnnouncedOnlyByItsNode_untilThatNodeDies(String node) {
    Site site =
        Site.with("a", "b", "c")
            .service(service("s"), VIP)
            .service(service("t"), "192.168.1.12")
            .place();
    site.speaker(node, Site.link("eth0", 2, "192.168.1.9/24", VIP + "/24")).place();
    assertThat(site.candidates(VIP)).containsExactly(node);
    assertThat(site.candidates("192.168.1.12")).hasSize(3);

    assertThat(site.unreachableSpeaker(node).place().candidates(VIP)).hasSize(3).startsWith(node);
    assertThat(site.dies(node).place().owner(VIP)).isNotIn(node, "nobody");
  }

  @ParameterizedTest
  @CsvSource({"192.168.1.2, true", "192.168.1.11, false", "fd01::2, true", "192.168.1.12, false"})
  void speakersAddress_replacesOnlyItsOwnFamilyInTheNode_andAnUnpluggedInterfaceHoldsNothing(
      String address, boolean held) {
    var node =
        new Node(
            "a", Map.of(), false, false, Set.of(IpAddress.parse(VIP), IpAddress.parse("fd01::2")));
    var report =
        new SpeakerReport(
            "a",
            new MemberId("192.168.1.2:7946#1"),
            List.of(Site.link("eth1", 3, false, "192.168.1.12/24")),
            false);

    var holders = new AddressHolders(Map.of("a", node), List.of(report));

    assertThat(holders.of(IpAddress.parse(address)).contains("a")).isEqualTo(held);
  }
}
