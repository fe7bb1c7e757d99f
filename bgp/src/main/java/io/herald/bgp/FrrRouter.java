package io.herald.bgp;

import io.herald.bgp.Frr.Refusal;
import io.herald.model.routing.NodeRouting;
import io.herald.runtime.threads.BackOff;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the node's FRR configured with the desired BGP peers and routes, through the sockets of
 * FRR's daemons.
 *
 * <p>One thread does all the work. It sends FRR a diff whenever the desired routing changes. It
 * also polls the sessions, and repairs the configuration after FRR has restarted or somebody else
 * has changed it. Lines that FRR refuses are reported, and retried with exponential backoff.
 *
 * <p>An FRR that is starting may still be loading its own files. The router therefore waits until
 * watchfrr reports that they are loaded, and gives an FRR without any BGP configuration a short
 * delay.
 */
public final class FrrRouter implements Router {

  private static final Logger log = LoggerFactory.getLogger(FrrRouter.class);

  /**
   * The time to wait before configuring an exclusive FRR that has just started, so that bgpd first
   * receives the node's addresses from zebra.
   */
  private static final Duration EXCLUSIVE_STARTUP = Duration.ofSeconds(1);

  /**
   * The time to wait before configuring a node's own FRR that has no BGP configuration. That FRR
   * may still be loading its files, and Herald cannot tell unless watchfrr runs.
   */
  private static final Duration SHARED_STARTUP = Duration.ofSeconds(5);

  /** The interval between attempts to connect to FRR while the node has no BGP peers. */
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(10);

  /**
   * The interval between checks whether somebody else has changed Herald's configuration in FRR.
   */
  private static final Duration DRIFT_INTERVAL = Duration.ofSeconds(5);

  /**
   * The delay between sending a change to FRR and reading the configuration back to verify it. A
   * burst of changes thus causes only one read.
   */
  private static final Duration VERIFY_DELAY = Duration.ofSeconds(1);

