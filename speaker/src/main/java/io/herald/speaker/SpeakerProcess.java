package io.herald.speaker;

import akka.Done;
import akka.actor.Address;
import akka.actor.BootstrapSetup;
import akka.actor.CoordinatedShutdown;
import akka.actor.setup.ActorSystemSetup;
import akka.actor.typed.ActorSystem;
import akka.cluster.Cluster;
import akka.management.cluster.bootstrap.ClusterBootstrap;
import akka.remote.artery.tcp.SSLEngineProviderSetup;
import io.herald.actors.replication.TrustSetup;
import io.herald.bootstrap.connections.HandshakeRate;
import io.herald.bootstrap.downing.DowningSetup;
import io.herald.bootstrap.forming.AkkaConfig;
import io.herald.bootstrap.forming.FormingSetup;
import io.herald.bootstrap.forming.JoinQueue;
import io.herald.bootstrap.forming.JoinWatch;
import io.herald.bootstrap.forming.KnownSpeakers;
import io.herald.bootstrap.forming.PodDiscovery;
import io.herald.bootstrap.forming.QueuePlace;
import io.herald.bootstrap.internals.AkkaInternals;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.bootstrap.keys.SpeakerTls;
import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.bootstrap.lifecycle.ShutdownReason;
import io.herald.bootstrap.lifecycle.SpeakerControl;
import io.herald.bootstrap.lifecycle.StartException;
import io.herald.bootstrap.merge.ClusterView;
import io.herald.bootstrap.merge.SummaryFormat;
import io.herald.model.state.StateSection;
import io.herald.speaker.http.Health;
import io.herald.speaker.http.ManagementPort;
import io.herald.speaker.http.MetricsPort;
import io.herald.speaker.http.RoutesSetup;
import io.herald.speaker.http.StateRegistry;
import io.herald.speaker.metrics.ClusterMetrics;
import io.herald.speaker.settings.Settings;
import io.herald.speaker.startup.PortCheck;
import io.herald.speaker.startup.TrialChecks;
import io.herald.speaker.startup.UpdateTrial;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.ArrayList;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs one speaker: its long-lived components, and one actor system at a time. An actor system can
 * join a cluster only once, so the process starts a new one whenever it has to join again.
 *
 * <p>{@link #run} opens the {@link LongLivedComponents}, starts an actor system and waits for it to
 * terminate. After {@link #stop}, it closes the components and returns. After {@link #rejoin}, a
 * new actor system joins the given cluster. After any other termination, such as removal from the
 * cluster, a join timeout or the failure of an actor, a new actor system looks for a cluster with
 * Akka's Cluster Bootstrap. Addresses stay announced meanwhile. However, a failure before this
 * process has ever joined a cluster ends the process, because a retry would fail too.
 *
 * <p>Thread-safe: {@code run} blocks one thread, and any thread may call the other methods.
 */
public final class SpeakerProcess implements SpeakerControl {
  private static final Logger log = LoggerFactory.getLogger(SpeakerProcess.class);

  /**
   * The delay before the next actor system starts after an unplanned termination or a failed start,
   * so that a persistent failure does not cause a busy loop.
   */
  private static final long RETRY_DELAY_MILLIS = 1000;

  /**
   * How long the process waits for an actor system to terminate before it starts the next one. If
   * the time runs out, the process exits with an error. The limit is generous because an overloaded
   * node needs far longer than Akka's own timeout, and addresses stay announced meanwhile. It is
   * below the two minutes after which the liveness probe would kill the process.
   */
  private static final long TERMINATION_TIMEOUT_SECONDS = 90;

  /**
   * How long a process that is exiting waits for its actor system to terminate after the
   * coordinated shutdown. The wait can be short, because the exit stops any remaining threads
   * anyway.
   */
  private static final long EXIT_TIMEOUT_SECONDS = 1;

  private static final Optional<CoordinatedShutdown.Reason> JOIN_TIMED_OUT =
      Optional.of(CoordinatedShutdown.ClusterJoinUnsuccessfulReason$.MODULE$);

  private final SpeakerContext context;
  private final ClusterMetrics metrics;
  private final Object lock = new Object();
  private boolean stopping;
  private Set<Address> seeds = Set.of();
  private @Nullable ActorSystem<SpeakerGuardian.Command> system;

  /**
   * Completes when the current actor system has used up its time to terminate, which ends the wait
   * for a stuck one. Each actor system gets a new future.
   */
  private volatile CompletableFuture<Done> terminationDeadline = new CompletableFuture<>();

  private volatile @Nullable Throwable failure;
  private volatile boolean wasUp;

  public SpeakerProcess(Settings settings) {
    this.context =
        new SpeakerContext(
            settings,
            new PrometheusRegistry(),
            new StateRegistry(),
            new ClusterView(),
            new QueuePlace(System::nanoTime),
            new KnownSpeakers(),
            new SpeakerKeys(settings.bootstrap()),
            this);
    this.metrics = new ClusterMetrics(context.metrics(), context.cluster());
    context
        .state()
        .section(StateSection.CLUSTER, () -> SummaryFormat.write(context.cluster().own()));
  }

  public SpeakerContext context() {
    return context;
  }

  Optional<ActorSystem<SpeakerGuardian.Command>> system() {
    synchronized (lock) {
      return Optional.ofNullable(system);
    }
  }

  /**
   * Runs the speaker on the calling thread, and returns when it has shut down after {@link #stop}.
   *
   * @throws StartException if the speaker cannot start, with the fix in its message
   */
  public void run() {
    PortCheck.check(context.settings());
    if (!context.keys().open(this::isStopping)) {
      log.info("speaker ended");
      return;
    }
    PodDiscovery.listEarly(context.settings().bootstrap(), context.knownSpeakers());
    try (var components = LongLivedComponents.open(context)) {
      StatusRegistration.register(context, components);
      var checks =
          new TrialChecks(
              context.settings(),
              context.state(),
              context.keys(),
              components.bgp(),
              components.nodeRules(),
              this::system);
      UpdateTrial.start(
          context.settings(), context.state(), context.cluster(), checks, components.trial);
      boolean first = true;
      while (startNext(components, first)) {
        first = false;
        awaitTermination();
      }
    }
    log.info("speaker ended");
  }

  private boolean isStopping() {
    synchronized (lock) {
      return stopping;
    }
  }

  @Override
  public void rejoin(Set<Address> seeds, String reason) {
    if (startRejoin(seeds, reason)) {
      metrics.rejoined();
    }
  }

  /**
   * Shuts down the current actor system so that the next one joins the cluster of {@code seeds}.
   * Does nothing and returns false if the process is stopping or already rejoining, if no actor
   * system runs, or if there are no seeds.
   */
  private boolean startRejoin(Set<Address> seeds, String reason) {
    synchronized (lock) {
      if (stopping || !this.seeds.isEmpty() || system == null || seeds.isEmpty()) {
        return false;
      }
      this.seeds = Set.copyOf(seeds);
      log.atWarn().addKeyValue("seeds", seeds).addKeyValue("reason", reason).log("rejoining");
      shutDown(system, ShutdownReason.REJOIN);
      return true;
    }
  }

  /**
   * Starts a graceful shutdown, and logs the reason. The speaker hands its addresses over or waits
   * for a stand-in, and leaves the cluster. Then {@link #run} returns.
   */
  public void stop(String reason) {
    synchronized (lock) {
      if (stopping) {
        return;
      }
      stopping = true;
      log.atInfo().addKeyValue("reason", reason).log("stopping");
      if (system != null) {
        shutDown(system, ShutdownReason.STOP);
      }
      lock.notifyAll();
    }
  }

  private void shutDown(ActorSystem<?> system, ShutdownReason reason) {
    var deadline = terminationDeadline;
    long seconds =
        reason == ShutdownReason.STOP ? EXIT_TIMEOUT_SECONDS : TERMINATION_TIMEOUT_SECONDS;
    CoordinatedShutdown.get(system)
        .runAll(reason)
        .whenComplete((done, fault) -> startTimeout(deadline, seconds));
  }

  private static Done startTimeout(CompletableFuture<Done> deadline, long seconds) {
    deadline.completeOnTimeout(Done.getInstance(), seconds, TimeUnit.SECONDS);
    return Done.getInstance();
  }

  /**
   * Starts the next actor system and returns true, or returns false if the process is stopping. A
   * failed start is retried every second, unless it is the {@code first} of this process.
   */
  private boolean startNext(LongLivedComponents components, boolean first) {
    while (true) {
      try {
        synchronized (lock) {
          if (stopping) {
            return false;
          }
          system = start(components);
          join(system, takeSeeds());
          return true;
        }
      } catch (RuntimeException e) {
        endFailedStart();
        if (first) {
          // Report the guardian's failure if there is one. It terminates the actor system, so the
          // exception caught here may be only a consequence.
          throw startFailure(failure == null ? e : failure);
        }
        log.error("cannot start the next actor system, trying again", e);
        pause();
      }
    }
  }

  private static StartException startFailure(Throwable cause) {
    return cause instanceof StartException known
        ? known
        : new StartException(ExitCode.SOFTWARE, "cannot start: " + cause.getMessage(), cause);
  }

  private ActorSystem<SpeakerGuardian.Command> start(LongLivedComponents components) {
    AkkaInternals.requireCheckedVersion();
    var settings = context.settings();
    var setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(settings.akkaConfig()),
            new FormingSetup(settings.bootstrap(), context.knownSpeakers()),
            new DowningSetup(context.cluster()),
            new TrustSetup(components.heartbeat().service().trust()),
            new HandshakeRate(context.knownSpeakers()::contains, System::nanoTime),
            new RoutesSetup(
                settings.network(),
                context.state(),
                context.metrics(),
                context.cluster(),
                context.queue(),
                context.keys()),
            SSLEngineProviderSetup.create(started -> new SpeakerTls(started, context.keys())),
            Health.readiness(context.state()),
            Health.liveness(context.state(), SpeakerGuardian.Ping::new));
    log.atInfo()
        .addKeyValue("node", settings.node().name())
        .addKeyValue("host", settings.network().host())
        .addKeyValue("meshPort", settings.network().meshPort())
        .addKeyValue("managementPort", settings.network().managementPort())
        .log("starting");
    metrics.started();
    failure = null;
    terminationDeadline = new CompletableFuture<>();
    return ActorSystem.create(
        SpeakerGuardian.create(context, components, cause -> failure = cause),
        AkkaConfig.SYSTEM,
        setup);
  }

  private void join(ActorSystem<?> system, Set<Address> seeds) {
    Cluster.get(system).registerOnMemberUp(() -> wasUp = true);
    Cluster.get(system).registerOnMemberUp(context.queue()::recordJoined);
    // Limit the time for termination also when Akka itself starts the shutdown, as it does when
    // this member is removed from the cluster.
    var deadline = terminationDeadline;
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeActorSystemTerminate(),
            "start the termination timeout",
            () ->
                CompletableFuture.completedFuture(
                    startTimeout(deadline, TERMINATION_TIMEOUT_SECONDS)));
    MetricsPort.open(system, context.settings(), context.metrics());
    ManagementPort.open(system, context.settings().network(), context.keys());
    JoinQueue.enter(
        system.classicSystem(),
        context.settings().bootstrap(),
        context.queue(),
        () -> {
          if (seeds.isEmpty()) {
            ClusterBootstrap.get(system).start();
          } else {
            JoinWatch.start(system.classicSystem(), context.settings().bootstrap(), seeds);
            Cluster.get(system).joinSeedNodes(new ArrayList<>(seeds));
          }
        });
  }

  private Set<Address> takeSeeds() {
    var taken = seeds;
    seeds = Set.of();
    return taken;
  }

  private void awaitTermination() {
    var running = system;
    if (running == null) {
      return;
    }
    var shutdown = CoordinatedShutdown.get(running);
    var ended = running.getWhenTerminated().toCompletableFuture().handle(SpeakerProcess::onEnd);
    CompletableFuture.anyOf(ended, terminationDeadline).join();
    if (!ended.isDone()) {
      onTerminationTimeout(running);
    }
    boolean asked;
    synchronized (lock) {
      system = null;
      asked = stopping || !seeds.isEmpty();
    }
    if (!asked) {
      logTermination(failure, !shutdown.getShutdownReason().equals(JOIN_TIMED_OUT));
      pause();
    }
  }

  private static boolean onEnd(@Nullable Object end, @Nullable Throwable fault) {
    if (fault != null) {
      log.error("the actor system failed", fault);
    }
    return true;
  }

  /**
   * Logs the remaining actors of an actor system that has not terminated in time. Throws unless the
   * process is stopping anyway, because no new actor system can start while the old one is running.
   */
  private void onTerminationTimeout(ActorSystem<?> running) {
    log.atLevel(isStopping() ? Level.WARN : Level.ERROR)
        .addKeyValue("left", AkkaInternals.actorTree(running))
        .log("the actor system does not terminate");
    if (!isStopping()) {
      throw startFailure(new IllegalStateException("the last actor system does not terminate"));
    }
  }

  private void logTermination(@Nullable Throwable cause, boolean joined) {
    if (cause == null) {
      log.warn(
          joined
              ? "removed from the cluster, rejoining"
              : "joining has timed out, looking for the cluster again");
    } else if (wasUp) {
      log.error("an actor of this speaker failed, rejoining", cause);
    } else {
      throw startFailure(cause);
    }
  }

  private void endFailedStart() {
    ActorSystem<?> failed;
    synchronized (lock) {
      failed = system;
      system = null;
    }
    if (failed != null) {
      failed.terminate();
      startTimeout(terminationDeadline, TERMINATION_TIMEOUT_SECONDS);
      CompletableFuture.anyOf(failed.getWhenTerminated().toCompletableFuture(), terminationDeadline)
          .join();
    }
  }

  private void pause() {
    synchronized (lock) {
      try {
        if (!stopping) {
          lock.wait(RETRY_DELAY_MILLIS);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        stopping = true;
      }
    }
  }
}
