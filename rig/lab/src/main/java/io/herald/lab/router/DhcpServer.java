package io.herald.lab.router;

import io.herald.lab.network.Daemon;
import io.herald.lab.network.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A real DHCP server on a host of the LAN. It leases 192.168.1.100 to 192.168.1.199. */
public final class DhcpServer implements AutoCloseable {
  /**
   * Kea ignores clients that it has forgotten. dnsmasq is authoritative, as on routers; otherwise
   * it refuses even the nodes after it has lost its database.
   */
  public enum Kind {
    DNSMASQ,
    KEA
  }

  private static final String DNSMASQ =
      """
      interface=eth0
      no-resolv
      no-hosts
      domain=lan
      user=root
      dhcp-authoritative
      dhcp-leasefile=%s
      dhcp-range=192.168.1.100,192.168.1.199,%d
      %s
      """;

  /** BusyBox's client cannot handle leases of less than two minutes. */
  private static final String KEA =
      """
      {"Dhcp4": {
        "interfaces-config": {"interfaces": ["eth0"]},
        "lease-database": {"type": "memfile", "name": "%s", "lfc-interval": 0},
        "valid-lifetime": %d,
        "client-classes": [
          {"name": "nodes", "test": "substring(option[60].hex,0,5) == 'udhcp'", "valid-lifetime": 120}],
        "subnet4": [{"id": 1, "subnet": "192.168.1.0/24",
          "pools": [{"pool": "192.168.1.100-192.168.1.199"}], "reservations": [%s]}]}}
      """;

  private final Kind kind;
  private final Host host;
  private final Duration leaseTime;
  private final Path configuration;
  private final Path database;
  private final Daemon daemon;
  private String reservation = "";

  /** Prepares a server that keeps its files in an existing folder. */
  public DhcpServer(Kind kind, Host host, Duration leaseTime, Path folder) {
    this.kind = kind;
    this.host = host;
    this.leaseTime = leaseTime;
    configuration = folder.resolve("dhcp.conf");
    database = folder.resolve("dhcp.leases");
    var command =
        kind == Kind.KEA
            ? List.of("kea-dhcp4", "-c", configuration.toString())
            : List.of("dnsmasq", "-d", "-C", configuration.toString());
    var environment =
        Stream.of("KEA_PIDFILE_DIR", "KEA_LOCKFILE_DIR", "KEA_DHCP_DATA_DIR")
            .collect(Collectors.toMap(name -> name, name -> folder.toString()));
    daemon =
        new Daemon(
            kind.name(), host::namespace, command, environment, folder.resolve("logs/dhcp.log"));
  }

  /** Starts the server, and waits until it listens. */
  public void start() throws IOException {
    Files.writeString(
        configuration,
        (kind == Kind.KEA ? KEA : DNSMASQ).formatted(database, leaseTime.toSeconds(), reservation));
    daemon.start();
    host.namespace()
        .run("timeout", "25", "sh", "-c", "until ss -uln | grep -q ':67 '; do sleep 0.1; done")
        .orThrow("waiting for " + kind + " to listen");
  }

  public void restartWithEmptyDatabase() throws IOException {
    stop();
    Files.delete(database);
    start();
  }

  /** Restarts the server with this as its only reservation. */
  public void reserve(String mac, String address) throws IOException {
    stop();
    reservation =
        (kind == Kind.KEA ? "{\"hw-address\": \"%s\", \"ip-address\": \"%s\"}" : "dhcp-host=%s,%s")
            .formatted(mac, address);
    start();
  }

  /**
   * Returns the MAC address of each lease in the server's database that has not expired, by
   * address.
   */
  public Map<String, String> leases() throws IOException {
    Map<String, String> leases = new TreeMap<>();
    // Kea appends a line for each change, after a line of headings.
    for (var line : Files.readAllLines(database)) {
      var fields = line.split("[ ,]", -1);
      if (fields.length > 4 && Character.isDigit(line.charAt(0))) {
        var expires = Instant.ofEpochSecond(Long.parseLong(fields[kind == Kind.KEA ? 4 : 0]));
        leases.compute(
            fields[kind == Kind.KEA ? 0 : 2],
            (address, before) -> expires.isAfter(Instant.now()) ? fields[1] : null);
      }
    }
    return leases;
  }

  public String log() throws IOException {
    return Files.readString(daemon.log());
  }

  public void stop() {
    daemon.terminate(Duration.ofSeconds(10));
  }

  @Override
  public void close() {
    stop();
  }
}
