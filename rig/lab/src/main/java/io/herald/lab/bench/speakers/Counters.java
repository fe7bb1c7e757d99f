package io.herald.lab.bench.speakers;

import io.herald.lab.node.Node;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Counts the work that the speakers do besides recovering, from their logs and from the kernel.
 *
 * @param values each counter's sum over all speakers, by its name in the report
 */
record Counters(Map<String, Long> values) {

  static final String REJOINS = "rejoins";
  static final String ALLOCATORS = "allocators started";

  static Counters of(SpeakerLab speakers) {
    var values = new LinkedHashMap<String, Long>();
    values.put(REJOINS, speakers.logged("rejoining"));
    values.put("removals", speakers.logged("removing an unreachable"));
    values.put("marks", speakers.logged("Marking node as UNREACHABLE"));
    values.put(ALLOCATORS, speakers.logged("allocator waits for the Lease"));
    values.put("pauses", speakers.logged("this process was paused"));
    values.put("addresses placed", speakers.logged("\"placed\""));
    values.put("changes of a peer", speakers.logged("peer changed"));
    values.put("changes of a ring", speakers.logged("connections survive a move have changed"));
    values.put(
        "TCP connections",
        speakers.running().stream().mapToLong(Counters::acceptedConnections).sum());
    long ticks = speakers.usage().values().stream().mapToLong(ProcessUsage::cpuTicks).sum();
    values.put("CPU s", Math.round(ticks * ProcessUsage.TICK_SECONDS));
    return new Counters(values);
  }

  /**
   * Returns how many TCP connections a node has accepted. Nearly all begin with a TLS handshake.
   */
  private static long acceptedConnections(Node node) {
    var lines =
        node.namespace().run("grep", "^Tcp:", "/proc/net/snmp").orThrow("grep").lines().toList();
    int column = List.of(lines.get(0).split(" ", -1)).indexOf("PassiveOpens");
    return Long.parseLong(lines.get(1).split(" ", -1)[column]);
  }

  Counters since(Counters earlier) {
    var added = new LinkedHashMap<>(values);
    added.replaceAll((name, value) -> value - earlier.values.getOrDefault(name, 0L));
    return new Counters(added);
  }
}
