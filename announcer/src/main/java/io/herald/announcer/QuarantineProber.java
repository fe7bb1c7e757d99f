package io.herald.announcer;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import io.herald.actors.protocol.AllocatorCommand.AddressProbed;
import io.herald.actors.protocol.ProbeRequest;
import io.herald.actors.replication.ClusterState;
import io.herald.announcer.arpndp.HolderEvidence;
import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.ProbeResult;
import io.herald.announcer.wire.AddressWire;
import io.herald.health.neighbor.KernelNeighborTable;
import io.herald.health.neighbor.LanHostProbes;
import io.herald.health.neighbor.NeighborPath;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.LinkSelection;
import io.herald.model.report.SpeakerReport;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks for the allocator whether another host still uses an address that is quarantined (withheld
 * from Services) because of that host.
 *
 * <p>An interface that passes no frames would also get no reply. The address is therefore reported
 * as free only if the router or another node does reply on the same interface. If no router or node
 * is known there, it is enough that the interface has a carrier.
 */
public final class QuarantineProber {

  /** Three ARP or NDP probes in 2.6 s. Nothing is urgent, so a busy host gets time to reply. */
  private static final ProbePlan PLAN =
      new ProbePlan(3, Duration.ofMillis(800), Duration.ofSeconds(1));

  private static final Duration REFERENCE_TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_REFERENCES = 3;

  private final AddressWire wire;
  private final LanHostProbes lan;
  private final ClusterState cluster;
  private final Function<String, List<IpAddress>> routers;

  /** Creates a prober; {@code routers} returns the default gateways behind an interface. */
  QuarantineProber(
      AddressWire wire,
      LanHostProbes lan,
      ClusterState cluster,
      Function<String, List<IpAddress>> routers) {
    this.wire = wire;
    this.lan = lan;
    this.cluster = cluster;
    this.routers = routers;
  }

  /**
   * Creates the actor, of which each speaker runs one. The allocator finds it through Akka's
   * receptionist.
   */
  public static Behavior<ProbeRequest> create(
      AddressWire wire, LanHostProbes lan, ClusterState cluster) {
    var prober = new QuarantineProber(wire, lan, cluster, KernelNeighborTable::defaultRouters);
    return Behaviors.setup(
        context -> {
          context
              .getSystem()
              .receptionist()
              .tell(Receptionist.register(ProbeRequest.PROBERS, context.getSelf()));
          return Behaviors.receiveMessage(
              request -> {
                prober.probe(request);
                return Behaviors.same();
              });
        });
  }

  void probe(ProbeRequest request) {
    List<NeighborPath> references = references(request);
    wire.probe(request.address(), LinkSelection.of(List.of(request.link())), PLAN)
        .thenAccept(result -> onResult(request, result, references));
  }

  private void onResult(ProbeRequest request, ProbeResult result, List<NeighborPath> references) {
    if (result instanceof ProbeResult.Held held) {
      // Report the host that has the address. Ignore Herald's own speakers, and a host that merely
      // probes for the address and so does not have it yet.
      if (!held.speaker() && held.evidence() != HolderEvidence.PROBE) {
        reply(request, Optional.of(held.mac()));
      }
    } else if (result instanceof ProbeResult.Free) {
      CompletionStage<LanHostProbes.Result> check =
          references.isEmpty()
              ? CompletableFuture.completedStage(LanHostProbes.Result.ANSWERED)
              : lan.check(references, REFERENCE_TIMEOUT);
      check.thenAccept(
          reference -> {
            if (reference == LanHostProbes.Result.ANSWERED) {
              reply(request, Optional.empty());
            }
          });
    }
  }

  /**
   * Returns up to three neighbors whose reply would show that the request's interface passes
   * frames: the router first, then other nodes on the same subnet, with dead nodes last.
   */
  private List<NeighborPath> references(ProbeRequest request) {
    List<Link> links =
        lan.links().stream().filter(link -> link.name().equals(request.link())).toList();
    Collection<SpeakerReport> speakers = cluster.speakers().values();
    Set<String> down = cluster.nodes().down();
    Stream<NodeIdentity> gateways =
        routers.apply(request.link()).stream()
            .filter(router -> !router.equals(request.address()))
            .map(router -> new NodeIdentity(router, List.of(), Set.of()));
    Stream<NeighborPath> toGateways =
        gateways.flatMap(
            router -> links.stream().flatMap(link -> router.pathTo(router.host(), link).stream()));
    Stream<NeighborPath> toNodes =
        speakers.stream()
            .filter(report -> !report.node().equals(request.node()))
            .sorted(Comparator.comparing(report -> down.contains(report.node())))
            .flatMap(report -> NodeIdentity.of(report, speakers).paths(links).stream())
            .filter(NeighborPath::sharesSubnet);
    return Stream.concat(toGateways.limit(1), toNodes).limit(MAX_REFERENCES).toList();
  }

  private static void reply(ProbeRequest request, Optional<MacAddress> holder) {
    request
        .replyTo()
        .tell(
            new AddressProbed(
                request.address(), request.node(), request.link(), request.round(), holder));
  }
}
