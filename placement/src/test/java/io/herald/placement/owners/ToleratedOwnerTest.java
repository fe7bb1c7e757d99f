package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.Endpoints;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Node "a" owns the address of a Service with the policy Local, which has pods on "a" and "b". */
class ToleratedOwnerTest {

  private static final String VIP = "192.168.1.210";

  @Test
  void podThatLacksAPort_keepsItsAddress_butAttractsNoNewOne() {
    Site site = Site.with("a", "b", "c").service(service("s").local().ingress(VIP), VIP);
    site.servingOn("s", "a").place();
    site.endpoints.put(
        service("s").build().key(),
        new Endpoints(
            true,
            new TreeSet<>(Set.of("a", "b")),
            new TreeSet<>(Set.of("b")),
            Map.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            false,
            Set.of(),
            Set.of("a")));

    site.service(service("s").local(), VIP, "192.168.1.211", "192.168.1.212").place();

    assertThat(site.owners().values()).containsExactly("a", "b", "b");
  }
}
