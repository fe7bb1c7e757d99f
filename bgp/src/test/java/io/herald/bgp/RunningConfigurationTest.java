package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code RealFrrIT} does the same with what FRR really shows. */
class RunningConfigurationTest {

  private static final String TEXT =
      """
      frr version 8.4.4
      !
      router bgp 64512
       no bgp default ipv4-unicast
       neighbor herald peer-group
       neighbor eth1 interface remote-as external
       neighbor eth1 description herald 12345678 tor
       neighbor eth1 password secret
       !
       address-family ipv6 unicast
        network 2001:db8::1/128 route-map herald-7
        neighbor eth1 activate
       exit-address-family
      exit
      !
      router bgp 64999 vrf red
       neighbor 10.0.0.7 remote-as 65007
       !
       address-family ipv4 unicast
        network 198.51.100.0/24
       exit-address-family
      exit
      !
      route-map herald-7 permit 1
       set tag 7
      exit
      !
      route-map theirs permit 10
      exit
      !
      bfd
       profile herald-fast
        receive-interval 100
       exit
       !
       profile theirs
       exit
       !
      exit
      """;

  @Test
  void heraldsParts_areRecognized_andOthersAreNot() {
    RunningConfiguration running = parse(TEXT);
    assertThat(running.parts)
        .extracting(Part::key)
        .containsExactlyInAnyOrder(
            "router bgp 64512",
            "router bgp 64512 neighbor eth1",
            "router bgp 64512 network 2001:db8::1/128",
            "route-map herald-7 permit 1",
            "profile herald-fast");
    assertThat(running.foreignInstances)
        .containsOnlyKeys("red")
        .containsValue(
            new ForeignInstance(
                "router bgp 64999 vrf red", 64999, "red", Set.of("10.0.0.7"), true));
  }

  @Test
  void heraldsInstance_withAForeignNeighbor_mustNotBeRemoved() {
    String shared =
        TEXT.replace(" neighbor eth1 p", " neighbor 10.0.0.8 remote-as 1\n neighbor eth1 p");
    RunningConfiguration running = parse(shared);
    assertThat(running.foreignInstances).containsOnlyKeys("", "red");
    assertThat(running.parts).extracting(Part::key).doesNotContain("router bgp 64512");
  }

  /** This state results when an FRR reload removes lines while Herald restores them. */
  @Test
  void neighborCreatedByHerald_isRecognizedWithoutItsMarker() {
    String text = "router bgp 64512\n neighbor 10.0.0.1 remote-as 65001\n!\n";
    String key = "router bgp 64512 neighbor 10.0.0.1";
    assertThat(parse(text).parts).isEmpty();
    RunningConfiguration running = new RunningConfiguration(text, Set.of(key), false);
    assertThat(running.parts).extracting(Part::key).containsExactly(key);
    assertThat(running.foreignInstances.get("").neighbors()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "router bgp 64512, '', 64512",
    "router bgp 64512 as-notation dot, '', 64512",
    "router bgp 1.10, '', 65546",
    "router bgp 0.64512 as-notation dot+, '', 64512",
    "router bgp 1.10 vrf red as-notation dot, red, 65546",
    "router bgp 64512 vrf red, red, 64512",
    "router bgp 70000.1, '', 0",
    "router bgp 64512 in-a-new-way, '', 0",
    "router bgp 64512 vrf red in-a-new-way, red, 0",
  })
  void foreignInstance_isRecognizedInEveryNotation(String header, String vrf, long asn) {
    RunningConfiguration running =
        parse(header + "\n neighbor 10.0.0.7 remote-as 65007\n!\nexit\n");
    assertThat(running.parts).isEmpty();
    assertThat(running.foreignInstances).containsOnlyKeys(vrf);
    assertThat(running.foreignInstances.get(vrf).asn()).isEqualTo(asn);
    assertThat(running.foreignInstances.get(vrf).header()).isEqualTo(header);
  }

  @ParameterizedTest
  @ValueSource(strings = {"64512 as-notation dot", "0.64512 as-notation dot+"})
  void heraldsParts_haveTheSameKeys_inEveryNotation(String number) {
    RunningConfiguration running = parse(TEXT.replace("router bgp 64512", "router bgp " + number));
    assertThat(running.parts)
        .extracting(Part::key)
        .contains(
            "router bgp 64512",
            "router bgp 64512 neighbor eth1",
            "router bgp 64512 network 2001:db8::1/128");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "bgp listen range 10.0.0.0/8 peer-group theirs",
        "address-family ipv4 unicast\n  redistribute connected",
        "address-family ipv4 unicast\n  network 198.51.100.0/24",
        "address-family l2vpn evpn\n  advertise-all-vni"
      })
  void heraldsInstance_withAForeignLine_mustNotBeRemoved(String line) {
    String shared = TEXT.replace(" neighbor herald p", " " + line + "\n neighbor herald p");
    RunningConfiguration running = parse(shared);
    assertThat(running.foreignInstances).containsOnlyKeys("", "red");
    assertThat(running.parts).extracting(Part::key).doesNotContain("router bgp 64512");
  }

  private static RunningConfiguration parse(String text) {
    return new RunningConfiguration(text, Set.of(), false);
  }
}