  private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);

  /** The stages of the router's life cycle, in order. */
  private enum Phase {
    /** No peers and routes have been set yet, so FRR keeps what the previous speaker configured. */
    WAITING_FOR_ROUTING,
    /** The router keeps FRR configured with the latest peers and routes. */
    RUNNING,
    /**
     * {@link FrrRouter#leave} is removing Herald's configuration, and further updates are ignored.
     */
    LEAVING
  }

  /** What the router knows about the configuration of the FRR to which it is connected. */
  private sealed interface SyncState {}

  /**
   * The state in which FRR needs a full reconciliation, because the connection is new, a neighbor
   * is missing, or somebody else has changed Herald's configuration.
   */
  private record OutOfSync() implements SyncState {}

  /**
   * A state in which peers and routes have been sent to FRR, and no external change to them has
   * been detected since.
   */
  private sealed interface Applied extends SyncState {
    NodeRouting routing();
  }

  /**
   * The state after peers and routes were sent to FRR without reading its configuration first. The
   * configuration is read back and verified {@link #VERIFY_DELAY} after {@code sentAt}.
   */
  private record Unverified(NodeRouting routing, long sentAt) implements Applied {}

  /** The state after a full reconciliation: FRR has the routing, except for what it refused. */
  private record Reconciled(NodeRouting routing) implements Applied {}

  private final FrrSettings settings;
  private final RouterListener listener;
  private final Zebra zebra;
  private final FrrReadiness readiness;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(work -> Threads.daemon("frr", work));

  private volatile NodeRouting latest = NodeRouting.NONE;
  private volatile Phase phase = Phase.WAITING_FOR_ROUTING;

  // Only the router's thread uses the fields below, except that close() reads frr after that
  // thread has ended.

  /** The open connection to FRR's daemons, or null if there is none. */
  private @Nullable Frr frr;

  private SyncState state = new OutOfSync();
  private Rendering rendering = Rendering.NONE;
  private int batchSize = Frr.BATCH_SIZE;
  private long lastConnectAttempt = System.nanoTime() - IDLE_INTERVAL.toNanos();
  private long polledAt;
  private long retryAt;
  private final BackOff retryDelays;
  private List<Refusal> refused = List.of();
  private long driftCheckAt;

  private String problem = "";
  private List<String> refusedExtras = List.of();
  private List<Session> sessions = List.of();

  private FrrRouter(FrrSettings settings, RouterListener listener) {
    this.settings = settings;
    this.listener = listener;
    this.zebra = new Zebra(settings.sockets(), settings.answerTimeout());
    this.readiness = new FrrReadiness(settings.sockets());
    this.retryDelays = BackOff.exact(settings.retryInterval(), MAX_BACKOFF);
  }

  /**
   * Starts the router's thread. FRR need not be running yet, and is not contacted before the first
   * call of {@link #apply}.
   */
  public static Router start(FrrSettings settings, RouterListener listener) {
    FrrRouter router = new FrrRouter(settings, listener);
    long tick = Math.max(1, settings.pollInterval().toMillis() / 4);
    router.thread.scheduleWithFixedDelay(router::work, 0, tick, TimeUnit.MILLISECONDS);
    return router;
  }

  @Override
  public void apply(NodeRouting routing) {
    synchronized (this) {
      if (phase == Phase.LEAVING) {
        return;
      }
      latest = routing;
      phase = Phase.RUNNING;
    }
    try {
      // Wake the router's thread. After a burst of calls, the first task applies the newest
      // routing, and the remaining tasks find nothing to do.
      thread.execute(this::work);
    } catch (RejectedExecutionException e) {
      log.debug("ignoring a routing update after shutdown", e);
    }
  }

  @Override
  public void leave() {
    apply(NodeRouting.NONE);
    synchronized (this) {
      phase = Phase.LEAVING;
    }
    try {
      thread.submit(this::work).get(settings.answerTimeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
      log.warn("cannot remove Herald's configuration from FRR", e);
    }
  }

  /**
   * Runs one iteration of the router's loop. After any failure, it reports the problem and closes
   * the connection to FRR. It never throws, because the executor would then stop scheduling it.
   */
  private void work() {
    try {
      if (phase != Phase.WAITING_FOR_ROUTING) {
        reconcileAndPoll(latest);
      } else if (settings.exclusive()) {
        readiness.observeUnknownPeers();
      }
    } catch (IOException e) {
      if (e instanceof SocketTimeoutException) {
        // Make the next connection send commands one at a time. The timeout may mean that FRR has
        // dropped commands that were sent before it had answered the previous one.
        batchSize = 1;
      }
      disconnect(
          "FRR does not answer in %s: %s; check that %s"
              .formatted(
                  settings.sockets(),
                  e.getMessage(),
                  settings.exclusive()
                      ? "the DaemonSet herald-frr has a running pod on this node"
                      : "bgpd runs and Herald may open its socket"));
    } catch (RuntimeException | Error e) {
      String cause = "unexpected error while configuring FRR: " + e;
      if (!cause.equals(problem)) {
        log.error("unexpected error while configuring FRR; trying again", e);
      }
      disconnect(cause);
    }
  }

  private void reconcileAndPoll(NodeRouting desired) throws IOException {
    long now = System.nanoTime();
    if (frr == null) {
      if (desired.peers().isEmpty() && now - lastConnectAttempt < IDLE_INTERVAL.toNanos()) {
        reportProblem("");
        reportSessions(List.of());
        return;
      }
      lastConnectAttempt = now;
      frr =
          Frr.connect(
              settings.sockets(), settings.answerTimeout(), batchSize, settings.exclusive());
      batchSize = Frr.BATCH_SIZE;
      log.atInfo().addKeyValue("folder", settings.sockets()).log("found FRR");
      state = new OutOfSync();
    }
    Duration startupTimeout = settings.exclusive() ? EXCLUSIVE_STARTUP : SHARED_STARTUP;
    boolean mayBeLoading = frr.isBlank() && now - lastConnectAttempt < startupTimeout.toNanos();
    if (mayBeLoading || (state instanceof OutOfSync && frr.isStarting())) {
      frr.read();
      return;
    }
    boolean changed = !isApplied(desired);
    if (changed && state instanceof Applied && refused.isEmpty()) {
      // Fast path: send the change without reading FRR's configuration first, because clients are
      // waiting for the route. A full reconciliation follows, and reports any refused lines.
      rendering = render(desired, frr);
      frr.apply(rendering.parts());
      state = new Unverified(desired, now);
    }
    boolean shouldVerify =
        state instanceof Unverified unverified
            && (phase == Phase.LEAVING || now - unverified.sentAt() >= VERIFY_DELAY.toNanos());
    boolean shouldRetry = !refused.isEmpty() && now - retryAt >= 0;
    if (!isApplied(desired) || shouldVerify || shouldRetry) {
      if (!shouldRetry || changed) {
        retryDelays.reset();
      }
      reconcile(frr, desired);
      retryAt = System.nanoTime() + retryDelays.next().toNanos();
    }
    if (now - polledAt >= settings.pollInterval().toNanos()) {
      polledAt = now;
      poll(frr);
    }
  }

  private boolean isApplied(NodeRouting desired) {
    return state instanceof Applied applied && desired.equals(applied.routing());
  }

  /**
   * Runs a full reconciliation: reads FRR's configuration, sends the diff to the desired routing,
   * and reports what could not be applied.
   */
  private void reconcile(Frr frr, NodeRouting desired) throws IOException {
    frr.read();
    rendering = render(desired, frr);
    prepareZebra();
    List<Refusal> refusals = frr.apply(rendering.parts());
    state = new Reconciled(desired);
    refused = refusals;
    driftCheckAt = System.nanoTime() + DRIFT_INTERVAL.toNanos();
    List<String> problems = new ArrayList<>(rendering.problems());
    List<String> extras = new ArrayList<>(rendering.refusedExtras());
    refusals.forEach(
        refusal -> (refusal.part().kind().isExtra() ? extras : problems).add(refusal.text()));
    reportProblem(String.join("; ", problems));
    reportExtras(extras);
  }

  private Rendering render(NodeRouting desired, Frr frr) {
    return Rendering.of(
        desired,
        frr.foreignInstances(),
        settings.routerId().get(),
        settings.exclusive(),
        frr.hasFaultyPrefixIndex());
  }

  private void prepareZebra() {
    if (settings.exclusive()) {
      zebra.prepare(rendering.peers());
    }
  }

  private void poll(Frr frr) throws IOException {
    prepareZebra();
    List<Session> current = Sessions.read(frr.neighbors(), rendering.peers());
    boolean missing =
        current.stream().anyMatch(session -> session.state().equals(Sessions.MISSING));
    if (missing && System.nanoTime() - retryAt >= 0) {
      log.info("FRR has lost some neighbors; reapplying the configuration");
      state = new OutOfSync();
    }
    reportSessions(current);
    if (settings.exclusive()) {
      readiness.observe(current);
    }
    if (System.nanoTime() - driftCheckAt >= 0) {
      checkDrift(frr);
    }
  }

  /**
   * Reads FRR's configuration, and requests a full reconciliation if it no longer matches what
   * Herald applied. A reload of FRR causes such drift, because it restores the configuration file.
   * Lines that FRR has refused do not count.
   */
  private void checkDrift(Frr frr) throws IOException {
    if (state instanceof Applied applied) {
      frr.read();
      if (frr.differences(render(applied.routing(), frr).parts()).stream()
          .anyMatch(change -> !Frr.isRefused(change, refused))) {
        log.info("Herald's configuration in FRR was changed externally; reapplying it");
        state = new OutOfSync();
      }
    }
    driftCheckAt = System.nanoTime() + DRIFT_INTERVAL.toNanos();
  }

  private void disconnect(String cause) {
    if (frr != null) {
      frr.close();
      frr = null;
    }
    // Report the failure only if the node has BGP peers, because it does not need FRR otherwise.
    reportProblem(latest.peers().isEmpty() ? "" : cause);
    reportSessions(Sessions.unknown(rendering.peers()));
  }

  private void reportProblem(String cause) {
    if (!cause.equals(problem)) {
      problem = cause;
      notifyListener(() -> listener.problem(cause));
    }
  }

  private void reportExtras(List<String> refusals) {
    if (!refusals.equals(refusedExtras)) {
      refusedExtras = List.copyOf(refusals);
      notifyListener(() -> listener.refusedExtras(refusedExtras));
    }
  }

  private void reportSessions(List<Session> current) {
    if (!current.equals(sessions)) {
      sessions = current;
      notifyListener(() -> listener.sessions(current));
    }
  }

  private static void notifyListener(Runnable callback) {
    try {
      callback.run();
    } catch (RuntimeException e) {
      log.error("the FRR listener failed", e);
    }
  }

  @Override
  public void close() {
    // Let the router's thread finish its work. An interrupt could leave a neighbor half configured.
    thread.shutdown();
    try {
      if (!thread.awaitTermination(settings.answerTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
        log.warn("timed out waiting for FRR during shutdown");
        thread.shutdownNow();
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return;
    }
    zebra.close();
    if (frr != null) {
      frr.close();
    }
  }
}
