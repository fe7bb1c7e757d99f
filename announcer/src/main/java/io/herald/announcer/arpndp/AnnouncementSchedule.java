package io.herald.announcer.arpndp;

import io.herald.model.net.IpFamily;
import java.util.List;

/**
 * Defines which frames announce an address, and when.
 *
 * <p>Hosts replace a cached MAC address when they receive a gratuitous ARP request or an
 * unsolicited neighbor advertisement with the override flag. Some learn only from a gratuitous
 * reply. None of these helps a host without a cache entry, and an advertisement does not repair a
 * failed entry. A unicast request from the address does, so known clients get one until they reply.
 *
 * <p>The first frame ends the outage, and the next few make up for its loss: with repeats at 20, 50
 * and 100 ms, losing one, two or three frames costs that long, instead of the second that it costs
 * with MetalLB or keepalived. The repeats from 200 ms to 5 s are for switches that are still
 * learning or opening a port, and the replies at 1.1 and 5 s for hosts that limit how often an
 * entry may change. Afterwards a slow refresh keeps the switches from forgetting the port.
 */
final class AnnouncementSchedule {

  /**
   * One step of the schedule.
   *
   * @param atMillis the time since the start
   * @param gratuitous whether to send a gratuitous request or an unsolicited advertisement
   * @param reply whether to send a gratuitous reply (IPv4 only)
   * @param clients whether to send unicast requests to the clients that have not replied yet
   */
  record Step(long atMillis, boolean gratuitous, boolean reply, boolean clients) {}

  private static final List<Step> IPV4 =
      List.of(
          // The first frame is a separate step, so that the first frames of all addresses go out
          // before anything else.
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

  /** The steps for an address of this family, in order of time. */
  static List<Step> steps(IpFamily family) {
    return family == IpFamily.IPV4 ? IPV4 : IPV6;
  }

  /** Returns the step after {@code step}, skipping overdue steps that a later one replaces. */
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
