package io.herald.allocator.spread;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.spread.Backend;
import io.herald.model.spread.Backend.Proof;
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

/** Decides to which nodes the packets of one address may be passed. Made for one pass. */
final class VerifiedPaths {
  private final SortedMap<String, Backend> backends = new TreeMap<>();
  private final SortedMap<String, Fallback> objections = new TreeMap<>();

  /**
   * Judges each node of the segment.
   *
   * @param announcers those of the request's announcers that are up
   * @param admitting whether further nodes may be verified
   */
  VerifiedPaths(
      SpreadRequest request,
      Set<String> announcers,
      Map<String, Segments.Port> segment,
      SpreadNodes nodes,
      PodNetworks pods,
      Optional<SpreadAddress> previous,
      boolean admitting) {
    IpAddress address = request.address();
    Map<String, Evidence> evidence = collect(request, segment, nodes);
    List<Evidence> references =
        announcers.stream().map(evidence::get).filter(Objects::nonNull).toList();
    boolean comparable = references.stream().anyMatch(Evidence::complete);
    Set<String> admitted = new HashSet<>();
    evidence.forEach(
        (node, own) -> {
          Optional<Backend> last =
              previous
                  .flatMap(entry -> entry.backend(node))
                  .filter(backend -> backend.link().equals(own.link()));
          Optional<Evidence.Objection> objection =
              own.failure()
                  .or(
                      () ->
                          references.stream()
                              .flatMap(other -> own.compareWith(other).stream())
                              .findFirst())
                  .or(
                      () ->
                          pods.objection(request, node)
                              .map(cause -> new Evidence.Objection(Proof.ONE_WAY, cause)));
          objection.ifPresent(found -> objections.put(node, found.cause()));
          // While a speaker restarts there is no evidence, and nothing changes.
          Proof unopposed =
              own.complete() && comparable
                  ? Proof.VERIFIED
                  : last.map(Backend::proof).orElse(Proof.PENDING);
          Backend next =
              backends.get(node).with(objection.map(Evidence.Objection::proof).orElse(unopposed));
          if (!next.pathVerified() || last.filter(Backend::pathVerified).isPresent()) {
            backends.put(node, next);
          } else if (admitting && nodes.hasInstalled(node, address)) {
            backends.put(node, next);
            admitted.add(node);
          }
        });
    // A node searches only on verified nodes, so the first table that verifies it must verify the
    // announcers too.
    if (previous.filter(SpreadAddress::active).isEmpty()
        && !announcers.stream().allMatch(this::isVerified)) {
      admitted.forEach(node -> backends.put(node, backends.get(node).with(Proof.PENDING)));
    }
  }

  /** Lists the backends as pending, and returns the evidence of those that are up. */
  private Map<String, Evidence> collect(
      SpreadRequest request, Map<String, Segments.Port> segment, SpreadNodes nodes) {
    IpFamily family = request.address().family();
    Ports ports = request.ports();
    Map<String, Evidence> evidence = new HashMap<>();
    segment.forEach(
        (node, port) -> {
          nodes
              .problem(node)
              .ifPresent(problem -> objections.put(node, Fallback.unsupported(node, problem)));
          Optional<IpAddress> nextHop = port.nextHop(family);
          if (nextHop.isPresent() && nodes.hasDataPath(node)) {
            String link = port.link().name();
            // A node that seems down keeps its rules, since it may still announce the address.
            backends.put(
                node, new Backend(node, link, nextHop.get(), Proof.PENDING, Backend.Share.NONE));
            if (nodes.isUp(node, family)) {
              evidence.put(
                  node, Evidence.of(node, link, family, ports, nodes.status(node).orElseThrow()));
            }
          }
        });
    return evidence;
  }

  /** The backends by name, all without a share. */
  SortedMap<String, Backend> backends() {
    return backends;
  }

  boolean isVerified(String node) {
    return backends.containsKey(node) && backends.get(node).pathVerified();
  }

  boolean hasFailed(String node) {
    return backends.containsKey(node) && backends.get(node).proof() == Proof.FAILED;
  }

  /** The known reason why a node gets no share. */
  Optional<Fallback> objection(String node) {
    return Optional.ofNullable(objections.get(node));
  }
}
