package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.IpFamilyPolicy;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.Pools;
import io.herald.model.testing.ServiceBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which rule of which pool refuses a Service, and that {@link Allocation} agrees. */
class PoolCheckerTest {

  private static final Service HOLDER =
      service("holder").sharing("k").assigned("full", "192.168.1.1").build();

  private static final List<AddressPool> POOLS =
      List.of(
          pool("full", "192.168.1.1/32"),
          Pools.manual(pool("manual", "192.168.2.0/24")),
          Pools.reserved(pool("reserved", "192.168.3.0/24"), Pools.forNamespaces(0, "other")),
          pool("v6", "fd01::/64"));

  private static final String FULL = "all of its addresses that the Service could have are in use";
  private static final String MANUAL =
      "it has autoAssign: false, and the Service does not ask for it";
  private static final String RESERVED = "its serviceAllocation does not allow this Service";
  private static final String FAMILY = "it has no addresses of the Service's family";

  static List<Arguments> services() {
    return List.of(
        Arguments.of(service("plain"), List.of(FULL, MANUAL, RESERVED, FAMILY)),
        Arguments.of(
            service("shares").sharing("k").ports(81), List.of("", MANUAL, RESERVED, FAMILY)),
        Arguments.of(service("six").ipv6(), List.of(FAMILY, MANUAL, RESERVED, "")),
        Arguments.of(
            service("both").dual(IpFamilyPolicy.PREFER_DUAL_STACK),
            List.of(FULL, MANUAL, RESERVED, "")),
        Arguments.of(
            service("wish").annotation("metallb.io/address-pool", "manual"),
            List.of(
                "the Service asks for pool \"manual\"",
                "",
                "the Service asks for pool \"manual\"",
                "the Service asks for pool \"manual\"")),
        Arguments.of(
            service("taken").loadBalancerIp("192.168.1.1"),
            List.of(
                "can't change sharing key for \"default/taken\", address also in use by"
                    + " default/holder; this Service has no annotation metallb.io/allow-shared-ip",
                "it does not hold 192.168.1.1, which the Service asks for",
                "it does not hold 192.168.1.1, which the Service asks for",
                "it does not hold 192.168.1.1, which the Service asks for")));
  }

  @ParameterizedTest
  @MethodSource("services")
  void verdicts_nameTheRule(ServiceBuilder asking, List<String> objections) {
    Service service = asking.build();
    ClusterSnapshot snapshot =
        new ClusterSnapshot(
            Map.of(HOLDER.key(), HOLDER, service.key(), service),
            Map.of(),
            Map.of(),
            Map.of(),
            Optional.of(new Configuration(POOLS, List.of(), BgpConfiguration.NONE)),
            List.of(),
            PendingConfiguration.NONE);
    AllocationSettings settings = new AllocationSettings(Optional.empty(), "n", Map.of());
    Map<ServiceKey, List<IpAddress>> held = Map.of(HOLDER.key(), HOLDER.ingress());

    Map<String, String> verdicts = new TreeMap<>();
    Allocation.checkPools(service, snapshot, held, settings)
        .forEach(verdict -> verdicts.put(verdict.pool(), verdict.objection().orElse("")));

    assertThat(verdicts.values()).containsExactlyElementsOf(objections);
    assertThat(
            Allocation.reconcile(snapshot, AllocationState.EMPTY, settings)
                .unassigned()
                .containsKey(service.key()))
        .isEqualTo(!objections.contains(""));
  }
}
