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
 * The state of a node's nftables rules, which its speaker publishes in its {@link SpeakerReport}.
 * The allocator uses it to decide which nodes get connections of spread addresses.
 *
 * @param problem why the node cannot spread addresses; empty if it can
 * @param settled whether the rules are loaded, and the speaker has run long enough for the
 *     forwarding check to have found any failure
 * @param installed the spread addresses whose rules the node has loaded, but for which the
 *     allocator has not confirmed yet that packets can be passed to the node
 * @param held the spread addresses that are configured on one of the node's own interfaces
 * @param paths the results of the node's path probes, which imitate a client's packets. A path that
 *     has no result yet is absent
 * @param pods which pods answer this node's probes, for the few spread addresses that have a result
 * @param rings the other nodes whose connections survive when an address moves to this node
 */
public record NodeRulesStatus(
    String problem,
    boolean settled,
    Set<IpAddress> installed,
    Set<IpAddress> held,
    Map<Path, PathResult> paths,
    VirtualMacStatus virtualMacs,
    Map<IpAddress, PodReach> pods,
    List<RingReport> rings) {
  /**
   * The number of combinations of interface, IP family and port that a node probes individually.
   * Beyond this number, it probes a further combination only if no probed one has the same
   * interface, IP family and protocol.
   */
  public static final int MAX_PATHS = 64;

  /**
   * The number of bytes that the lists of spread addresses may take in a speaker's report. The
   * whole report has to fit into one message.
   */
  private static final int MAX_ADDRESS_BYTES = 60_000;

  /**
   * The bytes that Protocol Buffers adds to each address in a list: one for the tag, and one for
   * the length.
   */
  private static final int FIELD_BYTES = 2;

  public static final NodeRulesStatus STARTING =
      new NodeRulesStatus("", false, Set.of(), Set.of(), Map.of());

  /**
   * The traffic that one path probe tests: packets for one port and IP family that arrive on one
   * interface. All spread addresses with that port share the probe's result.
   */
  public record Path(String link, IpFamily family, ServicePort port) {
    /**
     * Returns whether both paths have the same interface, IP family and protocol, so that they
     * differ at most in the port number.
     */
    public boolean resembles(Path other) {
      return link.equals(other.link)
          && family == other.family
          && port.protocol().equals(other.port.protocol());
    }
  }

  public NodeRulesStatus {
    installed = Set.copyOf(installed);
    held = Set.copyOf(held);
    paths = Map.copyOf(paths);
    pods = Map.copyOf(pods);
    rings = List.copyOf(rings);
  }

  public NodeRulesStatus(
      String problem,
      boolean settled,
      Set<IpAddress> installed,
      Set<IpAddress> held,
      Map<Path, PathResult> paths) {
    this(problem, settled, installed, held, paths, VirtualMacStatus.NONE, Map.of(), List.of());
  }

  /**
   * Returns the result of the probes for one interface, IP family and port. If that port is not
   * probed because the node has reached {@link #MAX_PATHS}, this returns the best result among the
   * ports with the same interface, IP family and protocol.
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
   * Returns a copy whose lists of spread addresses fit into one message between speakers.
   *
   * <p>The list {@link #installed} is cut first. That only delays the omitted addresses, because an
   * address leaves the list once the allocator has acknowledged it. The allocator must know every
   * address in {@link #held}, so if that list alone is too long, the copy says that the node cannot
   * spread addresses.
   */
  NodeRulesStatus shortened() {
    int space = MAX_ADDRESS_BYTES - bytesOf(held);
    if (bytesOf(installed) <= space) {
      return this;
    }
    if (space < 0) {
      String tooMany = "it has thousands of the spread addresses on its own interfaces";
      return new NodeRulesStatus(
          problem.isEmpty() ? tooMany : problem,
          false,
          Set.of(),
          lowest(held, MAX_ADDRESS_BYTES),
          paths,
          virtualMacs,
          pods,
          rings);
    }
    return new NodeRulesStatus(
        problem, settled, lowest(installed, space), held, paths, virtualMacs, pods, rings);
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
    return addresses.stream().mapToInt(NodeRulesStatus::bytesOf).sum();
  }

  private static int bytesOf(IpAddress address) {
    return FIELD_BYTES + address.family().bits() / Byte.SIZE;
  }

  public NodeRulesStatus with(VirtualMacStatus next) {
    return new NodeRulesStatus(problem, settled, installed, held, paths, next, pods, rings);
  }

  public NodeRulesStatus withPods(Map<IpAddress, PodReach> next) {
    return new NodeRulesStatus(problem, settled, installed, held, paths, virtualMacs, next, rings);
  }

  public NodeRulesStatus withRings(List<RingReport> next) {
    return new NodeRulesStatus(problem, settled, installed, held, paths, virtualMacs, pods, next);
  }
}
