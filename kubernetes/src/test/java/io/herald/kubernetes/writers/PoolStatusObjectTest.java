package io.herald.kubernetes.writers;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.StatusReport.PoolStatus;
import io.herald.model.config.DhcpLease;
import io.herald.model.config.NetworkState;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PoolStatusObjectTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a renewal, 120, 10.0.0.100, 10.0.0.1, false",
    "half of the lease has passed, 1800, 10.0.0.100, 10.0.0.1, true",
    "another address, 120, 10.0.0.53, 10.0.0.1, true",
    "another server, 120, 10.0.0.100, 10.0.0.2, true"
  })
  void lease_isWrittenOnlyIfItHasNews(
      String what, long second, String address, String server, boolean written) {
    DhcpLease first =
        granted(
            DhcpLease.requested(MacAddress.ZERO, "default/web", Instant.EPOCH),
            0,
            "10.0.0.100",
            "10.0.0.1");

    assertThat(
            PoolStatusObject.isCurrent(
                status(first), status(granted(first, second, address, server))))
        .isEqualTo(!written);
  }

  private static DhcpLease granted(DhcpLease lease, long second, String address, String server) {
    var grant =
        new DhcpLease.Grant(
            IpAddress.parse(server), MacAddress.ZERO, Instant.ofEpochSecond(second + 3600), 3600);
    return lease.granted(IpAddress.parse(address), grant, "n1");
  }

  private static PoolStatus status(DhcpLease lease) {
    return new PoolStatus(
        1, 0, 15, 0, new NetworkState(Optional.empty(), List.of(lease), Optional.empty()));
  }
}
