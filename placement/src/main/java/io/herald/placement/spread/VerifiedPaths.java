package io.herald.placement.spread;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Backend.Verification;
import io.herald.model.spread.Ports;
import io.herald.model.spread.SpreadAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decides to which nodes the packets of one spread address may be passed. Each run of {@link
 * SpreadPlanner} creates its own instances.
 *
 * <p>A node is verified for an address when it reports that it has loaded the address's nftables
 * rules, its path probes work for all ports, and its speaker has run long enough for the forwarding
 * check to find a failure. A node whose probes fail gets no new connections, and its open ones are
 * reset after {@code silent-node-timeout}. A node that handles clients or reaches pods worse than
 * another one keeps its connections, but gets no new ones.
 */
final class VerifiedPaths {
  private final SortedMap<String, Backend> backends = new TreeMap<>();
  private final SortedMap<String, NotSpreadReason> exclusionReasons = new TreeMap<>();

  /**
   * Decides for each node of the layer 2 segment whether packets may be passed to it.
   *
   * @param announcers the nodes that announce the address and are up
   * @param previous the address's current entry in the table of spread addresses
   * @param admitting whether nodes that may not receive packets yet can be allowed to; false if the
   *     address cannot be spread anyway
   */
  VerifiedPaths(
      SpreadRequest request,
      Set<String> announcers,
      Map<String, Segments.Attachment> segment,
      SpreadNodes nodes,
      PodNetworks pods,
      Optional<SpreadAddress> previous,
      boolean admitting) {
    IpAddress address = request.address();
    Map<String, PathProbeResults> results = collect(request, segment, nodes);
    List<PathProbeResults> references =
        announcers.stream().map(results::get).filter(Objects::nonNull).toList();
    boolean comparable = references.stream().anyMatch(PathProbeResults::complete);
    Set<String> admitted = new HashSet<>();
    results.forEach(
        (node, own) -> {
          Optional<Backend> last =
              previous
                  .flatMap(entry -> entry.backend(node))
                  .filter(backend -> backend.link().equals(own.link()));
          Optional<PathProbeResults.Exclusion> exclusion =
              own.failure()
                  .or(
                      () ->
                          references.stream()
                              .flatMap(other -> own.compareWith(other).stream())
                              .findFirst())
                  .or(
                      () ->
                          pods.exclusionReason(request, node)
                              .map(
                                  cause ->
                                      new PathProbeResults.Exclusion(Verification.ONE_WAY, cause)));
          exclusion.ifPresent(found -> exclusionReasons.put(node, found.cause()));
          // A node may receive a spread address's packets once its probes succeed and compare well
          // with those of the announcing nodes. If either side has no results, keep the node's
          // previous state, so that the restart of a speaker changes nothing.
          Verification stateIfNotExcluded =
              own.complete() && comparable
                  ? Verification.VERIFIED
                  : last.map(Backend::verification).orElse(Verification.PENDING);
          Backend next =
              backends
                  .get(node)
                  .with(
                      exclusion
                          .map(PathProbeResults.Exclusion::pathState)
                          .orElse(stateIfNotExcluded));
          if (!next.pathVerified() || last.filter(Backend::pathVerified).isPresent()) {
            backends.put(node, next);
          } else if (admitting && nodes.hasInstalled(node, address)) {
            backends.put(node, next);
            admitted.add(node);
          }
        });
    // Before spreading starts, allow no other node to receive packets until the announcing nodes
    // may. A node looks for a packet's connection only on nodes that may receive packets, so it
    // would miss the connections that are already open on the announcing nodes.
    if (previous.filter(SpreadAddress::active).isEmpty()
        && !announcers.stream().allMatch(this::isVerified)) {
      admitted.forEach(node -> backends.put(node, backends.get(node).with(Verification.PENDING)));
    }
  }

  /**
   * Records in {@code backends} each node of the layer 2 segment that can load a spread address's
   * nftables rules, as not yet allowed to receive the address's packets. Returns the probe results
   * of those that are up, by node name. Each node sends these probes to test whether it can handle
   * a client's packets.
   */
  private Map<String, PathProbeResults> collect(
      SpreadRequest request, Map<String, Segments.Attachment> segment, SpreadNodes nodes) {
    IpFamily family = request.address().family();
    Ports ports = request.ports();
    Map<String, PathProbeResults> results = new HashMap<>();
    segment.forEach(
        (node, attachment) -> {
          nodes
              .problem(node)
              .ifPresent(
                  problem ->
                      exclusionReasons.put(node, NotSpreadReason.unsupported(node, problem)));
          Optional<IpAddress> nextHop = attachment.nextHop(family);
          if (nextHop.isPresent() && nodes.hasDataPath(node)) {
            String link = attachment.link().name();
            // List the node even if it seems to be down, so that it keeps its nftables rules for
            // the address. It may still be announcing the address.
            backends.put(
                node,
                new Backend(node, link, nextHop.get(), Verification.PENDING, Backend.Share.NONE));
            if (nodes.isUp(node, family)) {
              results.put(
                  node,
                  PathProbeResults.of(node, link, family, ports, nodes.status(node).orElseThrow()));
            }
          }
        });
    return results;
  }

  /**
   * Returns the nodes of the spread address's layer 2 segment by name, each marked with whether
   * packets may be passed to it. None has a share of the connections yet, since {@link NodeShares}
   * assigns those.
   */
  SortedMap<String, Backend> backends() {
    return backends;
  }

  boolean isVerified(String node) {
    return backends.containsKey(node) && backends.get(node).pathVerified();
  }

  boolean hasFailed(String node) {
    return backends.containsKey(node) && backends.get(node).verification() == Verification.FAILED;
  }

  /**
   * Returns why the node gets no new connections, if it cannot load its nftables rules or its
   * probes have found a problem.
   */
  Optional<NotSpreadReason> exclusionReason(String node) {
    return Optional.ofNullable(exclusionReasons.get(node));
  }
}
