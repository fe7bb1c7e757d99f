package io.herald.dynamicpools;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.PreRestart;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.typed.Cluster;
import io.herald.actors.replication.LiveMembers;
import io.herald.actors.replication.Members;
import io.herald.actors.replication.ReplicaWriter;
import io.herald.dynamicpools.dhcp.DhcpClient;
import io.herald.dynamicpools.dhcp.DhcpPool;
import io.herald.dynamicpools.dhcp.DhcpReply;
import io.herald.dynamicpools.dhcp.DhcpRequest;
import io.herald.dynamicpools.prefix.ObservedPrefix;
import io.herald.dynamicpools.prefix.RouterAdvertisement;
import io.herald.dynamicpools.tracking.PoolDemand;
import io.herald.dynamicpools.tracking.PoolReport;
import io.herald.model.config.DhcpLease;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.MemberId;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor on each speaker that does the network I/O for pools with {@code spec.dhcp} or {@code
 * spec.ipv6Prefix}. It obtains and renews DHCP leases, observes IPv6 router advertisements, and
 * publishes the results in a {@link PoolReport}. It keeps working without the API server and the
 * allocator. If there is no such pool, it runs no timer and captures no packets.
 */
public final class PoolAgent {
  private static final Logger log = LoggerFactory.getLogger(PoolAgent.class);
  private static final Duration BUSY_INTERVAL = Duration.ofMillis(100);
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

  public sealed interface Command {}

  /**
   * The message that a host outside the cluster uses an address that this node announces. If the
   * address is leased, the agent asks the DHCP server about it at once.
   */
  public record Conflict(IpAddress address) implements Command {}

  private record Demanded(PoolDemand demand) implements Command {}

  private record Reported(Map<String, PoolReport> reports) implements Command {}

  private record Probed(IpAddress address, Optional<MacAddress> holder) implements Command {}

  private record Tick() implements Command {}

  /**
   * The dependencies of the {@link PoolAgent}.
   *
   * @param wire the node's packet I/O
   * @param planned tests whether the allocator's plan contains an address
   * @param leases receives all DHCP leases, for the metrics; it must not block
   */
  public record Setup(
      String node,
      PoolWire wire,
      Predicate<IpAddress> planned,
      Consumer<List<DhcpClient.LeaseInPool>> leases) {}

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final Setup setup;
  private final MemberId memberId;
  private final DhcpClient client;
  private final PrefixListener prefixes;
  private final ActorRef<ReplicaWriter.Command<PoolReport>> writer;
  private final long origin = System.nanoTime();
  private PoolDemand demand = PoolDemand.NONE;
  private Map<String, PoolReport> reports = Map.of();
  private List<DhcpLease> ownResults = List.of();

  private PoolAgent(ActorContext<Command> context, TimerScheduler<Command> timers, Setup setup) {
    this.context = context;
    this.timers = timers;
    this.setup = setup;
    memberId = Members.memberId(Cluster.get(context.getSystem()).selfMember().uniqueAddress());
    client = new DhcpClient(setup.node(), new ClientNetwork(), new SecureRandom()::nextInt);
    prefixes = new PrefixListener(setup.wire(), IpAddress.tryParse(memberId.host()));
    writer = context.spawn(ReplicaWriter.create(PoolReplicas.REPORTS, setup.node()), "writer");
    context.watch(writer);
  }

