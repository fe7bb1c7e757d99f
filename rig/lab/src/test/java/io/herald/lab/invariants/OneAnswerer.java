package io.herald.lab.invariants;

import io.herald.lab.Answerers;
import io.herald.lab.network.Lan;
import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Reports the addresses for which several nodes still answer ARP or NDP when a fault has had time
 * to settle. Nodes are told apart by MAC address, so two that answer with one virtual MAC address
 * count as one.
 */
public final class OneAnswerer {
  /** The length of one round of queries, which lets even a speaker on a busy machine answer. */
  private static final Duration ROUND = Duration.ofSeconds(2);

  /**
   * The number of rounds after which a conflict is reported. A conflict should end within one
   * round, and the remaining rounds allow for a busy machine.
   */
  private static final int ROUNDS_TO_SETTLE = 15;

  /**
   * The maximum number of addresses to check. Each query takes a millisecond, so only a sample is
   * checked if a test has thousands of addresses.
   */
  private static final int MAX_ADDRESSES = 250;

  private OneAnswerer() {}

  /**
   * Checks the addresses of a rig's Services after each test, until the returned handle is closed.
   */
  public static AutoCloseable watch(Lan lan, Answerers answerers, AddressOwners owners) {
    return Invariants.inspectAfterTests(
        () -> {
          var addresses =
              owners.addresses().stream()
                  .filter(address -> IpAddress.tryParse(address).isPresent())
                  .limit(MAX_ADDRESSES)
                  .toList();
          violations(addresses, answerers::contested, lan::filtersFrames)
              .forEach(Invariants::report);
        });
  }

  /**
   * Queries each address once, and then repeats the contested ones until they have settled.
   *
   * @param contested returns those of the addresses that several nodes claim during a period
   * @param partitioned whether the nodes may be unable to hear each other, so that the fault has
   *     not ended
   */
  static List<String> violations(
      Collection<String> addresses,
      BiFunction<Collection<String>, Duration, Map<String, ?>> contested,
      BooleanSupplier partitioned) {
    if (addresses.isEmpty()) {
      return List.of();
    }
    var left = contested.apply(addresses, Duration.ZERO);
    if (left.isEmpty() || partitioned.getAsBoolean()) {
      return List.of();
    }
    for (int round = 0; round < ROUNDS_TO_SETTLE && !left.isEmpty(); round++) {
      left = contested.apply(List.copyOf(left.keySet()), ROUND);
    }
    return left.entrySet().stream()
        .map(
            entry ->
                "several nodes keep answering for %s: %s"
                    .formatted(entry.getKey(), entry.getValue()))
        .toList();
  }
}
