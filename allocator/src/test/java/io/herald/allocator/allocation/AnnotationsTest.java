package io.herald.allocator.allocation;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import io.herald.model.testing.ServiceBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which of the two annotation prefixes takes precedence. */
class AnnotationsTest {

  @Test
  void newPrefix_presentButEmpty_winsOverTheDeprecatedOne() {
    Service service =
        service("a")
            .annotation("metallb.io/address-pool", "")
            .annotation("metallb.universe.tf/address-pool", "old")
            .annotation("metallb.universe.tf/loadBalancerIPs", "10.0.0.1")
            .build();

    assertThat(Annotations.addressPool(service)).isEmpty();
    assertThat(Annotations.loadBalancerIps(service)).contains("10.0.0.1");
  }

  @ParameterizedTest
  @CsvSource({
    // The columns are the Service's annotations, and the prefixes that a message uses for
    // address-pool and allow-shared-ip.
    "'', metallb.io, metallb.io",
    "metallb.io/address-pool, metallb.io, metallb.io",
    "metallb.universe.tf/address-pool, metallb.universe.tf, metallb.universe.tf",
    "metallb.universe.tf/loadBalancerIPs, metallb.universe.tf, metallb.universe.tf",
    "metallb.universe.tf/address-pool metallb.io/loadBalancerIPs, metallb.universe.tf, metallb.io",
    "metallb.universe.tf/address-pool metallb.io/address-pool, metallb.io, metallb.io",
    "metallb.universe.tf/address-pool metallb.io/ip-allocated-from-pool, metallb.universe.tf,"
        + " metallb.universe.tf"
  })
  void message_usesTheSamePrefixAsTheUser(String present, String pool, String sharing) {
    ServiceBuilder service = service("a");
    for (String key : present.isEmpty() ? new String[0] : present.split(" ")) {
      service.annotation(key, "x");
    }

    assertThat(
            Annotations.asSpelled(
                service.build(), "correct metallb.io/address-pool or metallb.io/allow-shared-ip"))
        .isEqualTo("correct " + pool + "/address-pool or " + sharing + "/allow-shared-ip");
  }
}
