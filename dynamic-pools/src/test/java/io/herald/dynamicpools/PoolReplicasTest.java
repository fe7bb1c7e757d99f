package io.herald.dynamicpools;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.serialization.Codec;
import io.herald.dynamicpools.dhcp.DhcpPool;
import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.model.config.DhcpLease;
import io.herald.model.config.NetworkState;
import io.herald.model.config.PoolNetwork;
import io.herald.model.json.Json;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import io.herald.model.state.NetworkStateJson;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PoolReplicasTest {
  private static final Cidr SUBNET = Cidr.parse("10.0.0.0/16");

  private final Random random = new Random(1);

  @Test
  void largestValues_fitIntoAMessage_andAreReadUnchanged() throws IOException {
    var leases = Stream.generate(this::lease).limit(PoolNetwork.Dhcp.MAX_LEASES).toList();
    var excluded = Stream.generate(this::address).map(IpRange::of).limit(1000).toList();
    var demand =
        new PoolDemand(
            List.of(new DhcpPool("lan", SUBNET, true, excluded, leases)), List.of("", "eth1"));
    var seen = new ObservedPrefix(Cidr.parse("2001:db8::/64"), mac(), 1L << 40, true, true);
    var report =
        new PoolReport(
            new MemberId("10.0.0.1:7946#-5"),
            List.of(SUBNET),
            leases,
            Map.of("", List.of(seen), "eth1", List.of()));

    assertRoundTrip(PoolReplicas.DEMAND.reports(), demand);
    assertRoundTrip(PoolReplicas.REPORTS.reports(), report);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{leases: 3, subnet: [], ipv6Prefix: '10.0.0.0/8'}",
        "{leases: [{}, {mac: x}, 1], subnet: '::/0'}"
      })
  void statusThatWasEdited_readsAsEmpty(String json) {
    assertThat(NetworkStateJson.read(Json.parse(json))).isEqualTo(NetworkState.NONE);
  }

  private static <T> void assertRoundTrip(Codec<T> codec, T value) throws IOException {
    assertThat(codec.write(value).length).isLessThan(100_000);
    assertThat(codec.read(codec.write(value))).isEqualTo(value);
  }

  private DhcpLease lease() {
    var time = Instant.parse("2030-01-01T00:00:00Z").plusSeconds(random.nextInt(100_000));
    return DhcpLease.requested(mac(), name() + "/" + name(), time)
        .withUnconfirmedAddress(address())
        .granted(address(), new DhcpLease.Grant(address(), mac(), time, 0xffff_ffffL), name())
        .failed(name(), name());
  }

  private String name() {
    return new BigInteger(325, random).toString(36);
  }

  private MacAddress mac() {
    return new MacAddress(random.nextLong() >>> 16);
  }

  private IpAddress address() {
    return new IpAddress(IpFamily.IPV4, 0, SUBNET.address().low() + random.nextInt(1 << 16));
  }
}
