package io.herald.datapath.pods.silence;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.datapath.pods.ledger.Destination;
import io.herald.datapath.pods.ledger.ProbeReply;
import io.herald.datapath.pods.silence.SilentPods.Probe;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.Pod;
import io.herald.model.noderules.SilentPod;
import io.herald.model.plan.AddressMap;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.state.NodeProblems;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs rounds of 200 ms, in each of which a client's SYN goes to every pod that is not skipped. */
@Tag("slow")
class SilentPodsTest {

  private static final IpAddress WEB = IpAddress.parse("10.9.0.1");
  private static final int ROUNDS_PER_SECOND = 5;

  private final SilentPods pods = new SilentPods("n0");
  private final List<Destination> all = new ArrayList<>();
  private final Set<Destination> everSkipped = new HashSet<>();
  private Predicate<Destination> answersClients = pod -> true;
  private Function<Destination, ProbeReply> answersProbes =
      pod -> answersClients.test(pod) ? ProbeReply.ACCEPTED : ProbeReply.NONE;
  private Set<Destination> skipped = Set.of();
  private int probes;
  private int mostProbes;
  private int changes;
  private long now = Duration.ofDays(1).toNanos();

  private static IpAddress podAddress(int number) {
    return IpAddress.parse("10.244.%d.%d".formatted(number % 250, 2 + number / 250));
  }

  private static Destination pod(int number) {
    return new Destination(WEB, 80, podAddress(number));
  }

  /** Creates Services that all have the same pods. The first Service is {@link #WEB}. */
  private void serve(int services, int count, boolean affinity) {
    serve(services, IntStream.range(0, count), affinity);
  }

  private void serve(int services, IntStream numbers, boolean affinity) {
    List<Pod> ready = numbers.mapToObj(i -> new Pod(podAddress(i), 8080, "n" + i)).toList();
    var port = new NodeRulesAddress.Port(new ServicePort("TCP", 80), affinity, affinity, ready);
    List<NodeRulesAddress> table = new ArrayList<>();
    all.clear();
    for (IpAddress address = WEB; table.size() < services; address = address.next()) {
      table.add(new NodeRulesAddress(address, false, List.of(), List.of(port), Optional.empty()));
      for (Pod pod : ready) {
        all.add(new Destination(address, 80, pod.address()));
      }
    }
    pods.updateTable(AddressMap.of(table, NodeRulesAddress::address));
  }

  private Set<Destination> run(double seconds) {
    for (int round = 0; round < seconds * ROUNDS_PER_SECOND; round++) {
      now += Duration.ofSeconds(1).toNanos() / ROUNDS_PER_SECOND;
      all.stream()
          .filter(pod -> !skipped.contains(pod))
          .forEach(pod -> pods.recordClient(pod, answersClients.test(pod), now));
      List<Probe> due = pods.probes(now);
      due.forEach(
          probe -> pods.recordProbe(probe.destination(), answersProbes.apply(probe.destination())));
      probes += due.size();
      mostProbes = Math.max(mostProbes, due.size());
      Set<Destination> next = pods.evaluate(now);
      changes += next.equals(skipped) ? 0 : 1;
      skipped = next;
      everSkipped.addAll(next);
    }
    return skipped;
  }

  @Test
  void healthyPods_getNoProbes() {
    serve(1, 3, false);

    assertThat(run(10)).isEmpty();
    assertThat(probes).isZero();
    assertThat(pods.isBusy()).isFalse();
  }

  @Test
  void silentPod_isSkipped_reportedLater_andReturns() {
    serve(1, 3, false);
    answersClients = pod -> !pod.equals(pod(2));

    assertThat(run(0.6)).containsExactly(pod(2));
    assertThat(pods.report(now)).isEmpty();
    assertThat(pods.isBusy()).isTrue();
    run(6);
    assertThat(pods.report(now))
        .containsExactly(new SilentPod("10.9.0.1", 80, "10.244.2.2", "n2", false));

    answersClients = pod -> true;
    assertThat(run(2)).isEmpty();
    run(31);
    assertThat(pods.isBusy()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 100})
  void onlyTheLocalPodAnswers_allOthersAreSkipped_andAllReturnWithinTenSeconds(int count) {
    serve(1, count, false);
    answersClients = pod(0)::equals;
    assertThat(run(5)).hasSize(count - 1).doesNotContain(pod(0));

    answersClients = pod -> true;
    assertThat(run(10)).isEmpty();
  }

  @Test
  void withAffinity_aShortSilenceSkipsNothing() {
    serve(1, 3, true);
    answersClients = pod -> !pod.equals(pod(2));

    assertThat(run(5)).isEmpty();
    assertThat(run(1)).containsExactly(pod(2));
  }

