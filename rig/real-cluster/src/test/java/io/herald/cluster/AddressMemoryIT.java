package io.herald.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.lab.invariants.ExpectedFaults;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an address remembers its Service and its moves. */
@OnCluster(installed = false)
class AddressMemoryIT extends TrafficFixture {
  private static final String REQUEST = " --overwrite metallb.io/loadBalancerIPs=";

  AddressMemoryIT(TestCluster herald, @TempDir Path folder) {
    super(herald, folder);
  }

  private void install(String range) {
    installWithTheNodeRules();
    herald.awaitSpeakers();
    herald.pool(range);
  }

  private String create(String service) {
    herald.service(service, "none");
    return herald.awaitAddress(service);
  }

  private String describe(String service) {
    return herald.kubectl("describe service " + service);
  }

  @Test
  void deletedService_getsItsAddressBack_afterARestartOfAllSpeakers_unlessThePoolIsFull() {
    install("192.168.1.150-192.168.1.151");
    String own = create("shop");
    herald.kubectl("delete service shop");
    String other = create("blog");
    assertThat(other).isNotEqualTo(own);
    assertThat(command("addresses")).containsPattern(own + ".*default/shop");
    herald.kubectl("delete service blog");

    herald.replaceSpeakers();

    assertThat(create("blog")).isEqualTo(other);
    assertThat(create("shop")).isEqualTo(own);
    herald.kubectl("delete service shop");
    assertThat(create("wiki")).isEqualTo(own);
  }

  @Test
  void poolWithAGap_isMistypedAndCorrected_everyServiceHasItsOwnAddressAgain() {
    install("192.168.1.155-192.168.1.159");
    Stream.of("gap", "x", "w").forEach(this::create);
    herald.kubectl("delete service gap");

    herald.pool("192.168.10.155-192.168.10.159");
    await().until(() -> herald.addresses("x").toString().contains("192.168.10."));
    pause(8000);
    herald.pool("192.168.1.155-192.168.1.159");

    await()
        .untilAsserted(
            () ->
                assertThat(List.of("x", "w"))
                    .flatMap(herald::addresses)
                    .containsExactly("192.168.1.156", "192.168.1.157"));
    await()
        .untilAsserted(
            () ->
                assertThat(describe("x"))
                    .containsPattern(
                        "Warning +AddressRenumbered.*192.168.10.*in place of.*192.168.1.156"));
  }

  @Test
  @ExpectedFaults(ExpectedFaults.INVALID_CONFIGURATION)
  void reservedAddress_goesOnlyToItsService() {
    install("192.168.1.160/32");
    herald.kubectl(
        "-n herald-system annotate ipaddresspool lan herald.io/reservations=192.168.1.160=default/named,192.168.7.1=default/typo");
    await()
        .untilAsserted(
            () -> assertThat(command("addresses")).containsPattern("192.168.1.160.*default/named"));

    herald.service("any", "none");
    herald.apply(
        TestCluster.balanced("asks", "none", "loadBalancerIP: 192.168.1.160")
            .replace("{name: asks}", "{name: asks, namespace: kube-public}"));

    try {
      await()
          .untilAsserted(() -> assertThat(describe("any")).contains("reserved for other Services"));
      await()
          .untilAsserted(
              () ->
                  assertThat(describe("asks -n kube-public"))
                      .contains("is reserved for default/named"));
      assertThat(create("named")).isEqualTo("192.168.1.160");
      assertThat(terminal.run("bin/herald status").output()).contains("192.168.7.1=default/typo");
    } finally {
      herald.kubectl("delete service asks -n kube-public");
    }
  }

  @Test
  void cableIsPulled_andTheSpeakersAreUpdated_explainNamesTheLostCarrier() {
    install("192.168.1.165/32");
    herald.web("web", 3, "externalTrafficPolicy: Local");
    String address = herald.awaitAddress("web");
    herald.announceFrom(a, address);

    unplug(a, 8000);
    var successor = herald.awaitAnnouncer(address);
    String cause = "%s took over from %s, which had lost the carrier".formatted(successor, a);
    await()
        .untilAsserted(
            () -> assertThat(terminal.run("bin/herald explain web").output()).contains(cause));
    herald.kubectl("-n herald-system rollout restart daemonset/speaker");
    herald.awaitSpeakers();

    await()
        .untilAsserted(
            () ->
                assertThat(terminal.run("bin/herald explain " + address).output()).contains(cause));
    Figures.print(
        "explain after a pulled cable and an update",
        terminal.run("bin/herald explain " + address).output());
    Figures.print("addresses", command("addresses"));
    assertThat(describe("web")).containsPattern("FailedOver.*took over from " + a);
  }

  @Test
  void serviceIsRenumbered_noRequestFails() {
    install("192.168.1.170-192.168.1.171");
    herald.kubectl(
        "-n herald-system annotate ipaddresspool lan herald.io/allow-several-addresses=default");
    herald.web("moving", 3);
    String old = herald.awaitAddress("moving");
    String next = "192.168.1.171";
    herald.awaitPage(old);
    pause(3000);

    try (var toOld = request(old)) {
      herald.kubectl("annotate service moving" + REQUEST + old + "," + next);
      herald.awaitPage(next);
      pause(3000);
      assertThat(toOld.stop().lost()).as("failed requests to the old address").isZero();
    }
    try (var toNew = request(next)) {
      herald.kubectl("annotate service moving" + REQUEST + next);
      assertThat(herald.awaitAddresses("moving", 1)).containsExactly(next);
      pause(3000);
      assertThat(toNew.stop().lost()).as("failed requests to the new address").isZero();
    }
  }
}
