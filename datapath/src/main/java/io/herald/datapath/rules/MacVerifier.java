package io.herald.datapath.rules;

import io.herald.model.net.MacAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides for each interface whether the network passes foreign MAC addresses. Beacons from the
 * interface's own address are the reference: unless they come back, nothing changes. Not
 * thread-safe.
 */
public final class MacVerifier {
  /**
   * An interface fails after this many readings without a beacon. They outlast a dead peer's echo.
   */
  private static final int MAX_MISSES = 3;

  private final Map<String, Boolean> results = new HashMap<>();
  private final Map<String, Integer> misses = new HashMap<>();

  /** Takes the foreign addresses of the last beacons, and all addresses whose beacons came back. */
  public void evaluate(Map<Device, List<MacAddress>> sent, Set<MacAddress> echoes) {
    results.keySet().retainAll(sent.keySet().stream().map(Device::name).toList());
    sent.forEach(
        (device, macs) -> {
          if (echoes.containsAll(macs)) {
            results.put(device.name(), true);
            misses.remove(device.name());
          } else if (!echoes.contains(device.mac())) {
            misses.remove(device.name());
          } else if (misses.merge(device.name(), 1, Integer::sum) >= MAX_MISSES) {
            results.put(device.name(), false);
          }
        });
  }

  public Map<String, Boolean> results() {
    return Map.copyOf(results);
  }
}
