package io.herald.cluster.trouble;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tracks which Service has which address, from the API server's watch events. Detects a Service
 * that loses its address, and an address that two Services have. Thread-safe.
 */
final class Ledger {
  private final Map<String, Set<String>> services = new TreeMap<>();
  private final List<String> broken = new ArrayList<>();

  /** Records a new Service, which may have no address yet. */
  synchronized void add(String service) {
    services.put(service, Set.of());
  }

  /** Records that a Service is about to be deleted. */
  synchronized void remove(String service) {
    services.remove(service);
  }

  synchronized Set<String> services() {
    return Set.copyOf(services.keySet());
  }

  /** Every address, with its Service. */
  synchronized Map<String, String> addresses() {
    var all = new TreeMap<String, String>();
    services.forEach((service, addresses) -> addresses.forEach(each -> all.put(each, service)));
    return all;
  }

  /** Records the addresses that are now in a Service's status. */
  synchronized void see(String service, Set<String> addresses) {
    var before = services.get(service);
    if (before == null) {
      return;
    }
    if (!addresses.containsAll(before)) {
      broken.add("%s had %s and has %s".formatted(service, before, addresses));
    }
    services.put(service, addresses);
    services.forEach(
        (other, theirs) -> {
          var both = new HashSet<>(theirs);
          both.retainAll(addresses);
          if (!other.equals(service) && !both.isEmpty()) {
            broken.add("%s and %s both have %s".formatted(other, service, both));
          }
        });
  }

  /** Records a violation that another check has found. */
  synchronized void complain(String service, String wrong) {
    broken.add(service + " " + wrong);
  }

  /** Returns the violations since the last call. */
  synchronized List<String> takeBroken() {
    var taken = List.copyOf(broken);
    broken.clear();
    return taken;
  }
}
