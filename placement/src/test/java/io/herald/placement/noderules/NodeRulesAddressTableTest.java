package io.herald.placement.noderules;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.serialization.ReplicatedCodecs;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.plan.PlannedSessions;
import io.herald.model.plan.SessionKind;
import io.herald.model.report.NodeRulesStatus;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ReadyPods;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceCondition;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.table.Table;
import io.herald.model.testing.Pools;
import io.herald.model.testing.ServiceBuilder;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.spread.SpreadInput;
import io.herald.placement.spread.SpreadSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeRulesAddressTableTest {
  private final Map<ServiceKey, Service> services = new HashMap<>();
  private final Map<ServiceKey, Endpoints> endpoints = new HashMap<>();
  private final List<Assignment> planned = new ArrayList<>();
  private final Random random = new Random(1);
  private boolean local;
  private boolean probed = true;
  private int probePort;
  private Optional<NodeRulesStatus> status = Optional.of(NodeRulesStatus.STARTING);

  private ServiceKey add(int pods, String virtualMac) {
    IpAddress address = new IpAddress(IpFamily.IPV6, 0xfd00L << 48, services.size() + 1L);
    var builder = ServiceBuilder.service("s" + (1000 + services.size()));
    Service service =
        (local ? builder.local() : builder)
            .annotation(ServiceAnnotation.VIRTUAL_MAC.key(), virtualMac)
            .probePort(probePort)
            .ingress(address.toString())
            .exposure(
                new Exposure(Map.of(1L, new ServicePort("TCP", 80)), false, List.of(), 0, probed))
            .build();
    var ready =
        Stream.generate(
                () ->
                    new ReadyPods.Pod(
                        new IpAddress(IpFamily.IPV6, random.nextLong(), random.nextLong()), 0))
            .limit(pods)
            .toList();
    services.put(service.key(), service);
    endpoints.put(
        service.key(),
        new Endpoints(
            true,
            new TreeSet<>(),
            new TreeSet<>(),
            Map.of(),
            List.of(new ReadyPods(ready, Map.of(1L, 8080), false)),
            List.of(),
            Optional.empty(),
            List.of(),
            false,
            Set.of(),
            Set.of()));
    planned.add(
        new Assignment(
            address,
            new TreeSet<>(Set.of(service.key())),
            List.of(new Candidate("a", LinkSelection.ALL)),
            1));
    return service.key();
  }

  private SpreadInput input() {
    var snapshot =
        new ClusterSnapshot(
            services,
            endpoints,
            Map.of(),
            Map.of(),
            Optional.of(
                new Configuration(
                    List.of(Pools.pool("lan", "fd00::/120"), Pools.pool("other", "fd01::/120")),
                    List.of(),
                    BgpConfiguration.NONE)),
            List.of(),
            PendingConfiguration.NONE);
    var speaker =
        new SpeakerReport("a", new MemberId("a:1#1"), List.of(), false).withNodeRules(status);
    return new SpreadInput(
        snapshot,
        Map.of("a", speaker),
        Set.of(),
        Plan.of(new PlanVersion(1, 1), planned, List.of()),
        List.of());
  }

  /** A speaker takes a pod that is missing from a complete list for one that has left. */
  @ParameterizedTest
  @CsvSource({
    "Cluster, 1,    1,    2",
    "Cluster, 0,    1,    1",
    "Local,   3,    1,    4",
    "Cluster, 1001, 1,",
    "Local,   1001, 0,",
    "Cluster, 1,    1001,"
  })
  void entry_listsAllPods_orSaysThatItDoesNot(
      String policy, int ready, int unready, @Nullable Integer listed) throws IOException {
    local = policy.equals("Local");
    ServiceKey service = add(Math.max(1, ready), "false");
    List<IpAddress> pods =
        LongStream.range(0, unready).mapToObj(i -> new IpAddress(IpFamily.IPV6, 7, i)).toList();
    endpoints.computeIfPresent(
        service,
        (key, all) ->
            new Endpoints(
                ready > 0,
                new TreeSet<>(),
                new TreeSet<>(),
                Map.of(),
                ready > 0 ? all.readyPods() : List.of(),
                pods,
                Optional.empty(),
                pods,
                false,
                Set.of(),
                Set.of()));

    var part =
        new Table.Part<>(
            new PlanVersion(1, 1),
            new IncrementalAddressTable(PassCheck.never()).update(input(), Set.of()));
    var read = ReplicatedCodecs.NODE_RULES_PART.read(ReplicatedCodecs.NODE_RULES_PART.write(part));

    assertThat(read).isEqualTo(part);
    var entry = read.entries().get(0);
    assertThat(entry.allPods().map(Set::size)).isEqualTo(Optional.ofNullable(listed));
    assertThat(pods).allMatch(pod -> entry.isTerminating(pod) == (listed != null));
    assertThat(entry.ports().isEmpty()).isEqualTo(local || ready == 0 || ready > 1000);
  }

  @Test
  void exemptionFromProbes_reachesTheSpeakers() throws IOException {
    add(1, "false");
    probed = false;
    add(1, "false");

    assertThat(replicated()).extracting(NodeRulesAddress::probed).containsExactly(true, false);
  }

  @ParameterizedTest
  @CsvSource({
    "false, 80, true, true",
    "true, 80, true, true",
    "false, 0, true, false",
    "false, 80, false, false"
  })
  void port_isSampled_ifItCanBeProbedAndHasAReadyPod(
      boolean policyLocal, int port, boolean ready, boolean sampled) throws IOException {
    local = policyLocal;
    probePort = port;
    endpoints.put(
        add(1, "false"),
        new Endpoints(ready, new TreeSet<>(ready ? Set.of("a") : Set.<String>of())));

    assertThat(replicated().get(0).sampledPorts()).isEqualTo(sampled ? List.of(80) : List.of());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void nodesOfThePods_areListed_onlyWithPolicyLocal(boolean policyLocal) throws IOException {
    local = policyLocal;
    var ready = new TreeSet<>(Set.of("ready"));
    endpoints.put(
        add(1, "false"),
        new Endpoints(
            true,
            ready,
            ready,
            Map.of("terminating", 0, "unready", 0),
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            false,
            Set.of("unready"),
            Set.of()));

    var expected = new NodeRulesAddress.PodNodes(Set.of("ready", "terminating"), Set.of("unready"));
    assertThat(replicated().get(0).podNodes())
        .isEqualTo(Optional.of(expected).filter(any -> policyLocal));
  }

  /** Returns the table as a speaker receives it. */
  private List<NodeRulesAddress> replicated() throws IOException {
    var part =
        new Table.Part<>(
            new PlanVersion(1, 1),
            new IncrementalAddressTable(PassCheck.never()).update(input(), Set.of()));
    return ReplicatedCodecs.NODE_RULES_PART
        .read(ReplicatedCodecs.NODE_RULES_PART.write(part))
        .entries();
  }

  @Test
  void addressWithoutAReadyPod_answersNoPing() {
    add(1, "false");
    assertThat(
            new IncrementalAddressTable(PassCheck.never())
                .update(input(), Set.of())
                .get(0)
                .pingSources())
        .isNotEmpty();

    planned.replaceAll(
        old ->
            new Assignment(
                old.address(),
                old.services(),
                old.candidates(),
                1,
                false,
                List.of(),
                List.of(),
                true,
                PlannedSessions.of(SessionKind.TCP)));

    assertThat(
            new IncrementalAddressTable(PassCheck.never())
                .update(input(), Set.of())
                .get(0)
                .pingSources())
        .isEmpty();
  }

  @Test
  void largeServices_doNotDisplaceASmallOne_andEveryPartFitsIntoAMessage() throws IOException {
    for (int i = 0; i < 150; i++) {
      add(999, "false");
    }
    add(3, "false");
    List<NodeRulesAddress> table =
        new IncrementalAddressTable(PassCheck.never()).update(input(), Set.of());

    assertThat(table.get(150).ports().get(0).pods()).hasSize(3).allMatch(pod -> pod.port() == 8080);
    for (List<NodeRulesAddress> entries : new Table<>("", table).split()) {
      var part = new Table.Part<>(new PlanVersion(1, 1), entries);
      byte[] bytes = ReplicatedCodecs.NODE_RULES_PART.write(part);
      assertThat(bytes.length).isLessThan(64 << 10);
      assertThat(ReplicatedCodecs.NODE_RULES_PART.read(bytes)).isEqualTo(part);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "           , false, false",
    "fd00:7::/64, false, true",
    "::/0       , false, false",
    "0.0.0.0/0  , false, true",
    "           , true,  true",
    "fd00:7::/64, true,  true"
  })
  void port_isSelectiveIfKubeProxyTellsClientsApart_andHasAffinityOnlyIfTheServiceHas(
      @Nullable String range, boolean affinity, boolean selective) throws IOException {
    Service plain = Objects.requireNonNull(services.get(add(2, "false")));
    List<Cidr> ranges = Stream.ofNullable(range).map(Cidr::parse).toList();
    var builder =
        ServiceBuilder.service(plain.key().toString())
            .ingress(planned.get(0).address().toString())
            .exposure(new Exposure(plain.exposure().ports(), !ranges.isEmpty(), ranges));
    services.put(plain.key(), (affinity ? builder.clientAffinity() : builder).build());

    var part =
        new Table.Part<>(
            new PlanVersion(1, 1),
            new IncrementalAddressTable(PassCheck.never()).update(input(), Set.of()));

    assertThat(part.entries().get(0).ports())
        .singleElement()
        .extracting("selective", "affinity")
        .containsExactly(selective, affinity);
    assertThat(ReplicatedCodecs.NODE_RULES_PART.read(ReplicatedCodecs.NODE_RULES_PART.write(part)))
        .isEqualTo(part);
  }

  @ParameterizedTest
  @CsvSource({
    "true, 0, false, Verifying",
    "yes, 0, false, InvalidAnnotation",
    "true, 64, false, LimitReached",
    "true, 0, true, NotEnabled"
  })
  void virtualMac_thatIsNotUsed_hasAReason(
      String value, int older, boolean rulesOff, String reason) {
    for (int i = 0; i < older; i++) {
      add(1, "true");
    }
    ServiceKey key = add(1, value);
    status =
        rulesOff
            ? Optional.empty()
            : Optional.of(new NodeRulesStatus("", true, Set.of(), Set.of(), Map.of()));

    assertThat(
            new VirtualMacRequests(
                    input(),
                    new SpreadSettings(true, Set.of(), Set.of("lan"), Duration.ofSeconds(5)))
                .conditions()
                .get(key))
        .extracting("holds", "reason")
        .containsExactly(false, reason);
  }

  /** Speakers send from a second MAC address only if the table has an address that needs one. */
  @ParameterizedTest
  @CsvSource({
    "lan, 1, Verifying, probes",
    "*, 1, Verifying, probes",
    "other, 0, PoolNotAllowed, herald.virtual-macs.pools",
    "missing, 0, PoolNotAllowed, herald.virtual-macs.pools"
  })
  void virtualMac_isGrantedOnlyInTheAllowedPools(
      String pool, int granted, String reason, String text) {
    ServiceKey key = add(1, "true");

    var off =
        new VirtualMacRequests(
            input(), new SpreadSettings(false, Set.of(), Set.of(pool), Duration.ZERO));
    assertThat(off.addresses()).as("with only the node rules").isEmpty();
    var requests =
        new VirtualMacRequests(
            input(), new SpreadSettings(true, Set.of(), Set.of(pool), Duration.ofSeconds(5)));

    assertThat(new IncrementalAddressTable(PassCheck.never()).update(input(), requests.addresses()))
        .filteredOn(NodeRulesAddress::virtualMac)
        .hasSize(granted);
    assertThat(requests.conditions().get(key)).extracting("reason").isEqualTo(reason);
    assertThat(requests.conditions().get(key)).extracting("message").asString().contains(text);
  }

  /** The second pass reads the condition that the first has stored, as the allocator does. */
  @ParameterizedTest
  @CsvSource({
    // stored reason, announced in the first pass, granted
    ",                  true,  false",
    ",                  false, false",
    "PoolNotAllowed,    false, false",
    "NotEnabled,        true,  false",
    "InvalidAnnotation, true,  false",
    "PathVerified,      true,  true",
    "PathVerified,      false, true",
    "Verifying,         true,  true",
    "PathNotVerified,   true,  true",
    "NodeUnsupported,   true,  true"
  })
  void virtualMac_withoutAllowedPools_isOnlyKept(
      @Nullable String stored, boolean announced, boolean granted) {
    var settings = new SpreadSettings(true, Set.of(), Set.of(), Duration.ZERO);
    ServiceKey key = add(1, "true");
    if (stored != null) {
      boolean holds = stored.equals("PathVerified");
      store(key, new ServiceCondition(ServiceCondition.VIRTUAL_MAC, holds, stored, ""));
    }
    var all = List.copyOf(planned);
    planned.removeIf(unused -> !announced);
    store(
        key,
        Objects.requireNonNull(new VirtualMacRequests(input(), settings).conditions().get(key)));
    planned.clear();
    planned.addAll(all);

    var requests = new VirtualMacRequests(input(), settings);

    assertThat(requests.addresses()).hasSize(granted ? 1 : 0);
    assertThat(requests.conditions().get(key))
        .extracting("reason")
        .isEqualTo(granted ? "Verifying" : "PoolNotAllowed");
  }

  private void store(ServiceKey key, ServiceCondition condition) {
    services.computeIfPresent(
        key,
        (unused, service) ->
            ServiceBuilder.from(service).conditions(Map.of(condition.type(), condition)).build());
  }

  /** The addresses are adjacent, so they compete for the space of one part. */
  @Test
  void partFillsAndEmpties_smallPass_equalsTheFullPass() {
    var table = new IncrementalAddressTable(PassCheck.never());
    for (int step = 0; step < 16; step++) {
      if (step < 8) {
        add(900 - 100 * step, "false");
      } else {
        planned.remove(planned.size() / 2);
      }

      assertThat(table.update(input(), Set.of()))
          .isEqualTo(new IncrementalAddressTable(PassCheck.never()).update(input(), Set.of()));
    }
  }
}
