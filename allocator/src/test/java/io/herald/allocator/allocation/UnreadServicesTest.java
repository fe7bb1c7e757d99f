package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.forNamespacesWith;
import static io.herald.model.testing.Pools.forServicesWith;
import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.Pools.reserved;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.AddressPool;
import io.herald.model.snapshot.Labels;
import io.herald.model.snapshot.Omissions;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.testing.Pools;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests Services that contain more data than Herald reads. They keep their addresses. */
class UnreadServicesTest {
  private static final Omissions ITS_LABELS = new Omissions(true, false, false);
  private static final Omissions ITS_PORTS = new Omissions(false, true, false);

  private static final Map<String, String> LABELS =
      Labels.bounded(
          IntStream.range(0, 12_000)
              .boxed()
              .collect(Collectors.toMap(String::valueOf, String::valueOf)));

  @Test
  void unreadLabels_assignedService_keepsItsAddress_andIsNotified() {
    AddressPool chosen =
        reserved(pool("chosen", "10.0.0.1-10.0.0.9"), forServicesWith(1, "a", "b"));
    Apiserver api =
        Apiserver.with(chosen)
            .apply(
                service("old").without(ITS_LABELS).assigned("chosen", "10.0.0.3"),
                service("new").without(ITS_LABELS));
    api.reconcile();
    assertThat(api.status("old")).containsExactly("10.0.0.3");
    assertThat(api.status("new")).isEmpty();
    assertThat(api.published())
        .filteredOn(said -> said.startsWith("ServiceNotRead: metadata.labels"))
        .hasSize(2);
    api.pools(chosen, pool("any", "10.0.1.1-10.0.1.9")).reconcile();
    assertThat(api.status("old")).containsExactly("10.0.0.3");
    assertThat(api.status("new")).containsExactly("10.0.1.1");
  }

  @Test
  void labelsOfANamespace_itsServices_keepTheirAddresses() {
    Apiserver api =
        Apiserver.with(
                reserved(pool("team", "10.0.0.1-10.0.0.9"), forNamespacesWith(1, "team", "a")))
            .apply(service("shop/old").assigned("team", "10.0.0.3"), service("shop/new"));
    api.namespaces.put("shop", LABELS);
    api.reconcile();
    assertThat(api.status("shop/old")).containsExactly("10.0.0.3");
    assertThat(api.status("shop/new")).isEmpty();
  }

  @Test
  void unreadPorts_existingSharersKeepTheAddress_newServiceGetsAnother() {
    Apiserver api =
        Apiserver.with(Pools.permissive(pool("p", "10.0.0.1-10.0.0.9")))
            .apply(
                service("a").sharing("k").ports(80).ingress("10.0.0.1"),
                service("b")
                    .sharing("k")
                    .ports(new ServicePort[0])
                    .without(ITS_PORTS)
                    .ingress("10.0.0.1"),
                service("c")
                    .sharing("k")
                    .ports(new ServicePort[0])
                    .without(ITS_PORTS)
                    .ingress("10.0.0.1"),
                service("d").created(1).sharing("k").ports(443),
                service("e").created(2).sharing("k").ports(new ServicePort[0]).without(ITS_PORTS),
                service("f").sharing("k").ports(444).loadBalancerIp("10.0.0.1"));
    api.reconcile();
    assertThat(Stream.of("a", "b", "c").map(api::status)).allMatch(List.of("10.0.0.1")::equals);
    assertThat(api.status("d")).containsExactly("10.0.0.2");
    assertThat(api.status("e")).containsExactly("10.0.0.3");
    assertThat(api.unassigned)
        .containsOnly(Map.entry(api.get("f").key(), "\"10.0.0.1\" cannot be shared"));
  }

  @Test
  void namespaceOverBudget_keepsItsAddresses_andGetsNewOnesOnlyOnceItFits() {
    Apiserver api =
        Apiserver.with(Pools.permissive(pool("p", "10.0.0.1-10.0.0.9")))
            .apply(
                service("flood/old")
                    .annotation(ServiceAnnotation.ADDRESSES.key(), "2")
                    .assigned("p", "10.0.0.1"),
                service("flood/new").created(1),
                service("flood/reduced").without(Omissions.OVER_BUDGET),
                service("other/new"));
    api.overBudget = Map.of("flood", "services");

    api.reconcile();

    assertThat(api.status("flood/old")).containsExactly("10.0.0.1");
    assertThat(api.status("other/new")).containsExactly("10.0.0.2");
    assertThat(api.unassigned.get(api.get("flood/new").key())).contains("\"flood\" is over budget");

    api.overBudget = Map.of();
    api.reconcile();

    assertThat(api.status("flood/old")).hasSize(2);
    assertThat(api.status("flood/new")).hasSize(1);
    assertThat(api.status("flood/reduced")).as("its requests are unknown").isEmpty();
  }
}