  @Test
  void allPodsAreSilent_nothingIsSkipped() {
    serve(1, 3, false);
    answersClients = pod -> false;

    run(60);
    assertThat(everSkipped).isEmpty();
  }

  @Test
  void theLastAnsweringPodFallsSilent_nothingIsSkippedAnyMore() {
    serve(1, 2, false);
    answersClients = pod(0)::equals;
    assertThat(run(5)).containsExactly(pod(1));

    answersClients = pod -> false;
    assertThat(run(1)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(doubles = {0.3, 0.5, 0.8})
  void allPodsDropSyns_nothingIsSkippedAfterTheFirstSeconds(double loss) {
    Random random = new Random(1);
    serve(1, 3, false);
    answersClients = pod -> random.nextDouble() > loss;
    run(5);
    everSkipped.clear();

    run(120);
    assertThat(everSkipped).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 8})
  void podsOverflowInTurn_nothingIsSkippedOnceThatHasRepeated(int secondsEach) {
    serve(1, 3, false);
    for (int turn = 0; turn < 60; turn++) {
      Destination full = pod(turn % 3);
      answersClients = pod -> !pod.equals(full);
      run(secondsEach);
      if (turn == 4) {
        everSkipped.clear();
      }
    }
    assertThat(everSkipped).isEmpty();

    answersClients = pod -> !pod.equals(pod(0));
    assertThat(run(35)).as("a lasting silence").containsExactly(pod(0));
  }

  @ParameterizedTest
  @CsvSource({"3, 5", "3, 20", "100, 20"})
  void secondFaultAfterOneRecovery_isSkippedAsQuicklyAsTheFirst(int count, int pause) {
    serve(1, count, false);
    answersClients = pod(0)::equals;
    run(30);
    answersClients = pod -> true;
    assertThat(run(pause)).isEmpty();

    answersClients = pod -> !pod.equals(pod(2));
    assertThat(run(0.6)).containsExactly(pod(2));
  }

  @Test
  void secondFault_withoutClientsSinceTheRecovery_isSkippedAsQuicklyAsTheFirst() {
    serve(1, 3, false);
    answersClients = pod -> !pod.equals(pod(2));
    run(30);
    all.clear();
    answersClients = pod -> true;
    run(20);

    serve(1, 3, false);
    answersClients = pod(0)::equals;
    assertThat(run(0.6)).containsExactlyInAnyOrder(pod(1), pod(2));
  }

  @ParameterizedTest
  @CsvSource({"6, 2, 6", "2, 1, 3"})
  void podsThatAnsweredProbesAreRemoved_theSilentPodStaysSkipped(int count, int first, int end) {
    Destination silent = pod(count - 1);
    serve(1, count, false);
    answersClients = pod -> !pod.equals(silent);
    run(6);

    serve(1, IntStream.range(first, end), false);

    assertThat(run(40)).containsExactly(silent);
    assertThat(changes).isOne();
  }

  @Test
  void firstPodsRefuseConnections_aLaterOneAnswers_theSilentPodIsSkipped() {
    serve(1, 4, false);
    answersClients = pod -> !pod.equals(pod(3));
    answersProbes =
        pod ->
            pod.equals(pod(3))
                ? ProbeReply.NONE
                : pod.equals(pod(2)) ? ProbeReply.ACCEPTED : ProbeReply.REFUSED;

    assertThat(run(3)).containsExactly(pod(3));
  }

  @ParameterizedTest
  @CsvSource({"NONE", "REFUSED"})
  void noPodAcceptsProbes_nothingIsSkipped(ProbeReply reply) {
    serve(1, 3, false);
    answersClients = pod -> !pod.equals(pod(2));
    answersProbes = pod -> pod.equals(pod(2)) ? ProbeReply.NONE : reply;

    run(30);
    assertThat(everSkipped).isEmpty();
  }

  @Test
  void podMissesClientsButAnswersProbes_isNotSkipped() {
    serve(1, 3, false);
    answersClients = pod -> !pod.equals(pod(2));
    answersProbes = pod -> ProbeReply.ACCEPTED;

    run(30);
    assertThat(everSkipped).isEmpty();
  }

  @Test
  void podMissesOnlyProbes_getsClientsAgainWhenTheirEvidenceExpires() {
    serve(1, 3, false);
    answersClients = pod -> !pod.equals(pod(2));
    answersProbes = pod -> pod.equals(pod(2)) ? ProbeReply.NONE : ProbeReply.ACCEPTED;
    assertThat(run(1)).containsExactly(pod(2));

    answersClients = pod -> true;
    assertThat(run(SilentPods.CLIENT_EVIDENCE.toSeconds() + 1)).isEmpty();
    assertThat(pods.report(now)).isEmpty();
  }

  @Test
  void podThatStaysSilent_isTriedForOneRound_andStaysReported() {
    serve(1, 3, false);
    answersClients = pod -> !pod.equals(pod(2));

    assertThat(run(SilentPods.CLIENT_EVIDENCE.toSeconds() + 2)).containsExactly(pod(2));
    assertThat(changes).isEqualTo(3);
    assertThat(pods.report(now)).hasSize(1);
  }

  @Test
  void anotherServiceWithTheSamePod_isNotAffected() {
    serve(2, 3, false);
    answersClients = pod -> !pod.equals(pod(2));

    assertThat(run(5)).containsExactly(pod(2));
  }

  @Test
  void removedPod_isForgotten() {
    serve(1, 3, false);
    answersClients = pod -> !pod.equals(pod(2));
    run(6);

    serve(1, 2, false);
    assertThat(run(0.2)).isEmpty();
    assertThat(pods.report(now)).isEmpty();
  }

  @Test
  void thousandsOfSilentPods_causeBoundedWork_andEveryExaminedPortGetsItsTurn() {
    serve(2 * SilentPods.MAX_PORTS, 2, false);
    answersClients = pod -> pod.pod().equals(podAddress(0));

    assertThat(run(30)).hasSize(SilentPods.MAX_PORTS);
    assertThat(pods.isFull()).isTrue();
    assertThat(mostProbes).isLessThanOrEqualTo(SilentPods.MAX_PROBES);
  }

  @Test
  void destinationThatIsNoReadyPod_isNeverProbed() {
    serve(1, 3, false);
    pods.recordClient(new Destination(WEB, 80, IpAddress.parse("192.0.2.7")), false, now);
    pods.recordClient(new Destination(WEB, 22, podAddress(1)), false, now);

    assertThat(pods.probes(now)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "false, no pod answers the clients of 10.9.0.1, a NetworkPolicy",
    "true, the pod network of n0, broken"
  })
  void onlyTheLocalPodAnswersProbes_theFirstCauseDependsOnItsClients(
      boolean answers, String start, String cause) {
    serve(1, 3, false);
    answersClients = pod -> answers && pod.equals(pod(0));
    answersProbes = pod -> pod.equals(pod(0)) ? ProbeReply.ACCEPTED : ProbeReply.NONE;
    if (!answers) {
      // The clients that a policy rejects on this node are never sampled.
      all.remove(pod(0));
    }
    run(10);

    String message = NodeProblems.ofSilentPods("n0", pods.report(now).toList()).get(0).message();
    assertThat(message.split("; ", -1)[1]).startsWith(start).contains(cause);
  }

  @Test
  void recoveredPorts_makeRoomForOthers() {
    serve(SilentPods.MAX_PORTS, 2, false);
    answersClients = pod -> pod.pod().equals(podAddress(0));
    run(30);

    answersClients = pod -> true;

    assertThat(run(45)).isEmpty();
    serve(SilentPods.MAX_PORTS + 10, 2, false);
    List<Destination> added = all.subList(2 * SilentPods.MAX_PORTS, all.size());
    answersClients = pod -> !added.contains(pod) || pod.pod().equals(podAddress(0));
    assertThat(run(1)).hasSize(10);
  }

  @ParameterizedTest
  @CsvSource({"1, false", "2, true"})
  void overdueSyn_startsProbes_ifThereIsAnotherPod(int count, boolean probed) {
    serve(1, count, false);

    pods.suspect(pod(0), now);

    assertThat(pods.probes(now)).hasSize(probed ? count : 0);
  }

  @Test
  void localPod_isPreferredForTheComparison() {
    serve(1, IntStream.of(9, 8, 7, 6, 5, 0), false);

    pods.suspect(pod(9), now);

    assertThat(pods.probes(now))
        .extracting(Probe::destination)
        .doesNotHaveDuplicates()
        .contains(pod(9), pod(0));
  }

  @Test
  void silentPod_needsThreeAnswersInARowToReturn() {
    var history = new PodHistory();
    history.recordClient(false, now);
    history.recordProbe(ProbeReply.NONE, Duration.ZERO);
    history.recordProbe(ProbeReply.NONE, Duration.ZERO);

    for (int i = 0; i < 3; i++) {
      assertThat(history.isSilent()).isTrue();
      history.recordProbe(ProbeReply.ACCEPTED, Duration.ZERO);
    }
    assertThat(history.isSilent()).isFalse();
  }
}
