package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.testing.CpuLimit;
import io.herald.model.testing.Pools;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

  /** Displaced and new Services alternate, so the searches from both ends of the pool do too. */
  @ParameterizedTest
  @ValueSource(strings = {"", "k"})
  @CpuLimit(seconds = 20)
  void displacedAndNewServices_withAnySharingKey_settleAtOnce(String key) {
    Apiserver api = Apiserver.with(pool("p", "fd00::/64"));
    api.apply(service("holder").ipv6().assigned("p", "fd00::1"));
    for (int i = 0; i < SERVICES; i++) {
      String record = "default/old" + i + "=fd00::1";
      api.apply(
          service("new" + i).ipv6().created(i).sharing(key).ports(80),
          service("old" + i)
              .ipv6()
              .created(i)
              .sharing(key)
              .ports(80)
              .annotation(ServiceAnnotation.LAST_ADDRESSES.key(), record));
    }

    assertThat(api.reconcile()).isEqualTo(2 * SERVICES);
    assertThat(api.status("old9999")).containsExactly("fd00::ffff:ffff:ffff:d8f0");
  }

  @Test
  @CpuLimit(seconds = 60)
  void oneKeyAndOnePort_forEveryService_eachGetsAnAddressOfItsOwn() {
    Apiserver api = Apiserver.with(Pools.permissive(pool("p", "10.0.0.0/16")));
    for (int i = 0; i < SERVICES; i++) {
      api.apply(service("s" + i).created(i).sharing("k").ports(80));
    }

    assertThat(api.reconcile()).isEqualTo(SERVICES);
  }
}
