package io.herald.bootstrap.forming;

import akka.actor.ActorSystem;
import akka.actor.Address;
import akka.cluster.Cluster;
import akka.cluster.Member;
import akka.discovery.ServiceDiscovery.ResolvedTarget;
import akka.management.cluster.bootstrap.ClusterBootstrapSettings;
import akka.management.cluster.bootstrap.JoinDecider;
import akka.management.cluster.bootstrap.JoinDecision;
import akka.management.cluster.bootstrap.JoinOtherSeedNodes;
import akka.management.cluster.bootstrap.JoinSelf;
import akka.management.cluster.bootstrap.KeepProbing;
import akka.management.cluster.bootstrap.SeedNodesInformation;
import akka.management.cluster.bootstrap.SeedNodesObservation;
import io.herald.actors.replication.Members;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.Hosts;
import io.herald.runtime.threads.Threads;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/**
 * The join decider for Akka's Cluster Bootstrap. It passes the discovered speakers and their
 * answers to {@link FormingRule}, which decides whether this speaker waits, joins a cluster or
 * forms one. Only one actor calls it at a time.
 */
public final class FormingJoinDecider implements JoinDecider {
  private static final Logger log = LoggerFactory.getLogger(FormingJoinDecider.class);

  /**
   * The maximum number of cluster members that a join request is sent to. One answer is enough, and
   * each member that is asked costs TLS handshakes.
   */
  public static final int MAX_SEEDS = 3;

  /**
   * The minimum time between two checks of the other speakers' management ports. Each check opens a
   * connection to every listed speaker that has not answered.
   */
  private static final Duration PORT_CHECK_PAUSE = Duration.ofSeconds(2);

  private final FormingRule<Address> rule;
  private final Cluster cluster;
  private final ActorSystem system;
  private final BootstrapSettings settings;
  private final Compatibility compatibility;
  private final WaitLog waitLog = new WaitLog(log, System::nanoTime);

  /**
   * The Akka address that each discovered speaker gave in its answer to Cluster Bootstrap. A
   * speaker that has never answered has no entry.
   */
  private final Map<ResolvedTarget, Address> reportedAddresses = new HashMap<>();

  private long nextPortCheck = System.nanoTime();

  public FormingJoinDecider(ActorSystem system, ClusterBootstrapSettings bootstrap) {
    this.settings = FormingSetup.of(system).settings();
    this.rule =
        new FormingRule<>(settings.cluster().stableMargin(), settings.cluster().missingNodeGrace());
    this.cluster = Cluster.get(system);
    this.system = system;
    this.compatibility = new Compatibility(settings);
  }

  @Override
  public Future<JoinDecision> decide(SeedNodesInformation information) {
    for (SeedNodesObservation observation : information.getSeedNodesObservations()) {
      reportedAddresses.put(observation.contactPoint(), observation.sourceAddress());
    }
    // Decide whether to wait, join or form a cluster without first checking the ports of speakers
    // that have not answered. That check opens a connection to each of them, so it runs only if
    // this speaker would otherwise form a cluster.
    var view = view(information, Set.of());
    return switch (rule.decide(view, now())) {
      case WAIT -> keepProbing(view).asCompletedFuture();
      case JOIN ->
          join(view.clusterMembers().stream().limit(MAX_SEEDS).collect(Collectors.toSet()));
      case FORM ->
          System.nanoTime() - nextPortCheck < 0
              ? KeepProbing.getInstance().asCompletedFuture()
              : inBackground(() -> formUnlessOthersArePresent(information));
    };
  }

  private JoinDecision formUnlessOthersArePresent(SeedNodesInformation information) {
    var quiet = new HashSet<>(information.getContactPoints());
    information.getSeedNodesObservations().forEach(answer -> quiet.remove(answer.contactPoint()));
    var view = view(information, TcpProbe.listening(quiet, this::managementPort));
    if (rule.decide(view, now()) != FormingRule.Decision.FORM) {
      nextPortCheck = System.nanoTime() + PORT_CHECK_PAUSE.toNanos();
      return keepProbing(view);
    }
    var line = view.absent().isEmpty() && view.silent().isEmpty() ? log.atInfo() : log.atWarn();
    line.addKeyValue("listed", information.getContactPoints().size())
        .log(WaitReason.formingMessage(view, settings.network().managementPort()));
    return JoinSelf.getInstance();
  }

