package io.herald.dynamicpools.dhcp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A DHCP server with 40 addresses, which holds each one that it has offered, leased or been
 * refused.
 */
final class ModelServer {
  final IpAddress id;
  final Map<MacAddress, IpAddress> bindings = new HashMap<>();
  final Set<IpAddress> declined = new HashSet<>();
  boolean running = true;

  /** Whether it refuses an address that it cannot grant, instead of staying silent. */
  boolean authoritative = true;

  /** A standby server answers only clients that have waited. */
  int minSeconds;

  private final List<IpAddress> range;
  private final long leaseSeconds;

  ModelServer(int id, int first, long leaseSeconds) {
    this.id = ip(id);
    this.leaseSeconds = leaseSeconds;
    range = IntStream.range(first, first + 40).mapToObj(ModelServer::ip).toList();
  }

  static IpAddress ip(int host) {
    return IpAddress.parse("10.0.0." + host);
  }

  Optional<DhcpReply> answer(DhcpRequest request) {
    if (!running || !request.server().orElse(id).equals(id)) {
      return Optional.empty();
    }
    MacAddress client = request.lease().mac();
    if (request.type() == DhcpRequest.Type.DECLINE) {
      bindings.remove(client);
      declined.add(request.address().orElseThrow());
      return Optional.empty();
    }
    if (ByteBuffer.wrap(request.encode()).getShort(8) < minSeconds) {
      return Optional.empty();
    }
    Optional<IpAddress> wish = request.address().filter(address -> isAvailable(address, client));
    if (request.type() == DhcpRequest.Type.DISCOVER) {
      return Stream.of(wish.stream(), Stream.ofNullable(bindings.get(client)), range.stream())
          .flatMap(addresses -> addresses)
          .filter(address -> isAvailable(address, client))
          .findFirst()
          .map(address -> reply(DhcpReply.Type.OFFER, request, address));
    }
    if (wish.isEmpty()) {
      return authoritative ? Optional.of(reply(DhcpReply.Type.NAK, request, id)) : Optional.empty();
    }
    return wish.map(address -> reply(DhcpReply.Type.ACK, request, address));
  }

  private boolean isAvailable(IpAddress address, MacAddress client) {
    return range.contains(address)
        && !declined.contains(address)
        && (address.equals(bindings.get(client)) || !bindings.containsValue(address));
  }

  private DhcpReply reply(DhcpReply.Type type, DhcpRequest request, IpAddress address) {
    MacAddress client = request.lease().mac();
    if (type != DhcpReply.Type.NAK) {
      bindings.put(client, address);
    }
    return new DhcpReply(
        type, request.transaction(), client, address, id, MacAddress.ZERO, leaseSeconds);
  }
}
