package io.herald.announcer.arpndp;

import io.herald.model.net.IpAddress;
import io.herald.model.net.MacAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The clients that have recently sent ARP or NDP requests on one interface, for each requested
 * address. When this node takes an address over, it updates the caches of these clients by unicast.
 * The least recent client is evicted first, so a flood of requests cannot exhaust memory.
 *
 * <p>Thread-safe. The interface's capture thread adds clients, and the thread that sends
 * announcements reads them.
 */
public final class ClientCache {

  /** The IP and MAC address of a host that has sent an ARP or NDP request. */
  record Client(IpAddress address, MacAddress mac) {}

  private record Pair(IpAddress address, Client client) {}

  private static final int MAX_PER_ADDRESS = 32;

  private final int capacity;
  private final Set<Pair> byAge = Collections.newSetFromMap(new LinkedHashMap<>());
  private final Map<IpAddress, LinkedHashSet<Client>> byAddress = new HashMap<>();

  /**
   * Creates a cache for up to {@code capacity} pairs of requested address and client, with at most
   * 32 clients for each address.
   */
  public ClientCache(int capacity) {
    this.capacity = capacity;
  }

  synchronized void remember(IpAddress address, Client client) {
    Pair pair = new Pair(address, client);
    LinkedHashSet<Client> clients =
        byAddress.computeIfAbsent(address, key -> new LinkedHashSet<>(4));
    if (byAge.remove(pair)) {
      clients.remove(client);
    }
    byAge.add(pair);
    clients.add(client);
    if (clients.size() > MAX_PER_ADDRESS) {
      forget(new Pair(address, clients.iterator().next()));
    }
    if (byAge.size() > capacity) {
      forget(byAge.iterator().next());
    }
  }

  private void forget(Pair pair) {
    byAge.remove(pair);
    LinkedHashSet<Client> clients = byAddress.get(pair.address);
    if (clients != null && clients.remove(pair.client) && clients.isEmpty()) {
      byAddress.remove(pair.address);
    }
  }

  public synchronized void forget(IpAddress address) {
    Set<Client> clients = byAddress.remove(address);
    if (clients != null) {
      clients.forEach(client -> byAge.remove(new Pair(address, client)));
    }
  }

  /**
   * Returns at most {@code limit} clients that have sent a request for {@code address}, the most
   * recent first.
   */
  synchronized List<Client> clientsOf(IpAddress address, int limit) {
    Set<Client> clients = byAddress.getOrDefault(address, new LinkedHashSet<>());
    List<Client> latest = new ArrayList<>(Math.min(limit, clients.size()));
    Iterator<Client> oldestFirst = clients.iterator();
    for (int skip = clients.size() - limit; skip > 0; skip--) {
      oldestFirst.next();
    }
    oldestFirst.forEachRemaining(latest::add);
    Collections.reverse(latest);
    return latest;
  }
}