  /**
   * Creates the actor. Run it on a thread of its own, because opening and closing a packet capture
   * blocks. A failure restarts only this actor, so the node continues to announce its addresses.
   */
  public static Behavior<Command> create(Setup setup) {
    Behavior<Command> agent =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(timers -> new PoolAgent(context, timers, setup).start()));
    return Behaviors.supervise(agent)
        .onFailure(SupervisorStrategy.restartWithBackoff(IDLE_INTERVAL, Duration.ofSeconds(15), 0));
  }

  private Behavior<Command> start() {
    ActorRef<Command> self = context.getSelf();
    context.watch(
        context.spawn(PoolReplicas.followDemand(next -> self.tell(new Demanded(next))), "demand"));
    context.watch(
        context.spawn(PoolReplicas.REPORTS.follow(all -> self.tell(new Reported(all))), "reports"));
    return Behaviors.receive(Command.class)
        .onMessage(Demanded.class, next -> update(next.demand(), reports))
        .onMessage(Reported.class, next -> update(demand, next.reports()))
        .onMessage(Probed.class, this::onProbed)
        .onMessage(Conflict.class, this::onConflict)
        .onMessage(Tick.class, tick -> onTick())
        .onSignal(PreRestart.class, signal -> closeCaptures())
        .onSignal(PostStop.class, signal -> closeCaptures())
        .build();
  }

  private Behavior<Command> update(PoolDemand nextDemand, Map<String, PoolReport> nextReports) {
    demand = nextDemand;
    reports = nextReports;
    client.update(
        demand.dhcp(),
        reports.values().stream().flatMap(report -> report.leases().stream()).toList(),
        millis());
    return onTick();
  }

  private Behavior<Command> onProbed(Probed probed) {
    client.onProbe(probed.address(), probed.holder(), millis());
    return Behaviors.same();
  }

  private Behavior<Command> onConflict(Conflict conflict) {
    client.onConflict(conflict.address(), millis());
    return onTick();
  }

  private Behavior<Command> onTick() {
    long now = millis();
    setup
        .wire()
        .receive(
            DhcpReply.FILTER,
            (link, frame) -> DhcpReply.parse(frame).ifPresent(reply -> client.onReply(reply, now)));
    client.onTick(now, Instant.now());
    report(prefixes.poll(demand.prefixLinks(), now));
    boolean busy = client.isBusy(now);
    if (!busy) {
      setup.wire().stopListening(DhcpReply.FILTER);
    }
    if (!client.isEmpty() || !demand.equals(PoolDemand.NONE)) {
      timers.startSingleTimer(new Tick(), busy ? BUSY_INTERVAL : IDLE_INTERVAL);
    }
    return Behaviors.same();
  }

  private void report(Map<String, List<ObservedPrefix>> observedPrefixes) {
    List<DhcpClient.LeaseInPool> all = client.leases();
    setup.leases().accept(all);
    List<DhcpLease> own =
        all.stream()
            .map(DhcpClient.LeaseInPool::lease)
            .filter(lease -> lease.attempt().node().equals(setup.node()))
            .toList();
    if (!own.equals(ownResults)) {
      own.stream()
          .filter(lease -> ownResults.stream().noneMatch(lease::isSameExceptForRenewals))
          .forEach(PoolAgent::logResult);
      ownResults = own;
    }
    List<Cidr> subnets =
        demand.dhcp().stream()
            .map(DhcpPool::subnet)
            .filter(subnet -> linkTo(subnet).isPresent())
            .toList();
    var report = new PoolReport(memberId, subnets, own, observedPrefixes);
    writer.tell(
        new ReplicaWriter.Write<>(
            Optional.of(report)
                .filter(poolReport -> !poolReport.equals(PoolReport.empty(memberId)))));
  }

  private static void logResult(DhcpLease lease) {
    boolean failed = lease.attempt().failures() > 0;
    (failed ? log.atWarn().addKeyValue("reason", lease.attempt().problem()) : log.atInfo())
        .addKeyValue("service", lease.service())
        .addKeyValue("mac", lease.mac())
        .addKeyValue("address", lease.address().map(IpAddress::toString).orElse(""))
        .log(failed ? "DHCP lease not granted" : "DHCP lease granted");
  }

  private Behavior<Command> closeCaptures() {
    setup.wire().stopListening(DhcpReply.FILTER);
    setup.wire().stopListening(RouterAdvertisement.FILTER);
    return Behaviors.same();
  }

  private Optional<Link> linkTo(Cidr subnet) {
    return setup.wire().links().stream()
        .filter(link -> link.carrier() && link.arp())
        .filter(
            link -> link.subnets().stream().anyMatch(own -> own.range().overlaps(subnet.range())))
        .findFirst();
  }

  private long millis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - origin);
  }

  private final class ClientNetwork implements DhcpClient.Network {
    @Override
    public NavigableSet<String> speakersOn(Cidr subnet) {
      Set<MemberId> live = LiveMembers.of(context.getSystem()).memberIds();
      NavigableSet<String> nodes = new TreeSet<>();
      reports.forEach(
          (node, report) -> {
            if (live.contains(report.memberId()) && report.subnets().contains(subnet)) {
              nodes.add(node);
            }
          });
      // Count this node among those that can send DHCP requests whenever it is connected to the
      // subnet, even if its own report has not been replicated. A speaker that cannot join the
      // cluster must still renew the leases.
      linkTo(subnet).ifPresent(link -> nodes.add(setup.node()));
      return nodes;
    }

    @Override
    public Optional<String> send(Cidr subnet, DhcpRequest request) {
      try {
        Link link =
            linkTo(subnet).orElseThrow(() -> new IOException("it has no interface in " + subnet));
        setup.wire().listen(link, DhcpReply.FILTER);
        setup.wire().send(link, request);
        return Optional.empty();
      } catch (IOException e) {
        return Optional.of(
            "node " + setup.node() + " cannot send DHCP requests: " + e.getMessage());
      }
    }

    @Override
    public void probe(Cidr subnet, IpAddress address) {
      linkTo(subnet)
          .ifPresent(
              link ->
                  context.pipeToSelf(
                      setup.wire().findHolder(link, address),
                      (holder, failure) ->
                          failure == null ? new Probed(address, holder) : new Tick()));
    }

    @Override
    public boolean isPlanned(IpAddress address) {
      return setup.planned().test(address);
    }

    @Override
    public boolean isLocal(IpAddress address) {
      return setup.wire().links().stream()
          .flatMap(link -> link.subnets().stream())
          .anyMatch(own -> own.address().equals(address));
    }
  }
}
