package io.herald.kubernetes.writers;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonObject;
import io.herald.model.api.StatusReport.PoolStatus;
import io.herald.model.config.DhcpLease;
import io.herald.model.config.NetworkState;
import io.herald.model.json.Json;
import io.herald.model.state.NetworkStateJson;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;

/** Reads and writes the {@code status} of an IPAddressPool as JSON. */
final class PoolStatusObject {

  private static final String ASSIGNED_IPV4 = "assignedIPv4";
  private static final String ASSIGNED_IPV6 = "assignedIPv6";
  private static final String AVAILABLE_IPV4 = "availableIPv4";
  private static final String AVAILABLE_IPV6 = "availableIPv6";

  private static final long MIN_RENEWAL_WRITE_SECONDS = 600;

  private PoolStatusObject() {}

  /**
   * Reads the status of an IPAddressPool. An address count that is missing or invalid is read as
   * -1, so that it differs from every real count and gets rewritten.
   */
  static PoolStatus read(JsonObject object) {
    JsonObject status = Json.child(object, "status");
    return new PoolStatus(
        number(status, ASSIGNED_IPV4),
        number(status, ASSIGNED_IPV6),
        number(status, AVAILABLE_IPV4),
        number(status, AVAILABLE_IPV6),
        NetworkStateJson.read(Json.child(status, "network")));
  }

  private static long number(JsonObject status, String field) {
    try {
      return new BigDecimal(Json.text(status, field)).longValueExact();
    } catch (NumberFormatException | ArithmeticException e) {
      return -1;
    }
  }

  static JsonObject patch(PoolStatus before, PoolStatus status) {
    JsonObject fields =
        object(
            field(ASSIGNED_IPV4, status.assignedIpv4()),
            field(ASSIGNED_IPV6, status.assignedIpv6()),
            field(AVAILABLE_IPV4, status.availableIpv4()),
            field(AVAILABLE_IPV6, status.availableIpv6()));
    if (!status.network().equals(before.network())) {
      fields.add("network", NetworkStateJson.write(status.network()));
    }
    return object(field("status", fields));
  }

  /**
   * Returns whether the pool's status on the server, {@code recorded}, is close enough to {@code
   * wanted} to need no update. To avoid a write for every renewal of a DHCP lease, a lease's
   * recorded expiry may be off by less than half the lease time, or {@link
   * #MIN_RENEWAL_WRITE_SECONDS} if that is longer. Everything else must be equal.
   */
  static boolean isCurrent(PoolStatus recorded, PoolStatus wanted) {
    NetworkState state = wanted.network();
    List<DhcpLease> leases =
        state.leases().stream()
            .map(
                lease ->
                    recorded.network().leases().stream()
                        .filter(old -> isRecent(old, lease))
                        .findFirst()
                        .orElse(lease))
            .toList();
    return recorded.equals(
        new PoolStatus(
            wanted.assignedIpv4(),
            wanted.assignedIpv6(),
            wanted.availableIpv4(),
            wanted.availableIpv6(),
            new NetworkState(state.subnet(), leases, state.prefix())));
  }

  private static boolean isRecent(DhcpLease recorded, DhcpLease lease) {
    if (!lease.isSameExceptForRenewals(recorded) || lease.grant().isEmpty()) {
      return false;
    }
    DhcpLease.Grant old = recorded.grant().orElseThrow();
    long lag = Duration.between(old.expires(), lease.grant().get().expires()).abs().toSeconds();
    return lag < Math.max(old.seconds() / 2, MIN_RENEWAL_WRITE_SECONDS);
  }
}
