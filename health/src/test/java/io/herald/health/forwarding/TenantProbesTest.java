package io.herald.health.forwarding;

import static io.herald.health.forwarding.SimulatedLan.API;
import static io.herald.health.forwarding.SimulatedLan.HEALTHY;
import static io.herald.health.forwarding.SimulatedLan.IPV4;
import static io.herald.health.forwarding.SimulatedLan.IPV6;
import static io.herald.health.forwarding.SimulatedLan.witness;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.liveness.ForwardingResult;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.ProbeTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when Services without an annotation are probed, and what their probes achieve. */
class TenantProbesTest {

  private static final SimulatedLan.Network OWNER_IS_SILENT =
      drops((via, address) -> via.equals("n1") && address.equals(IPV4));

  private static SimulatedLan.Network drops(BiPredicate<String, IpAddress> dropped) {
    return (from, via, address) -> Optional.of(via).filter(node -> !dropped.test(via, address));
  }

  /** Returns a cluster in which the API server's Service can be probed, or cannot for a reason. */
  private static SimulatedLan cluster(int nodes, String kind) {
    SimulatedLan lan = new SimulatedLan(nodes, 1);
    switch (kind) {
      case "eBPF" -> lan.names.forEach(node -> lan.kubeProxyAnswers(node, ProxyAnswer.ONLY_EBPF));
      case "no masquerading" -> lan.network = drops((via, address) -> address.equals(API));
      default -> {}
    }
    return lan.run(20);
  }

  @ParameterizedTest
  @CsvSource({"2, ordinary", "3, ordinary", "5, ordinary", "3, eBPF", "3, no masquerading"})
  void healthyCluster_alsoWhileTheSpeakersAreUpdated_probesNoTenant(int nodes, String kind) {
    SimulatedLan lan = cluster(nodes, kind).run(120);
    for (String node : lan.names) {
      lan.stopSpeaker(node);
      lan.run(10).startSpeaker(node);
      lan.run(15);
    }

    assertThat(lan.sentToTenants).isZero();
  }

  @Test
  void singleLostProbe_probesNoTenant() {
    SimulatedLan lan = SimulatedLan.settled(3);
    AtomicBoolean lost = new AtomicBoolean();
    lan.network = drops((via, address) -> !lost.getAndSet(true));

    assertThat(lan.run(20).sentToTenants).isZero();
    assertThat(lost).isTrue();
  }

  @Test
  void apiServerIsDown_theProbesEndWithTheFirstAnswers() {
    SimulatedLan lan = SimulatedLan.settled(3);
    lan.network = drops((via, address) -> address.equals(API));
    int first = lan.run(5).sentToTenants;

    assertThat(lan.run(120).sentToTenants).isEqualTo(first).isPositive();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void onlyOneOfSixWitnessesAnswers_itClearsTheNode_evenAfterItIsDeleted(int answering) {
    List<IpAddress> all = Stream.iterate(IPV4, IpAddress::next).limit(6).toList();
    SimulatedLan lan = new SimulatedLan(3, 1);
    lan.services(all.stream().map(address -> witness(address)).toArray(ProbeTarget[]::new)).run(20);
    lan.network = drops((via, address) -> via.equals("n1") && !address.equals(all.get(answering)));

    assertThat(lan.run(30).everFailed).isEmpty();
    assertThat(lan.services().run(30).everFailed).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5})
  void lostRules_areNoticedAsQuicklyAsWithContinuousProbes(int nodes) {
    List<Integer> steps = new ArrayList<>();
    for (SimulatedLan lan : List.of(SimulatedLan.settled(nodes), SimulatedLan.examining(nodes))) {
      lan.network = drops((via, address) -> via.equals("n1"));
      int count = 0;
      while (lan.run(0.05).failures().isEmpty() && count < 100) {
        count++;
      }
      steps.add(count);
    }

    assertThat(steps.get(0)).isLessThan(100).isLessThanOrEqualTo(steps.get(1));
  }

  @ParameterizedTest
  @ValueSource(strings = {"eBPF", "no masquerading", "API server down"})
  void speakerAndKubeletAreDown_witnessesGiveTheKubeletTimeToRestart(String kind) {
    SimulatedLan lan = cluster(3, kind);
    if (kind.equals("API server down")) {
      lan.network = drops((via, address) -> address.equals(API));
    }
    lan.run(20).stopSpeaker("n1");
    lan.kubeletsDown.add("n1");

    assertThat(lan.run(25).results("n2")).isEqualTo(Map.of("n1", ForwardingResult.PASSING));
    assertThat(lan.everFailed).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"2, ordinary", "3, ordinary", "8, ordinary", "3, no masquerading"})
  void clientsGetNoAnswerThroughTheOwner_theAddressMoves_andTheProbesEnd(int nodes, String kind) {
    SimulatedLan lan = cluster(nodes, kind);
    SimulatedLan.Network before = lan.network;
    lan.network =
        (from, via, address) ->
            OWNER_IS_SILENT
                .replier(from, via, address)
                .flatMap(node -> before.replier(from, via, address));
    assertThat(lan.run(60).sentToTenants).as("without clients").isZero();

    lan.failingClients.add(IPV4);
    assertThat(lan.run(14).everMoved).isEmpty();
    assertThat(lan.run(6).servedElsewhere()).containsOnlyKeys(IPV4);
    assertThat(lan.run(30).problems("n1")).as("the allocator reports the problem").isEmpty();

    int sent = lan.services(witness(IPV4, "n2"), witness(IPV6)).run(3).sentToTenants;
    assertThat(lan.run(60).sentToTenants).isEqualTo(sent);
    assertThat(lan.everFailed).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void clientsGetNoAnswerThroughAnyNode_andTheOwnerRecoversLast_nothingMoves(int nodes) {
    SimulatedLan lan = SimulatedLan.settled(nodes);
    lan.network = drops((via, address) -> address.equals(IPV4));
    lan.failingClients.add(IPV4);
    lan.run(60).network = OWNER_IS_SILENT;
    lan.run(5).network = HEALTHY;

    assertThat(lan.run(60).everMoved).isEmpty();
  }

  @Test
  void someClientsAreRejectedEverywhere_butProbesAreAnswered_nothingMoves() {
    SimulatedLan lan = SimulatedLan.settled(3);
    lan.failingClients.add(IPV4);

    assertThat(lan.run(120).everMoved).isEmpty();
    assertThat(lan.everReported).isEmpty();
  }

  @Test
  void clientsAreRefused_thePortIsReported() {
    SimulatedLan lan = SimulatedLan.settled(3);
    lan.refusedWithReset.add(IPV4);
    lan.failingClients.add(IPV4);

    assertThat(lan.run(20).reports().get("n2").checks().refused())
        .containsExactly(new ProbeTarget(IPV4, 80, Set.of()));
  }
}
