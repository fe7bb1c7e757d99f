package io.herald.placement.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.report.CheckReport;
import io.herald.model.report.SpeakerReport;
import io.herald.model.routing.RoutedAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.testing.ServiceBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbeTargetsTest {

  private final Map<ServiceKey, Service> services = new HashMap<>();
  private final Map<ServiceKey, Endpoints> endpoints = new HashMap<>();
  private final List<Assignment> assignments = new ArrayList<>();
  private final List<RoutedAddress> routed = new ArrayList<>();
  private final List<ProbeTarget> failing = new ArrayList<>();

  /** Each Service is "kind:ready nodes", oldest first, and its port is its position. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          four with policy Cluster  | cluster:a cluster:a cluster:b cluster:b cluster:b | 1 2 3 4
          each namespace comes first | cluster:a cluster:a cluster:a cluster:a other:a | 1 2 3 5
          the API server is first   | cluster:a api:                              | 2 1
          for each family           | cluster:a cluster:a cluster:a cluster:a ipv6:a | 1 2 3 4 5
          two Local for each node   | local:a local:ab local:a local:abc local:b  | 1a 2ab 4abc
          Cluster comes first       | local:a cluster:a                           | 2 1a
          announced over BGP alone  | bgp:a                                       | 1
          not announced             | unowned:a cluster:a                         | 2
          no ready endpoint         | cluster: local: cluster:a                   | 3
          no suitable port          | udp:a cluster:a                             | 2
          """)
  void picksTheOldestSuitableServices(String what, String given, String expected) {
    for (String service : given.split(" ")) {
      String[] parts = service.split(":", -1);
      add(parts[0], parts[1].chars().mapToObj(Character::toString).toList());
    }

    assertThat(pick())
        .map(target -> target.port() + String.join("", target.nodes()))
        .containsExactly(expected.split(" "));
  }

  /** Clients get no answer at port 443 of "failing", and at a port that "closed" does not have. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          none by default           | cluster:a local:a                           |
          the annotation            | cluster:a requested:a                       | 2
          clients fail, on any Service | cluster:a cluster:a cluster:a cluster:a failing:a | 443
          failing clients come first | requested:a failing:a                      | 443 1
          a port of no Service      | closed:a                                    |
          no ready endpoint         | failing: requested:                         |
          """)
  void examinesServicesOnlyForAReason(String what, String given, @Nullable String expected) {
    for (String service : given.split(" ")) {
      String[] parts = service.split(":", -1);
      add(parts[0], parts[1].chars().mapToObj(Character::toString).toList());
    }

    assertThat(pick())
        .filteredOn(target -> target.role() == ProbeTarget.Role.EXAMINED)
        .map(target -> Integer.toString(target.port()))
        .containsExactly(expected == null ? new String[0] : expected.split(" "));
  }

  @Test
  void onlyTheApiServersService_canFailANode() {
    add("cluster", List.of("a"));
    add("api", List.of());

    assertThat(pick())
        .filteredOn(ProbeTarget::apiServer)
        .containsExactly(ProbeTarget.ofApiServer(IpAddress.parse("10.96.0.1"), 2));
  }

  @Test
  void largeCluster_isCapped() {
    List<String> nodes = IntStream.range(0, 100).mapToObj(i -> "n" + i).toList();
    add("local", nodes);
    nodes.forEach(node -> add("local", List.of(node)));
    add("cluster", nodes);

    List<ProbeTarget> targets = pick();

    assertThat(targets).hasSize(ProbeTargets.MAX_TARGETS);
    assertThat(targets.get(0).nodes()).isEmpty();
    assertThat(targets.get(1).nodes()).hasSize(ProbeTargets.MAX_NODES);
  }

  private void add(String kind, List<String> ready) {
    int number = services.size() + 1;
    if (kind.equals("api")) {
      services.put(
          ServiceKey.API_SERVER,
          ServiceBuilder.service("kubernetes").clusterIps("10.96.0.1").probePort(number).build());
      return;
    }
    ServiceBuilder builder =
        ServiceBuilder.service((kind.equals("other") ? "other/s" : "s") + (999 - number))
            .created(number)
            .probePort(kind.equals("udp") ? 0 : number)
            .annotation(ServiceAnnotation.PROBE.key(), kind.equals("requested") ? "True" : "")
            .exposure(new Exposure(Map.of(1L, new ServicePort("TCP", 443)), false, List.of()));
    Service service = (kind.equals("local") ? builder.local() : builder).build();
    IpAddress address = IpAddress.parse((kind.equals("ipv6") ? "fd00::" : "192.0.2.") + number);
    if (kind.equals("failing") || kind.equals("closed")) {
      failing.add(new ProbeTarget(address, kind.equals("failing") ? 443 : 22, Set.of()));
    }
    services.put(service.key(), service);
    endpoints.put(service.key(), new Endpoints(true, new TreeSet<>(ready)));
    List<Candidate> owner =
        Set.of("bgp", "unowned").contains(kind)
            ? List.of()
            : List.of(new Candidate("a", LinkSelection.ALL));
    assignments.add(new Assignment(address, new TreeSet<>(Set.of(service.key())), owner, 1));
    if (kind.equals("bgp")) {
      routed.add(new RoutedAddress(address, service.key(), List.of()));
    }
  }

  private List<ProbeTarget> pick() {
    var speaker = new SpeakerReport("a", new MemberId("a:1#1"), List.of(), false);
    return ProbeTargets.pick(
        new ClusterSnapshot(
            services,
            endpoints,
            Map.of(),
            Map.of(),
            Optional.empty(),
            List.of(),
            PendingConfiguration.NONE),
        Plan.of(PlanVersion.NONE, assignments, List.of()),
        routed,
        List.of(speaker.withChecks(Optional.empty(), CheckReport.NONE.withFailingPorts(failing))));
  }
}
