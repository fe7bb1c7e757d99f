package io.herald.lab.e2e;

import static io.herald.lab.e2e.HostileClient.MANAGEMENT_PORT;
import static io.herald.lab.e2e.HostileClient.REMOTING_PORT;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.SpeakerExpectations;
import io.herald.model.testing.NeedsRoot;
import java.util.List;
import java.util.Set;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends each kind of input to real speakers, with the image's JVM options, first at a size N and
 * then at 10 N. No speaker may restart or exceed its budgets, ARP must be answered throughout, and
 * another tenant's new Service must get an address. {@code -Dherald.inputs=REGEX} selects rows.
 */
@NeedsRoot
class InputLimitsIT {
  /** The live heap of a speaker that has no tenant's objects to keep. */
  private static final int SMALL_HEAP_MB = 60;

  /** The live heap of an allocator that keeps all that a tenant's budget allows, out of 192 MB. */
  private static final int LARGE_HEAP_MB = 145;

  private static final String MANAGEMENT = "tcp/" + MANAGEMENT_PORT;
  private static final String METRICS = "tcp/" + FloodedLab.METRICS_PORT;
  private static final List<String> CAPTURES =
      List.of("ARP and NDP", "DHCP", "router advertisements");

  /**
   * One kind of input.
   *
   * @param entrances the listeners, captures and watched kinds through which it arrives
   * @param size the size N
   * @param send sends the input in a given size
   */
  private record Input(
      String name, Set<String> entrances, int size, int heapMb, ObjIntConsumer<FloodedLab> send) {
    @Override
    public String toString() {
      return name;
    }
  }

  private static Input fromNetwork(
      String name, String entrance, int size, ObjIntConsumer<FloodedLab> send) {
    return new Input(name, Set.of(entrance), size, SMALL_HEAP_MB, send);
  }

  private static Input fromApi(
      String name, String kinds, int size, int heapMb, ObjIntConsumer<FloodedLab> send) {
    return new Input(name, Set.of(kinds.split(" ", -1)), size, heapMb, send);
  }

  private static final List<Input> INPUTS =
      List.of(
          fromNetwork(
              "Connection headers",
              MANAGEMENT,
              100,
              (lab, n) -> lab.client().sendConnectionHeaders(n)),
          fromNetwork(
              "large requests", MANAGEMENT, 100, (lab, n) -> lab.client().sendLargeHeaders(n)),
          fromNetwork(
              "malformed headers",
              MANAGEMENT,
              100,
              (lab, n) -> lab.client().sendMalformedHeaders(n)),
          fromNetwork("unread metrics", MANAGEMENT, 100, InputLimitsIT::leaveMetricsUnread),
          fromNetwork(
              "endless response",
              MANAGEMENT,
              300,
              (lab, n) -> lab.client().answerSummaryRequest(n)),
          fromNetwork(
              "metrics handshakes",
              METRICS,
              500,
              (lab, n) -> abandonHandshakes(lab, FloodedLab.METRICS_PORT, n)),
          fromNetwork(
              "remoting handshakes", "tcp/" + REMOTING_PORT, 500, InputLimitsIT::floodRemoting),
          fromNetwork(
              "heartbeats",
              "udp/" + REMOTING_PORT,
              20_000,
              (lab, n) ->
                  lab.frames()
                      .sendDatagrams(
                          n,
                          lab.target().host().addresses().ipv4(),
                          "48".repeat(1200),
                          "" + REMOTING_PORT)),
          fromNetwork(
              "ARP requests",
              CAPTURES.get(0),
              20_000,
              (lab, n) -> lab.frames().askFor(lab.address(), n)),
          fromNetwork(
              "probe replies",
              FloodedLab.PROBE_PORTS,
              20_000,
              (lab, n) -> lab.frames().answerProbesOf(lab.target(), n)),
          fromNetwork("forged claims", CAPTURES.get(0), 20_000, InputLimitsIT::forgeClaims),
          fromNetwork(
              "DHCP offers",
              CAPTURES.get(1),
              20_000,
              (lab, n) -> lab.withDynamicPools().frames().offerLeases(n)),
          fromNetwork(
              "prefixes",
              CAPTURES.get(2),
              20_000,
              (lab, n) -> lab.withDynamicPools().frames().advertisePrefixes(n)),
          fromNetwork(
              "flows to a dead pod", "conntrack", 20_000, InputLimitsIT::openFlowsAndLoseNode),
          fromApi(
              "changing ports",
              "services",
              110,
              SMALL_HEAP_MB,
              (lab, n) -> lab.tenant().changePorts(n)),
          fromApi(
              "ordinary Services",
              "services endpointslices",
              1000,
              LARGE_HEAP_MB,
              InputLimitsIT::serveOrdinaryServices),
          fromApi(
              "large Services",
              "services",
              250,
              LARGE_HEAP_MB,
              (lab, n) -> exceedBudget(lab, n >= 2500, () -> lab.tenant().largeServices(n))),
          fromApi(
              "colliding names",
              "services",
              4000,
              LARGE_HEAP_MB,
              (lab, n) -> lab.tenant().collidingServices(n)),
          fromApi(
              "large slices",
              "endpointslices",
              500,
              LARGE_HEAP_MB,
              (lab, n) -> exceedBudget(lab, n >= 5000, () -> lab.tenant().largeSlices(n))),
          fromApi(
              "long node names",
              "endpointslices",
              50,
              LARGE_HEAP_MB,
              InputLimitsIT::surveyLongNames),
          fromApi(
              "Namespaces",
              "namespaces",
              1500,
              LARGE_HEAP_MB,
              (lab, n) -> lab.tenant().labelled("Namespace", n, 100)),
          fromApi(
              "Nodes",
              "nodes",
              10,
              LARGE_HEAP_MB,
              (lab, n) -> lab.tenant().labelled("Node", n, 1000)),
          fromApi(
              "every budget at once",
              "services endpointslices namespaces",
              1300,
              LARGE_HEAP_MB,
              InputLimitsIT::fillEveryBudget),
          fromApi(
              "configuration",
              FloodedLab.CONFIGURATION_KINDS,
              50,
              LARGE_HEAP_MB,
              FloodedLab::configureMany));

