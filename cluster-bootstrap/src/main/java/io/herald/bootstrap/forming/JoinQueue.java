package io.herald.bootstrap.forming;

import akka.actor.ActorSystem;
import akka.actor.CoordinatedShutdown;
import akka.discovery.Discovery;
import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery.Resolved;
import akka.http.javadsl.model.HttpRequest;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.connections.PeerHttpClient;
import io.herald.bootstrap.forming.QueueRule.State;
import io.herald.health.probe.TcpProbe;
import io.herald.model.net.Hosts;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays a speaker that starts or rejoins until it is its turn to join the Akka cluster, so that
 * many speakers do not join at once. A thread of its own polls the speaker's predecessor in the
 * queue over HTTP, until {@link QueueRule} ends the wait.
 */
public final class JoinQueue {

  private static final Logger log = LoggerFactory.getLogger(JoinQueue.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);

  /**
   * The interval for polling a predecessor that is still waiting in the join queue itself. Such a
   * speaker needs at least this long to join, so polling more often would only add load.
   */
  private static final Duration QUEUED_INTERVAL = Duration.ofSeconds(3);

  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_RESPONSE_BYTES = 96 << 10;

  private record Speaker(String host, int port) {}

  private final ActorSystem system;
  private final BootstrapSettings settings;
  private final QueuePlace place;
  private final Runnable join;
  private final boolean starved = isStarved();
  private final WaitLog waitLog = new WaitLog(log, System::nanoTime);

  private JoinQueue(
      ActorSystem system, BootstrapSettings settings, QueuePlace place, Runnable join) {
    this.join = join;
    this.system = system;
    this.settings = settings;
    this.place = place;
  }

  /**
   * Waits in the background for this speaker's turn, and then runs {@code join}. The wait ends
   * early if the actor system terminates.
   *
   * <p>Call this on the thread that started the actor system, because the time that the calling
   * thread has waited for a CPU shows whether the node is overloaded.
   */
  public static void enter(
      ActorSystem system, BootstrapSettings settings, QueuePlace place, Runnable join) {
    place.enter();
    Threads.start("herald-forming", new JoinQueue(system, settings, place, join)::run);
  }

  private static boolean isStarved() {
    try {
      return QueueRule.isStarved(Files.readString(Path.of("/proc/thread-self/schedstat")));
    } catch (IOException e) {
      log.debug("the kernel has no scheduler statistics", e);
      return false;
    }
  }

  private void run() {
    try {
      predecessor().ifPresent(this::await);
    } finally {
      place.leave();
      if (isRunning()) {
        join.run();
      }
    }
  }

  private Optional<Speaker> predecessor() {
    var network = settings.network();
    var self = new Speaker(Hosts.bare(network.host()), network.managementPort());
    while (isRunning()) {
      try {
        Resolved resolved =
            Discovery.get(system)
                .discovery()
                .lookup(Lookup.create(AkkaConfig.SYSTEM).withProtocol("tcp"), LOOKUP_TIMEOUT)
                .toCompletableFuture()
                .join();
        List<Speaker> listed =
            resolved.getAddresses().stream()
                .map(
                    target ->
                        new Speaker(
                            Hosts.bare(target.host()),
                            (Integer) target.getPort().orElse(self.port())))
                .sorted(Comparator.comparing(Speaker::host).thenComparing(Speaker::port))
                .toList();
        return QueueRule.predecessor(listed, self, starved);
      } catch (CompletionException e) {
        log.debug("discovery has failed, and is tried again", e);
        LockSupport.parkNanos(INTERVAL.toNanos());
      }
    }
    return Optional.empty();
  }

  private void await(Speaker predecessor) {
    var rule = new QueueRule(settings.cluster().missingNodeGrace(), now());
    var http =
        new PeerHttpClient(system, predecessor.port(), REQUEST_TIMEOUT, Set.of(QueuePlace.HEADER));
    State state = ask(http, predecessor, State.ABSENT);
    while (isRunning() && !rule.mayProceed(state, now())) {
      waitLog.waitsFor(predecessor.host() + " to join the cluster first");
      LockSupport.parkNanos((state == State.QUEUED ? QUEUED_INTERVAL : INTERVAL).toNanos());
      state = ask(http, predecessor, state);
    }
  }

  /**
   * Asks another speaker over HTTP how far it has got with joining the cluster. The answer is not
   * authenticated, because a false one could only delay this speaker.
   */
  private static State ask(PeerHttpClient http, Speaker other, State previous) {
    // The port is probed first unless the speaker has just answered, because a request to a node
    // that is powered off would take its whole timeout.
    if ((previous == State.ABSENT || previous == State.SILENT)
        && TcpProbe.listening(List.of(other), at -> new InetSocketAddress(at.host(), at.port()))
            .isEmpty()) {
      return State.ABSENT;
    }
    var response =
        http.fetch(List.of(other.host()), HttpRequest.GET("/herald/cluster"), MAX_RESPONSE_BYTES)
            .get(other.host());
    if (response == null || response.message().status().isFailure()) {
      return State.SILENT;
    }
    String state = response.header(QueuePlace.HEADER);
    return Stream.of(State.values())
        .filter(known -> known.name().equals(state))
        .findFirst()
        .orElse(State.SILENT);
  }

  private boolean isRunning() {
    return CoordinatedShutdown.get(system).getShutdownReason().isEmpty();
  }

  private static Duration now() {
    return Duration.ofNanos(System.nanoTime());
  }
}
