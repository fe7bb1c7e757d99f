package io.herald.announcer.arpndp;

import io.herald.model.net.IpFamily;
import java.util.List;

/**
 * Defines which frames a node sends when it starts to announce an address, and when it sends them.
 *
 * <p>Hosts replace a cached MAC address when they receive a gratuitous ARP request or an
 * unsolicited neighbor advertisement with the override flag. Some hosts update their cache only
 * from a gratuitous ARP reply. None of these frames helps a host that has no cache entry, and an
 * advertisement does not repair an entry in the failed state. A unicast request from the address
 * helps in both cases, so each known client gets one at 0, 50, 200 and 1,000 ms, until it replies.
 *
 * <p>In a takeover, the first announcement ends the outage. It is repeated at 20, 50 and 100 ms, so
 * the loss of one, two or three frames prolongs the outage only by that time, and not by a second
 * as with MetalLB or keepalived. The repeats at 200 ms, 500 ms, 1 s, 2 s and 5 s are for switches
 * that are still learning addresses or enabling a port. The gratuitous replies at 1.1 s and 5 s are
 * for hosts that limit how often a cache entry may change. After that, {@link GratuitousSender}
 * repeats the announcement periodically, so that the node's entry in the switches' MAC tables does
 * not expire.
 */
final class AnnouncementSchedule {

  /**
   * The frames to send for an address at one point in the announcement schedule.
   *
   * @param atMillis the time since the node started to announce the address
   * @param gratuitous whether to send a gratuitous ARP request or an unsolicited neighbor
   *     advertisement
   * @param reply whether to send a gratuitous ARP reply (IPv4 only)
   * @param clients whether to send unicast requests to the known clients that have not replied yet
   */
  record Step(long atMillis, boolean gratuitous, boolean reply, boolean clients) {}

  private static final List<Step> IPV4 =
      List.of(
          // The first announcement is a step of its own, so that in a takeover of many addresses
          // each is announced once before any other frame is sent.
          new Step(0, true, false, false),
          new Step(0, false, true, true),
          new Step(20, true, false, false),
          new Step(50, true, false, true),
          new Step(100, true, false, false),
          new Step(200, true, false, true),
          new Step(500, true, false, false),
          new Step(1000, true, false, true),
          new Step(1100, false, true, false),
          new Step(2000, true, false, false),
          new Step(5000, true, true, false));

  private static final List<Step> IPV6 =
      IPV4.stream().filter(step -> step.gratuitous || step.clients).toList();

  private AnnouncementSchedule() {}

  /** Returns the announcement schedule for an address of this family, ordered by time. */
  static List<Step> steps(IpFamily family) {
    return family == IpFamily.IPV4 ? IPV4 : IPV6;
  }

  /**
   * Returns the index of the step of the announcement schedule to send after {@code step}, or the
   * size of the list at the end. If the sender is so late that two repeats of the gratuitous
   * announcement are due at {@code elapsedMillis}, the earlier one is skipped, unless its step has
   * other frames too.
   */
  static int after(List<Step> steps, int step, long elapsedMillis) {
    int next = step + 1;
    while (next + 1 < steps.size()
        && !steps.get(next).reply
        && !steps.get(next).clients
        && steps.get(next + 1).gratuitous
        && steps.get(next + 1).atMillis <= elapsedMillis) {
      next++;
    }
    return next;
  }
}
