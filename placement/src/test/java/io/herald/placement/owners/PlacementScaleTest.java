package io.herald.placement.owners;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.CpuLimit;
import io.herald.model.testing.Pools;
import io.herald.model.testing.ServiceBuilder;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests ten thousand addresses on fifty nodes. The timeout catches a quadratic pass. */
@Tag("scale")
class PlacementScaleTest {

  @Test
  @CpuLimit(seconds = 180)
  void tenThousandAddresses_onFiftyNodes_areSpreadEvenlyAndStay() {
    Site site = new Site();
    site.pools = List.of(Pools.pool("p", "10.0.0.0/16"));
    for (int i = 0; i < 50; i++) {
      site.node("n" + i);
    }
    for (int i = 0; i < 10_000; i++) {
      site.service(ServiceBuilder.service("s" + i), "10.0." + i / 256 + "." + i % 256);
    }

    site.plan = place(site).plan();
    assertThat(site.load().values()).allMatch(count -> count == 200);
    assertThat(place(site).plan().sameContent(site.plan)).isTrue();
  }

  private static PlacementResult place(Site site) {
    return Placement.place(site.input(), site.settings, site.plan.version().next());
  }
}
