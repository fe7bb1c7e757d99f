package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.avoidingBuggy;
import static io.herald.model.testing.Pools.pool;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.AddressPool;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.config.Configuration;
import io.herald.model.config.NetworkState;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.snapshot.Service;
import io.herald.model.testing.ServiceBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolUsageTest {

  private static PoolUsage usage(AddressPool pool, String... inUse) {
    return PoolUsage.of(pool, Set.copyOf(ServiceBuilder.addresses(inUse)), Set.of());
  }

  /** MetalLB subtracts one for the first entry, and overflows at the second. */
  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/32 10.0.1.1-10.0.1.3, 3, 0",
    "10.0.0.255/32 10.0.0.0/32 10.0.1.0/30, 3, 0",
    "fd00::/64 fd01::/127, 0, 9223372036854775807",
    "fd01::/127 fd00::/64 fd02::/64, 0, 9223372036854775807"
  })
  void freeAddresses_withUnusualEntries_areCountedCorrectly(String ranges, long ipv4, long ipv6) {
    PoolUsage usage = usage(avoidingBuggy(pool("p", ranges.split(" "))));

    assertThat(usage).isEqualTo(new PoolUsage("p", 0, 0, ipv4, ipv6, NetworkState.NONE));
  }

  @Test
  void reservedAddress_isNotAvailable_andCountsOnceWhenInUse() {
    var reserved = ServiceBuilder.addresses("10.0.0.1", "10.0.0.2");
    AddressPool pool =
        pool("p", "10.0.0.0/30")
            .withReservations(Map.of(reserved.get(0), "a/b", reserved.get(1), "a/c"));
    assertThat(usage(pool, "10.0.0.1"))
        .isEqualTo(new PoolUsage("p", 1, 0, 2, 0, NetworkState.NONE));
  }

  @Test
  void addressesThatOthersHold_areNotFree() {
    Set<IpAddress> others = Set.copyOf(ServiceBuilder.addresses("10.0.0.1", "10.0.0.2", "9.9.9.9"));
    PoolUsage usage =
        PoolUsage.of(
            pool("p", "10.0.0.0/29"), Set.copyOf(ServiceBuilder.addresses("10.0.0.1")), others);

    assertThat(usage).isEqualTo(new PoolUsage("p", 1, 0, 6, 0, NetworkState.NONE));
  }

  @Test
  void bothFamilies_inUseAndNot_areCounted() {
    AddressPool pool = pool("p", "10.0.0.0/24", "fd00::/120", "10.1.0.1-10.1.0.3");
    PoolUsage usage = usage(pool, "10.0.0.1", "10.1.0.3", "fd00::1", "9.9.9.9");
    assertThat(usage).isEqualTo(new PoolUsage("p", 2, 1, 257, 255, NetworkState.NONE));
    assertThat(usage(pool).total()).isEqualTo(259 + 256);
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.0/24, 254",
    "10.0.0.0/32, 0",
    "10.0.0.255/32, 0",
    "10.0.0.7/32, 1",
    "10.0.0.255-10.0.1.0, 0",
    "10.0.0.200-10.0.2.5, 314",
    "0.0.0.0/0, 4261412864"
  })
  void avoidBuggyIps_ranges_countOnlyAssignableAddresses(String range, long expected) {
    assertThat(usage(avoidingBuggy(pool("p", range))).total()).isEqualTo(expected);
  }

  @Property(tries = 200)
  void avoidBuggyIps_anyRange_countsAsManyAsThePoolContains(
      @ForAll @IntRange(max = 2000) int first, @ForAll @IntRange(max = 600) int more) {
    IpRange range =
        new IpRange(
            new IpAddress(IpFamily.IPV4, 0, first), new IpAddress(IpFamily.IPV4, 0, first + more));
    AddressPool pool = avoidingBuggy(pool("p", range.toString()));
    long counted = 0;
    for (int i = first; i <= first + more; i++) {
      counted += pool.contains(new IpAddress(IpFamily.IPV4, 0, i)) ? 1 : 0;
    }
    assertThat(usage(pool).total()).isEqualTo(counted);
  }

  @Test
  void hugeIpv6Range_followedByMoreRanges_saturates() {
    AddressPool pool = pool("p", "fd00::/64", "fd01::/120", "::/1", "10.0.0.0/31");
    PoolUsage usage = usage(pool, "fd00::5");
    assertThat(usage).isEqualTo(new PoolUsage("p", 0, 1, 2, Long.MAX_VALUE, NetworkState.NONE));
    assertThat(usage(pool).total()).isEqualTo(Long.MAX_VALUE);
    assertThat(usage(pool).totalIpv4()).isEqualTo(2);
  }

  @Test
  void totals_bothFamilies_addUpAndSaturate() {
    PoolUsage usage = new PoolUsage("p", 2, 1, 257, Long.MAX_VALUE, NetworkState.NONE);
    assertThat(usage.totalIpv4()).isEqualTo(259);
    assertThat(usage.totalIpv6()).isEqualTo(Long.MAX_VALUE);
    assertThat(usage.total()).isEqualTo(Long.MAX_VALUE);
    assertThat(usage.assigned()).isEqualTo(3);
  }

  @Test
  void of_sharedAddressAndUnusedPool_countsEachAddressOnceInItsPool() {
    Configuration configuration =
        new Configuration(
            List.of(pool("a", "10.0.0.0/30"), pool("b", "10.1.0.0/31")),
            List.of(),
            BgpConfiguration.NONE);
    Service one = ServiceBuilder.service("one").sharing("key").build();
    Service two = ServiceBuilder.service("two").sharing("key").build();
    List<IpAddress> shared = ServiceBuilder.addresses("10.0.0.1");
    AllocationState state =
        new AllocationState(
            Map.of(
                one.key(),
                AllocatedAddresses.of(one, shared, "a", false),
                two.key(),
                AllocatedAddresses.of(two, shared, "a", false)),
            Map.of(),
            Map.of(),
            Map.of());

    assertThat(PoolUsage.of(Optional.of(configuration), state, Set.of()))
        .containsExactly(
            new PoolUsage("a", 1, 0, 3, 0, NetworkState.NONE),
            new PoolUsage("b", 0, 0, 2, 0, NetworkState.NONE));
    assertThat(PoolUsage.of(Optional.empty(), state, Set.of())).isEmpty();
  }
}
