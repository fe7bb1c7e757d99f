package io.herald.datapath.local.verification;

import io.herald.datapath.kernel.host.Device;
import io.herald.model.net.MacAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides for each interface whether the network carries frames with MAC addresses other than the
 * interface's own, as virtual MAC addresses require.
 *
 * <p>The node broadcasts a test frame from each additional MAC address, and other nodes send it
 * back. It also sends one from the interface's own address as a control. The interface fails only
 * if the control comes back and the others do not, so the absence of other nodes changes no result.
 * Not thread-safe.
 */
public final class MacVerifier {
  /**
   * An interface fails after this many consecutive readings in which the test frame from its own
   * MAC address came back, but one from an additional address did not. The readings span more than
   * {@code MacRules.ECHO_LIFETIME}, so a leftover record from a peer that has just died cannot
   * cause a failure.
   */
  private static final int MAX_MISSES = 3;

  private final Map<String, Boolean> results = new HashMap<>();
  private final Map<String, Integer> misses = new HashMap<>();

  /**
   * Updates the result of each interface from one reading of the test broadcasts that came back.
   *
   * @param sent the additional MAC addresses from which each interface last sent broadcasts
   * @param echoes all MAC addresses whose broadcasts came back, including the interfaces' own
   */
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