  private JoinDecision keepProbing(FormingRule.View<Address> view) {
    waitLog.waitsFor(WaitReason.ofForming(view, settings.network().managementPort()));
    return KeepProbing.getInstance();
  }

  /**
   * Returns the decision to join the cluster through {@code seeds}. Without encryption, it first
   * checks that those speakers are compatible, and keeps waiting if they are not. With encryption,
   * an incompatible cluster fails the TLS handshake anyway, so {@link JoinWatch} runs that check
   * only if joining is slow.
   */
  private Future<JoinDecision> join(Set<Address> seeds) {
    if (settings.encryption().isOn()) {
      return joinNow(seeds).asCompletedFuture();
    }
    var hosts = seeds.stream().map(Members::host).toList();
    return inBackground(
        () -> compatibility.warnIfIncompatible(hosts) ? KeepProbing.getInstance() : joinNow(seeds));
  }

  private JoinDecision joinNow(Set<Address> seeds) {
    log.atInfo()
        .addKeyValue("members", seeds.stream().map(Address::hostPort).toList())
        .log("joining the speakers' cluster");
    JoinWatch.start(system, settings, seeds);
    return new JoinOtherSeedNodes(seeds);
  }

  /**
   * Computes a decision on a separate thread, because the computation blocks. Decisions cannot
   * overlap, because Cluster Bootstrap waits for each one before it requests the next.
   */
  private static Future<JoinDecision> inBackground(Supplier<JoinDecision> decision) {
    return FutureConverters.asScala(
        CompletableFuture.supplyAsync(decision, task -> Threads.start("herald-forming", task)));
  }

  /**
   * Converts Cluster Bootstrap's observations to the input of {@link FormingRule}.
   *
   * @param open the speakers that have not answered lately, but whose management port accepts
   *     connections
   */
  private FormingRule.View<Address> view(
      SeedNodesInformation information, Set<ResolvedTarget> open) {
    var here = new HashSet<>(open);
    var members = new HashSet<Address>();
    for (SeedNodesObservation observation : information.getSeedNodesObservations()) {
      here.add(observation.contactPoint());
      members.addAll(observation.getSeedNodes());
    }
    members.remove(cluster.selfAddress());
    var present = new TreeSet<>(Member.addressOrdering());
    var silent = new TreeSet<>(Member.addressOrdering());
    var absent = new TreeSet<>(Member.addressOrdering());
    for (ResolvedTarget target : information.getContactPoints()) {
      Address speaker = speakerAt(target);
      (here.contains(target) ? present : absent).add(speaker);
      if (here.contains(target) && !reportedAddresses.containsKey(target)) {
        silent.add(speaker);
      }
    }
    var hosts = information.getContactPoints().stream().map(ResolvedTarget::host).toList();
    var stableFor = FormingSetup.of(system).knownSpeakers().stableFor(hosts);
    return new FormingRule.View<>(
        cluster.selfAddress(), present, silent, absent, members, stableFor);
  }

  /**
   * Returns the time on a monotonic clock. Cluster Bootstrap's own timestamps are not used, because
   * they come from the wall clock, which may jump.
   */
  private static Duration now() {
    return Duration.ofNanos(System.nanoTime());
  }

  private Address speakerAt(ResolvedTarget target) {
    Address known = reportedAddresses.get(target);
    return known != null
        ? known
        : new Address(
            "akka", AkkaConfig.SYSTEM, Hosts.inUrl(target.host()), settings.network().meshPort());
  }

  private InetSocketAddress managementPort(ResolvedTarget target) {
    int port = (Integer) target.getPort().orElse(settings.network().managementPort());
    return new InetSocketAddress(target.host(), port);
  }
}
