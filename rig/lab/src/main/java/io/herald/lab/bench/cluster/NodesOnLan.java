package io.herald.lab.bench.cluster;

import io.herald.lab.ClusterApi;
import io.herald.lab.apiserver.json.Json;
import io.herald.lab.network.Addresses;
import io.herald.lab.network.LabException;
import io.herald.lab.probe.Client;
import io.herald.lab.probe.Observer;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** This machine as a client on the nodes' LAN. It identifies nodes by their MAC addresses. */
final class NodesOnLan implements AutoCloseable {
  private static final Duration QUESTION = Duration.ofMillis(100);

  private final Map<String, String> addresses;
  private final Client client;
  private final Map<String, String> byMac = new LinkedHashMap<>();

  private NodesOnLan(Map<String, String> addresses, Client client) {
    this.addresses = addresses;
    this.client = client;
    client
        .whoHas(addresses.values(), QUESTION)
        .forEach((address, report) -> byMac.put(report.answerer(), nameOf(address)));
  }

  /**
   * Joins the nodes' LAN.
   *
   * @param logs the folder for the client's logs
   * @throws LabException if this machine is not on that LAN
   */
  static NodesOnLan join(ClusterApi api, Path logs) {
    var addresses = new LinkedHashMap<String, String>();
    for (var node : api.list("/api/v1/nodes")) {
      for (var address : Json.at(node, "status", "addresses")) {
        var text = Json.text(address, "address");
        if (Json.text(address, "type").equals("InternalIP") && !Addresses.isIpv6(text)) {
          addresses.putIfAbsent(Json.text(node, "metadata", "name"), text);
        }
      }
    }
    try {
      Files.createDirectories(logs);
      var first = addresses.values().stream().findFirst().map(Addresses::parse);
      for (var port : NetworkInterface.networkInterfaces().toList()) {
        for (var own : port.getInterfaceAddresses()) {
          if (first.isPresent() && holds(own, first.get())) {
            return new NodesOnLan(
                addresses, Client.startHere(port.getName(), self(port, own), logs));
          }
        }
      }
    } catch (IOException e) {
      throw new LabException("cannot look at this machine's interfaces", e);
    }
    throw new LabException(
        "this machine has no address in the network of the nodes "
            + addresses.values()
            + ": run it on one that has, and that is no node itself");
  }

  private static boolean holds(InterfaceAddress own, InetAddress node) {
    if (!(own.getAddress() instanceof Inet4Address) || own.getAddress().equals(node)) {
      return false;
    }
    int shift = 32 - own.getNetworkPrefixLength();
    return shift < 32 && bits(own.getAddress()) >>> shift == bits(node) >>> shift;
  }

  private static int bits(InetAddress address) {
    return ByteBuffer.wrap(address.getAddress()).getInt();
  }

  private static Observer self(NetworkInterface port, InterfaceAddress own) throws IOException {
    var mac = Optional.ofNullable(port.getHardwareAddress()).orElse(new byte[6]);
    var text = new StringBuilder();
    for (byte part : mac) {
      text.append(text.isEmpty() ? "" : ":").append(String.format("%02x", part));
    }
    return new Observer(text.toString(), Addresses.text(own.getAddress()), "::");
  }

  private String nameOf(String address) {
    return addresses.entrySet().stream()
        .filter(entry -> entry.getValue().equals(address))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow();
  }

  Client client() {
    return client;
  }

  /** A node's own address. */
  String addressOf(String node) {
    return Optional.ofNullable(addresses.get(node)).orElse("");
  }

  String macOf(String node) {
    return byMac.entrySet().stream()
        .filter(entry -> entry.getValue().equals(node))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElseThrow(
            () -> new LabException("node " + node + " does not answer for its own address"));
  }

  /** The only node that answers for an address, if there is one. */
  Optional<String> owner(String address) {
    var report = client.whoHas(address, QUESTION);
    return report.answerers() == 1
        ? Optional.ofNullable(byMac.get(report.answerer()))
        : Optional.empty();
  }

  /** Which node answered last for each of many addresses since a moment. */
  Map<String, List<String>> ownersSince(long since, Collection<String> addresses) {
    var wanted = Set.copyOf(addresses);
    var last = new LinkedHashMap<String, String>();
    client.firstClaims(since).stream()
        .filter(claim -> wanted.contains(claim.address()))
        .sorted((a, b) -> Long.compare(a.at(), b.at()))
        .forEach(claim -> last.put(claim.address(), claim.mac()));
    var owned = new LinkedHashMap<String, List<String>>();
    last.forEach(
        (address, mac) -> {
          var node = byMac.getOrDefault(mac, mac);
          owned.computeIfAbsent(node, name -> new ArrayList<>()).add(address);
        });
    return owned;
  }

  @Override
  public void close() {
    client.close();
  }
}