  static Stream<Input> inputs() {
    return INPUTS.stream()
        .filter(input -> input.name().matches(System.getProperty("herald.inputs", ".*")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("inputs")
  void input_atTenTimesItsSize_staysWithinTheBudgets(Input input) {
    try (var lab = FloodedLab.start(input.name())) {
      for (int size : List.of(input.size(), 10 * input.size())) {
        lab.withstand(size, input.heapMb(), () -> input.send().accept(lab, size));
      }
    }
  }

  @Test
  void table_hasARowForEachListenerCaptureAndWatchedKind() {
    Set<String> covered =
        INPUTS.stream().flatMap(input -> input.entrances().stream()).collect(Collectors.toSet());
    try (var lab = FloodedLab.start("entrances")) {
      assertThat(lab.listeners()).isNotEmpty().isSubsetOf(covered);
      assertThat(lab.withDynamicPools().captures()).isEqualTo(CAPTURES.size());
      assertThat(lab.watchedKinds()).isNotEmpty().isSubsetOf(covered);
    }
  }

  /** The page is large only if the speaker announces many addresses. */
  private static void leaveMetricsUnread(FloodedLab lab, int count) {
    serveOrdinaryServices(lab, 3000);
    lab.client().requestMetricsWithoutReading(MANAGEMENT_PORT, count);
    assertThat(SpeakerExpectations.ask(lab.target(), "/metrics")).contains("herald_build_info");
  }

  /** Asserts that the speaker has worked on no more handshakes than the port's limits allow. */
  private static void abandonHandshakes(FloodedLab lab, int port, int count) {
    long begun = System.nanoTime();
    int answered = lab.client().beginHandshakes(port, count);
    assertThat(answered).isBetween(1, 600 + (int) (10 * (System.nanoTime() - begun) / 1e9));
  }

  /** A speaker that restarts after the flood needs new handshakes, which must be admitted. */
  private static void floodRemoting(FloodedLab lab, int count) {
    abandonHandshakes(lab, REMOTING_PORT, count);
    lab.whileSpeakerIsDown(lab.bystander(), () -> {});
  }

  /** The target stands in for the node whose speaker is down, and so watches for claims. */
  private static void forgeClaims(FloodedLab lab, int count) {
    String address = lab.serveOn(lab.bystander());
    lab.whileSpeakerIsDown(
        lab.bystander(), () -> lab.frames().claimFor(lab.target(), address, count));
  }

  private static void openFlowsAndLoseNode(FloodedLab lab, int count) {
    lab.frames().sendDatagrams(count, lab.serveUdpOnFourPorts(), "00", "1 2 3 4");
    lab.loseNodeUntilItsPodIsMarked();
  }

  private static void surveyLongNames(FloodedLab lab, int count) {
    lab.tenant().slicesWithLongNodeNames(count);
    lab.loseNodeUntilItsPodIsMarked();
  }

  private static void serveOrdinaryServices(FloodedLab lab, int count) {
    lab.growTenantTo(count);
    assertThat(lab.problems()).doesNotContain("NamespaceOverBudget");
  }

  /**
   * Creates objects beside a Service that has an address. Beyond the budget, that Service must keep
   * its address, also under the next allocator, and the namespace must be named.
   */
  private static void exceedBudget(FloodedLab lab, boolean beyond, Runnable create) {
    String address = lab.growTenantTo(1);
    create.run();
    if (beyond) {
      lab.awaitOverBudget();
      lab.replaceAllocator();
      lab.awaitOverBudget();
    }
    assertThat(lab.growTenantTo(1)).isEqualTo(address);
  }

  /** At 10 N, two tenants and the Namespaces fill nearly all that the allocator may keep. */
  private static void fillEveryBudget(FloodedLab lab, int count) {
    lab.secondTenant().largeSlices(count / 40);
    lab.tenant().labelled("Namespace", count / 35, 100);
    lab.growTenantTo(count * 10 / 13);
    for (int i = 0; i < count * 3 / 13; i++) {
      lab.tenant().ordinaryService("further-" + i);
    }
    if (count >= 13_000) {
      lab.awaitOverBudget();
    }
  }
}
