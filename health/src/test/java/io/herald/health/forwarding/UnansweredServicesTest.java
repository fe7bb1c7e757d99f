package io.herald.health.forwarding;

import static io.herald.health.forwarding.SimulatedLan.API;
import static io.herald.health.forwarding.SimulatedLan.HEALTHY;
import static io.herald.health.forwarding.SimulatedLan.IPV4;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests when a Service that has never answered through its owner, "n1", is reported. */
@Tag("slow")
class UnansweredServicesTest {

  private static final String NOT_FORWARDED = ProblemCode.NOT_FORWARDED.label();

  /** A time in seconds that exceeds the longest delay before a problem is reported. */
  private static final int LONG = 150;

  private static final ProbeTarget CLUSTER = new ProbeTarget(IPV4, 80, Set.of());

  private static final SimulatedLan.Network OWNER_IS_SILENT =
      drops((from, via, address) -> via.equals("n1") && address.equals(IPV4));

  private interface Filter {
    boolean drops(String from, String via, IpAddress address);
  }

  private static SimulatedLan.Network drops(Filter filter) {
    return (from, via, address) ->
        Optional.of(via).filter(node -> !filter.drops(from, via, address));
  }

  private static ProbeTarget local(String... nodes) {
    return new ProbeTarget(IPV4, 80, Set.of(nodes));
  }

  /** Returns a cluster that has run for a while without Services. */
  private static SimulatedLan cluster(int nodes) {
    return new SimulatedLan(nodes, 1).services().run(15);
  }

  private static SimulatedLan reported() {
    SimulatedLan lan = cluster(3).services(local("n1", "n2"));
    lan.network = OWNER_IS_SILENT;
    assertThat(lan.run(40).problems("n1")).containsExactly(NOT_FORWARDED);
    return lan;
  }

  /** With 8 nodes, neither speaker that probes "n1" normally probes "n5". */
  @ParameterizedTest
  @CsvSource({
    "3, Local, n2, 35",
    "3, Local, n3, 35",
    "8, Local, n5, 130",
    "3, Cluster, n3, 35",
    "8, Cluster, n8, 35",
  })
  void silentOwner_isReported_andNothingMoves(int nodes, String policy, String other, int seconds) {
    SimulatedLan lan =
        cluster(nodes).services(policy.equals("Local") ? local("n1", other) : CLUSTER);
    lan.network = OWNER_IS_SILENT;

    assertThat(lan.run(28).everReported).isEmpty();
    assertThat(lan.run(seconds - 28).problems("n1")).containsExactly(NOT_FORWARDED);
    assertThat(lan.run(30).everReported)
        .singleElement()
        .matches(Problem::isError)
        .satisfies(problem -> assertThat(problem.subject()).isEqualTo(IPV4.toString()))
        .extracting(Problem::message)
        .isEqualTo(
            "port 80 of Service default/web answers probes through %s, but not through n1, which announces it"
                .formatted(other));
    assertThat(lan.everMoved).isEmpty();
    assertThat(lan.everFailed).isEmpty();
    assertThat(lan.reports().values()).allMatch(report -> report.checks().silentPaths().isEmpty());
  }

  @Test
  void ownerThatHasAnsweredOnlyTheOlderOfItsProbers_isReported() {
    SimulatedLan lan = cluster(3).services(CLUSTER).run(10);
    lan.stopSpeaker("n2");
    lan.network = OWNER_IS_SILENT;
    lan.run(2).startSpeaker("n2");

    assertThat(lan.run(45).problems("n1")).containsExactly(NOT_FORWARDED);
  }

  private static Named<Consumer<SimulatedLan>> when(String name, Consumer<SimulatedLan> change) {
    return Named.of(name, change);
  }

  private static Named<Consumer<SimulatedLan>> filter(String name, Filter filter) {
    return when(name, lan -> lan.network = drops(filter));
  }

