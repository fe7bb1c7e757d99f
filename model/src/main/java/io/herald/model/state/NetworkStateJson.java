package io.herald.model.state;

import static io.herald.model.json.Json.field;

import com.google.gson.JsonObject;
import io.herald.model.config.DhcpLease;
import io.herald.model.config.NetworkState;
import io.herald.model.config.PoolNetwork;
import io.herald.model.json.Json;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.ServiceKey;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Converts a pool's DHCP leases and IPv6 prefix ({@link NetworkState}) to JSON and back. The same
 * format is used in the pool's status, in the speaker's HTTP endpoint {@code /state}, and for
 * replication. Fields and leases that cannot be read are skipped, since anybody may have edited a
 * pool's status.
 */
public final class NetworkStateJson {
  private NetworkStateJson() {}

  /**
   * Returns a pool's subnet, DHCP leases and IPv6 prefix as JSON. Every field is present even if it
   * is empty, so that a merge patch of the pool's status replaces the field's old value.
   */
  public static JsonObject write(NetworkState state) {
    return Json.object(
        field("subnet", state.subnet().map(Cidr::toString).orElse("")),
        field("leases", Json.array(state.leases(), NetworkStateJson::write)),
        field("ipv6Prefix", state.prefix().map(Cidr::toString).orElse("")));
  }

  public static JsonObject write(DhcpLease lease) {
    JsonObject json =
        Json.object(
            field("service", lease.service()),
            field("mac", lease.mac()),
            field("revision", lease.revision()),
            field("node", lease.attempt().node()));
    lease.address().ifPresent(address -> json.addProperty("address", address.toString()));
    lease.previous().ifPresent(address -> json.addProperty("previousAddress", address.toString()));
    lease
        .grant()
        .ifPresent(
            grant -> {
              json.addProperty("server", grant.server().toString());
              json.addProperty("serverMAC", grant.nextHop().toString());
              json.addProperty("expires", grant.expires().toString());
              json.addProperty("seconds", grant.seconds());
            });
    if (lease.attempt().failures() > 0) {
      json.addProperty("failures", lease.attempt().failures());
      json.addProperty("problem", lease.attempt().problem());
    }
    return json;
  }

  public static NetworkState read(JsonObject json) {
    return new NetworkState(
        Cidr.tryParse(Json.text(json, "subnet")).filter(subnet -> subnet.address().isIpv4()),
        leases(json),
        Cidr.tryParse(Json.text(json, "ipv6Prefix"))
            .filter(prefix -> prefix.prefixLength() == PoolNetwork.Prefix.LENGTH));
  }

  /**
   * Returns the DHCP leases in the field {@code leases} of a JSON object, and skips those that
   * cannot be read.
   */
  public static List<DhcpLease> leases(JsonObject json) {
    return Json.objects(json, "leases").stream().flatMap(object -> lease(object).stream()).toList();
  }

  private static Optional<DhcpLease> lease(JsonObject json) {
    try {
      return Optional.of(
          new DhcpLease(
              MacAddress.parse(Json.text(json, "mac")),
              ServiceKey.parse(Json.text(json, "service")).toString(),
              Long.parseLong(Json.text(json, "revision")),
              ipv4(json, "address"),
              ipv4(json, "previousAddress"),
              ipv4(json, "server").map(server -> grant(server, json)),
              new DhcpLease.Attempt(
                  Json.text(json, "node"),
                  Math.max(0, Json.number(json, "failures")),
                  Json.text(json, "problem"))));
    } catch (IllegalArgumentException | DateTimeException e) {
      return Optional.empty();
    }
  }

  private static DhcpLease.Grant grant(IpAddress server, JsonObject json) {
    return new DhcpLease.Grant(
        server,
        MacAddress.parse(Json.text(json, "serverMAC")),
        Instant.parse(Json.text(json, "expires")),
        Long.parseLong(Json.text(json, "seconds")));
  }

  private static Optional<IpAddress> ipv4(JsonObject json, String name) {
    return IpAddress.tryParse(Json.text(json, name)).filter(IpAddress::isIpv4);
  }
}
