package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.forNamespaces;
import static io.herald.model.testing.Pools.forServicesWith;
import static io.herald.model.testing.Pools.manual;
import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.Pools.reserved;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.AddressPool;
import io.herald.model.snapshot.IpFamilyPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what an operator learns about a Service that gets no address. */
class AllocationFailuresTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.1/32 fd00::1/128, true, POOL_FULL",
    "10.0.0.1/32, true, WRONG_FAMILY",
    "fd00::1/128, true, WRONG_FAMILY",
    "10.0.0.1/32 fd00::1/128, false, POOL_NOT_FOR_SERVICE"
  })
  void dualStackService_learnsWhatThePoolLacks(
      String ranges, boolean autoAssign, Unassigned.Cause cause) {
    AddressPool pool = pool("p", ranges.split(" "));
    Apiserver api = Apiserver.with(autoAssign ? pool : manual(pool));

    api.apply(
            service("old").assigned("p", "10.0.0.1"),
            service("new").dual(IpFamilyPolicy.REQUIRE_DUAL_STACK))
        .reconcile();

    assertThat(api.reasons.get(api.get("new").key()))
        .extracting(Unassigned::cause)
        .isEqualTo(cause);
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, metallb.io/address-pool, spec.loadBalancerIP",
    "'', metallb.io/loadBalancerIPs, metadata.annotations.metallb.io/loadBalancerIPs",
    "'', metallb.universe.tf/address-pool, metadata.annotations.metallb.universe.tf/address-pool",
    "'', example.com/other, spec.type"
  })
  void failure_namesTheFieldWithTheRequest(String address, String annotation, String field) {
    assertThat(
            Request.field(service("s").loadBalancerIp(address).annotation(annotation, "x").build()))
        .isEqualTo(field);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          namespace | allows the namespace "default" | spec.serviceAllocation.namespaces of a pool (p)
          labels    | match this Service's labels    | the labels that a pool selects (p)
          manual    | has spec.autoAssign: false     | name a pool (p)
          """)
  void noPoolAllowsTheService_theEventNamesTheRestriction(String kind, String detail, String fix) {
    AddressPool pool = pool("p", "10.0.0.1/32");
    Apiserver api =
        Apiserver.with(
            switch (kind) {
              case "namespace" -> reserved(pool, forNamespaces(1, "shop"));
              case "labels" -> reserved(pool, forServicesWith(1, "tier", "web"));
              default -> manual(pool);
            });

    api.apply(service("s")).reconcile();

    assertThat(api.events)
        .singleElement()
        .satisfies(event -> assertThat(event.message()).contains("no available IPs", detail));
    assertThat(api.reasons.get(api.get("s").key()).fix()).contains(fix);
  }

  @Test
  void alternatingFailures_arePublishedOnceEach() {
    Apiserver api = Apiserver.with(pool("p", "10.0.0.1/32"));

    for (String pool : List.of("q", "r", "q", "r")) {
      api.apply(service("s").annotation("metallb.io/address-pool", pool)).reconcile();
    }

    assertThat(api.published()).hasSize(2);
  }
}
