package io.herald.allocator.allocation;

import static io.herald.allocator.Pools.pool;
import static io.herald.allocator.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.testing.CpuLimit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests ten thousand Services. The timeouts catch a quadratic pass and are not benchmarks. */
@Tag("scale")
class AllocationScaleTest {

  private static final int SERVICES = 10_000;

  @Test
  @CpuLimit(seconds = 60)
  void tenThousandServices_coldWarmAndAfterRestart_settleAtOnce() {
    Apiserver api = Apiserver.with(pool("p", "10.0.0.0/16"), pool("q", "::/0"));
    for (int i = 0; i < SERVICES; i++) {
      api.apply(service("s" + i).created(i));
    }

    assertThat(api.reconcile()).isEqualTo(SERVICES);
    ClusterSnapshot settled = api.snapshot();
    assertThat(api.decide(settled)).isEmpty();
    api.restart();
    assertThat(api.decide(settled)).isEmpty();
  }

  @Test
  @CpuLimit(seconds = 60)
  void oneKeyAndOnePort_forEveryService_eachGetsAnAddressOfItsOwn() {
    Apiserver api = Apiserver.with(pool("p", "10.0.0.0/16"));
    for (int i = 0; i < SERVICES; i++) {
      api.apply(service("s" + i).created(i).sharing("k").ports(80));
    }

    assertThat(api.reconcile()).isEqualTo(SERVICES);
  }
}
