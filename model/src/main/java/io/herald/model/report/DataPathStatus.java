package io.herald.model.report;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.snapshot.ServicePort;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a speaker reports about its nftables rules.
 *
 * @param problem why the node cannot spread addresses; empty if it can
 * @param settled whether its rules are loaded, and it has run long enough for the forwarding check
 *     to find a failure
 * @param installed the addresses whose rules it has, among those that list it as not verified
 * @param held the addresses of the table that are on one of the node's interfaces
 * @param paths the current results of its path probes; a path without a result is unknown
 * @param legacy whether the speaker is of release 0.1.0, which returns no path probes and searches
 *     all nodes for a connection
 * @param pods which pods answer this node's probes, for the few addresses that have a result
 * @param rings whose connections survive a move to this node; speakers before 0.5.0 report none
 */
public record DataPathStatus(
    String problem,
    boolean settled,
    Set<IpAddress> installed,
    Set<IpAddress> held,
    Map<Path, PathResult> paths,
    boolean legacy,
    VirtualMacStatus virtualMacs,
    Map<IpAddress, PodReach> pods,
    List<RingReport> rings) {
  /** Beyond this many paths, a node probes only those that resemble no other. */
  public static final int MAX_PATHS = 64;

  /** The space for addresses in a speaker's report, which has to fit into one message. */
  private static final int MAX_ADDRESS_BYTES = 80_000;

  /** The tag and the length that precede each address there. */
  private static final int FIELD_BYTES = 2;

  public static final DataPathStatus STARTING =
      new DataPathStatus("", false, Set.of(), Set.of(), Map.of(), false);

  /** Traffic for one port that arrives on one interface. Addresses with that port share it. */
  public record Path(String link, IpFamily family, ServicePort port) {
    /** Whether the two differ at most in the port's number. */
    public boolean resembles(Path other) {
      return link.equals(other.link)
          && family == other.family
          && port.protocol().equals(other.port.protocol());
    }
  }

  public DataPathStatus {
    installed = Set.copyOf(installed);
    held = Set.copyOf(held);
    paths = Map.copyOf(paths);
    pods = Map.copyOf(pods);
    rings = List.copyOf(rings);
  }

  /** Creates a status without virtual MAC addresses, results for pods, and rings. */
  public DataPathStatus(
      String problem,
      boolean settled,
      Set<IpAddress> installed,
      Set<IpAddress> held,
      Map<Path, PathResult> paths,
      boolean legacy) {
    this(
        problem,
        settled,
        installed,
        held,
        paths,
        legacy,
        VirtualMacStatus.NONE,
        Map.of(),
        List.of());
  }

  /**
   * The result of a path or, if there are too many to probe, the best of those that resemble it.
   */
  public Optional<PathResult> result(Path path) {
    if (paths.containsKey(path) || paths.size() < MAX_PATHS) {
      return Optional.ofNullable(paths.get(path));
    }
    return paths.keySet().stream()
        .filter(path::resembles)
        .map(paths::get)
        .max(Comparator.comparing(PathResult::delivery));
  }

  /**
   * Returns as much as fits into a report. Installed addresses that are left out follow once the
   * first are verified. A held address must not go unnoticed, so too many of those are a problem.
   */
  DataPathStatus shortened() {
    int space = MAX_ADDRESS_BYTES - bytesOf(held);
    if (bytesOf(installed) <= space) {
      return this;
    }
    if (space < 0) {
      String tooMany = "it has thousands of the spread addresses on its own interfaces";
      return new DataPathStatus(
          problem.isEmpty() ? tooMany : problem,
          false,
          Set.of(),
          lowest(held, MAX_ADDRESS_BYTES),
          paths,
          legacy,
          virtualMacs,
          pods,
          rings);
    }
    return new DataPathStatus(
        problem, settled, lowest(installed, space), held, paths, legacy, virtualMacs, pods, rings);
  }

  private static Set<IpAddress> lowest(Set<IpAddress> addresses, int bytes) {
    Set<IpAddress> lowest = new HashSet<>();
    int left = bytes;
    for (IpAddress address : new TreeSet<>(addresses)) {
      left -= bytesOf(address);
      if (left < 0) {
        break;
      }
      lowest.add(address);
    }
    return lowest;
  }

  private static int bytesOf(Set<IpAddress> addresses) {
    return addresses.stream().mapToInt(DataPathStatus::bytesOf).sum();
  }

  private static int bytesOf(IpAddress address) {
    return FIELD_BYTES + address.family().bits() / Byte.SIZE;
  }

  public DataPathStatus with(VirtualMacStatus next) {
    return new DataPathStatus(problem, settled, installed, held, paths, legacy, next, pods, rings);
  }

  public DataPathStatus withPods(Map<IpAddress, PodReach> next) {
    return new DataPathStatus(
        problem, settled, installed, held, paths, legacy, virtualMacs, next, rings);
  }

  public DataPathStatus withRings(List<RingReport> next) {
    return new DataPathStatus(
        problem, settled, installed, held, paths, legacy, virtualMacs, pods, next);
  }
}
