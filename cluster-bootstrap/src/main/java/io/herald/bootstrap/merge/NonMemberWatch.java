package io.herald.bootstrap.merge;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akka.cluster.Cluster;
import akka.cluster.typed.SelfUp;
import akka.cluster.typed.Subscribe;
import akka.discovery.Discovery;
import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery;
import akka.discovery.ServiceDiscovery.Resolved;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.forming.AkkaConfig;
import io.herald.health.probe.TcpProbe;
import io.herald.model.problem.Problem;
import io.herald.runtime.threads.Threads;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that looks for speakers outside this speaker's cluster. It finds clusters that formed
 * separately, as when all nodes boot during a network partition. Heartbeats cannot find those,
 * because they go only to known speakers.
 *
 * <p>Only the oldest reachable member looks. It runs discovery periodically, and also soon after it
 * has formed the cluster. It records the non-members in the {@link ClusterView}, so that {@link
 * ClusterMerge} contacts them. If one stays outside for long, a Kubernetes event names the port
 * that is probably blocked.
 */
public final class NonMemberWatch {
  private static final Logger log = LoggerFactory.getLogger(NonMemberWatch.class);
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(3);

  /** The messages of this actor, all of which it sends to itself. */
  public sealed interface Command {}

  private enum Tick implements Command {
    CHECK,
    UP
  }

  private record Found(@Nullable Resolved speakers, @Nullable Throwable failure)
      implements Command {}

  private record Probed(Map<String, BlockedPorts.OpenPorts> nonMembers) implements Command {}

  private final ActorContext<Command> context;
  private final BootstrapSettings settings;
  private final Consumer<String> warn;
  private final Consumer<List<Problem>> problems;
  private final BlockedPorts blocked;
  private final ClusterView clusterView;
  private final Cluster cluster;
  private final ServiceDiscovery discovery;
  private final Lookup lookup = Lookup.create(AkkaConfig.SYSTEM).withProtocol("tcp");
  private boolean failing;

  private NonMemberWatch(
      ActorContext<Command> context,
      BootstrapSettings settings,
      ClusterView clusterView,
      Consumer<String> warn,
      Consumer<List<Problem>> problems) {
    this.context = context;
    this.settings = settings;
    this.warn = warn;
    this.problems = problems;
    var network = settings.network();
    this.blocked = new BlockedPorts(network.managementPort(), network.meshPort());
    this.clusterView = clusterView;
    this.cluster = Cluster.get(context.getSystem());
    this.discovery = Discovery.get(context.getSystem()).discovery();
  }

  /**
   * Creates the actor.
   *
   * @param warn receives the text of a Kubernetes event about speakers that stay outside the
   *     cluster; it must not block
   * @param problems receives the current list of such speakers' problems after each check
   */
  public static Behavior<Command> create(
      BootstrapSettings settings,
      ClusterView clusterView,
      Consumer<String> warn,
      Consumer<List<Problem>> problems) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> start(context, timers, settings, clusterView, warn, problems)));
  }

  private static Behavior<Command> start(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      BootstrapSettings settings,
      ClusterView clusterView,
      Consumer<String> warn,
      Consumer<List<Problem>> problems) {
    timers.startTimerWithFixedDelay(Tick.CHECK, settings.cluster().nonMemberCheckInterval());
    var watch = new NonMemberWatch(context, settings, clusterView, warn, problems);
    akka.cluster.typed.Cluster.get(context.getSystem())
        .subscriptions()
        .tell(Subscribe.create(context.messageAdapter(SelfUp.class, up -> Tick.UP), SelfUp.class));
    return Behaviors.receive(Command.class)
        .onMessageEquals(Tick.CHECK, watch::onCheck)
        .onMessageEquals(
            Tick.UP,
            () -> {
              timers.startSingleTimer(Tick.UP, Tick.CHECK, settings.cluster().mergeAfter());
              return Behaviors.same();
            })
        .onMessage(Found.class, watch::onFound)
        .onMessage(Probed.class, watch::onProbed)
        .build();
  }

  private Behavior<Command> onCheck() {
    if (membership().isOldestReachable()) {
      context.pipeToSelf(discovery.lookup(lookup, LOOKUP_TIMEOUT), Found::new);
    } else {
      problems.accept(List.of());
    }
    return Behaviors.same();
  }

  private Behavior<Command> onFound(Found found) {
    logFailure(found.failure());
    if (found.speakers() == null) {
      return Behaviors.same();
    }
    var members = membership().hosts();
    var listed = new HashSet<String>();
    var nonMembers = new HashSet<String>();
    for (var target : found.speakers().getAddresses()) {
      var host = target.getAddress().map(InetAddress::getHostAddress).orElse(target.host());
      listed.add(Membership.normalize(host));
      if (!members.contains(Membership.normalize(host)) && !members.contains(target.host())) {
        clusterView.addForeignHost(host);
        nonMembers.add(Membership.normalize(host));
      }
    }
    blocked.recordMembers(listed, members);
    if (nonMembers.isEmpty()) {
      return onProbed(new Probed(Map.of()));
    }
    var self = context.getSelf();
    Threads.start("herald-outsiders", () -> self.tell(probe(nonMembers)));
    return Behaviors.same();
  }

  /**
   * Checks on each host whether the management port and the mesh port accept TCP connections.
   * Blocks for about a second.
   */
  private Probed probe(Set<String> hosts) {
    var network = settings.network();
    var management =
        TcpProbe.listening(hosts, host -> new InetSocketAddress(host, network.managementPort()));
    var mesh = TcpProbe.listening(hosts, host -> new InetSocketAddress(host, network.meshPort()));
    var open = new HashMap<String, BlockedPorts.OpenPorts>();
    hosts.forEach(
        host ->
            open.put(
                host, new BlockedPorts.OpenPorts(management.contains(host), mesh.contains(host))));
    return new Probed(open);
  }

  private Behavior<Command> onProbed(Probed probed) {
    for (String message : blocked.update(probed.nonMembers(), System.nanoTime())) {
      log.warn(message);
      warn.accept(message);
    }
    problems.accept(blocked.problems());
    return Behaviors.same();
  }

  /**
   * Logs when discovery starts to fail and when it works again, but not each failure, because an
   * outage of the API server may be long. {@code failure} is {@code null} after a successful
   * lookup.
   */
  private void logFailure(@Nullable Throwable failure) {
    boolean fails = failure != null;
    if (fails != failing) {
      failing = fails;
      if (fails) {
        log.atWarn()
            .addKeyValue("reason", reason(failure))
            .log("discovery fails: cannot look for separately formed clusters");
      } else {
        log.info("discovery works again");
      }
    }
  }

  private static String reason(Throwable failure) {
    var cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return String.valueOf(cause == null ? failure : cause);
  }

  private Membership membership() {
    return Membership.of(cluster.selfUniqueAddress(), cluster.state());
  }
}