  static Stream<Arguments> harmless() {
    return Stream.of(
            when("nothing happens", lan -> {}),
            when(
                "the owner's kube-proxy is 25 s late",
                lan -> {
                  lan.network = OWNER_IS_SILENT;
                  lan.run(25).network = HEALTHY;
                }),
            when(
                "the pods start slowly, and the owner's answers a minute after the others",
                lan -> {
                  lan.network = drops((from, via, address) -> address.equals(IPV4));
                  lan.run(40).network = OWNER_IS_SILENT;
                  lan.run(60).network = HEALTHY;
                }),
            when("the pods do not listen yet", lan -> lan.refusedWithReset.add(IPV4)),
            filter("a NetworkPolicy drops all probes", (from, via, to) -> to.equals(IPV4)),
            filter(
                "a NetworkPolicy drops the probes of one node",
                (from, via, to) -> to.equals(IPV4) && from.equals("n2")),
            filter(
                "a NetworkPolicy admits only the probes of one node",
                (from, via, to) -> to.equals(IPV4) && !from.equals("n2")),
            filter("all firewalls drop all probes", (from, via, to) -> true),
            filter("the owner's firewall drops all probes", (from, via, to) -> via.equals("n1")),
            filter(
                "the owner's firewall drops one node's probes of the Service",
                (from, via, to) -> to.equals(IPV4) && via.equals("n1") && from.equals("n2")),
            filter(
                "the Service is silent only through a standby",
                (from, via, to) -> to.equals(IPV4) && via.equals("n2")),
            when(
                "the owner runs the API server, and its firewall drops all forwarded probes",
                lan -> {
                  lan.answeredByKernel.add(API);
                  lan.network = OWNER_IS_SILENT;
                }),
            when(
                "clients get answers, and then pause",
                lan -> {
                  lan.network = OWNER_IS_SILENT;
                  lan.startClients(IPV4);
                  lan.run(40).stopClients();
                }))
        .flatMap(
            situation ->
                Stream.of(1, 2, 3, 5)
                    .flatMap(
                        nodes ->
                            Stream.of("Cluster", "Local")
                                .map(policy -> Arguments.of(situation, nodes, policy))));
  }

  @ParameterizedTest
  @MethodSource
  void harmless(Consumer<SimulatedLan> situation, int nodes, String policy) {
    SimulatedLan lan = new SimulatedLan(nodes, 1);
    lan.services(policy.equals("Local") ? local(lan.names.toArray(String[]::new)) : CLUSTER);

    situation.accept(lan);

    assertThat(lan.run(LONG).everReported).isEmpty();
  }

  @Test
  void podsThatRollOverTheNodes_andAnswerLate_areNotReported() {
    SimulatedLan lan = cluster(3);
    for (int round = 0; round < 4; round++) {
      lan.services(local("n1", "n2")).network = OWNER_IS_SILENT;
      lan.run(20).services(local("n2", "n3")).run(2);
    }

    assertThat(lan.everReported).isEmpty();
  }

  /** The two speakers probe from different addresses, which a NetworkPolicy can tell apart. */
  @Test
  void withTwoNodes_nothingIsReported() {
    SimulatedLan lan = cluster(2).services(local("n1", "n2"));
    lan.network = OWNER_IS_SILENT;

    assertThat(lan.run(LONG).everReported).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0", "20"})
  void portOfASharedAddress_isNotComparedWithAnotherPort(int secondsOfAnswers) {
    SimulatedLan lan = cluster(3).services(CLUSTER, new ProbeTarget(IPV4, 443, Set.of()));
    lan.run(secondsOfAnswers).deniedPorts.add(80);

    assertThat(lan.run(LONG).everReported).noneMatch(Problem::isError);
    assertThat(lan.everMoved).isEmpty();
  }

  static Stream<Named<Consumer<SimulatedLan>>> problemEnds() {
    return Stream.of(
        when("the owner answers", lan -> lan.network = HEALTHY),
        when("a client gets an answer", lan -> lan.startClients(IPV4)),
        when("the address moves", lan -> lan.services(local("n2"))),
        when("the other node loses its pod", lan -> lan.services(local("n1"))),
        when("the Service is deleted", SimulatedLan::services),
        when("the speaker that compares the nodes stops", lan -> lan.stopSpeaker("n3")),
        filter("the Service stops answering everywhere", (from, via, to) -> to.equals(IPV4)));
  }

  @ParameterizedTest
  @MethodSource
  void problemEnds(Consumer<SimulatedLan> change) {
    SimulatedLan lan = reported();

    change.accept(lan);

    assertThat(lan.run(6).problems("n1")).isEmpty();
  }
}
