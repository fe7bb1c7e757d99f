package io.herald.bgp;

import io.herald.actors.routing.NodeRouting;
import io.herald.actors.watchdog.Threads;
import io.herald.bgp.Frr.Refusal;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles the node's FRR with the desired routing, through the sockets of its daemons.
 *
 * <p>One thread does all the work. It runs when the desired routing changes, and periodically to
 * detect a restart of FRR. In both cases it sends the diff from FRR's running configuration.
 */
public final class FrrRouter implements Router {

  private static final Logger log = LoggerFactory.getLogger(FrrRouter.class);

  /** The time that a new sidecar FRR gets to learn the node's addresses from zebra. */
  private static final Duration SETTLING = Duration.ofSeconds(1);

  /** The time that a shared FRR gets to load its files, in case it has no watchfrr to ask. */
  private static final Duration READING = Duration.ofSeconds(5);

  /** The interval between connection attempts while the node has no peers. */
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** The interval between checks for external changes to the configuration. */
  private static final Duration REVIEW = Duration.ofSeconds(5);

  /** The delay between a change and reading it back, as more changes may follow. */
  private static final Duration QUIET = Duration.ofSeconds(1);

  private static final Duration LONGEST_RETRY = Duration.ofMinutes(5);

  private final FrrSettings settings;
  private final RouterListener listener;
  private final Zebra zebra;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(work -> Threads.daemon("frr", work));

  private volatile @Nullable NodeRouting wanted;
  private boolean left;

  // The fields below are accessed only by the thread.
  private @Nullable Frr frr;
  private @Nullable NodeRouting applied;

  /** Whether the applied routing has been read back from FRR. */
  private boolean seen;

  private long appliedAt;
  private Rendering rendering = Rendering.NONE;
  private int together = Frr.TOGETHER;
  private long connectedAt;
  private long lostAt = System.nanoTime() - IDLE.toNanos();
  private long polledAt;
  private long retryAt;
  private Duration retry;
  private Set<String> refused = Set.of();
  private long reviewAt;
  private Duration review = REVIEW;
  private String problem = "";
  private List<String> refusedExtras = List.of();
  private List<Session> sessions = List.of();

  private FrrRouter(FrrSettings settings, RouterListener listener) {
    this.settings = settings;
    this.listener = listener;
    this.zebra = new Zebra(settings.sockets(), settings.answerTimeout());
    this.retry = settings.retryInterval();
  }

  /** Starts the router. FRR need not be running yet, and is left alone until the first apply. */
  public static Router start(FrrSettings settings, RouterListener listener) {
    FrrRouter router = new FrrRouter(settings, listener);
    long tick = Math.max(1, settings.pollInterval().toMillis() / 4);
    router.thread.scheduleWithFixedDelay(router::work, 0, tick, TimeUnit.MILLISECONDS);
    return router;
  }

  @Override
  public void apply(NodeRouting routing) {
    synchronized (this) {
      if (left) {
        return;
      }
      wanted = routing;
    }
    try {
      // In a burst, the first run applies the newest routing and the others have nothing to do.
      thread.execute(this::work);
    } catch (RejectedExecutionException e) {
      log.debug("ignoring a routing update after shutdown", e);
    }
  }

  @Override
  public void leave() {
    apply(NodeRouting.NONE);
    synchronized (this) {
      left = true;
    }
    try {
      thread.submit(this::work).get(settings.answerTimeout().toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException | RejectedExecutionException e) {
      log.warn("cannot remove Herald's configuration from FRR", e);
    }
  }

  /** Never throws, because the executor would not run it again. */
  private void work() {
    try {
      NodeRouting order = wanted;
      if (order != null) {
        drive(order);
      }
    } catch (IOException e) {
      if (e instanceof SocketTimeoutException) {
        // FRR does not guarantee answers to pipelined commands, so the next connection sends them
        // one at a time.
        together = 1;
      }
      lose(
          "FRR does not answer in %s: %s; check that bgpd is running and that Herald may open its socket"
              .formatted(settings.sockets(), e.getMessage()));
    } catch (RuntimeException | Error e) {
      String cause = "cannot drive FRR: " + e;
      if (!cause.equals(problem)) {
        log.error("cannot drive FRR; trying again", e);
      }
      lose(cause);
    }
  }

  private void drive(NodeRouting order) throws IOException {
    long now = System.nanoTime();
    if (frr == null) {
      if (order.peers().isEmpty() && now - lostAt < IDLE.toNanos()) {
        report("");
        report(List.of());
        return;
      }
      lostAt = now;
      frr = Frr.connect(settings.sockets(), settings.answerTimeout(), together);
      together = Frr.TOGETHER;
      log.atInfo().addKeyValue("folder", settings.sockets()).log("found FRR");
      connectedAt = now;
      applied = null;
    }
    Duration startupTimeout = settings.exclusive() ? SETTLING : READING;
    boolean mayRead = frr.isBlank() && now - connectedAt < startupTimeout.toNanos();
    if (mayRead || (applied == null && frr.isStarting())) {
      frr.read();
      return;
    }
    boolean changed = !order.equals(applied);
    if (changed && applied != null && refused.isEmpty()) {
      // Fast path: clients are waiting for this change, so do not read the configuration first.
      rendering = render(order, frr);
      frr.apply(rendering.parts());
      applied = order;
      appliedAt = now;
      seen = false;
    }
    boolean toSee = !seen && (left || now - appliedAt >= QUIET.toNanos());
    boolean toRetry = !refused.isEmpty() && now - retryAt >= 0;
    if (!order.equals(applied) || toSee || toRetry) {
      retry = toRetry && !changed ? longer(retry) : settings.retryInterval();
      tell(frr, order);
      retryAt = System.nanoTime() + retry.toNanos();
    }
    if (now - polledAt >= settings.pollInterval().toNanos()) {
      polledAt = now;
      look(frr);
    }
  }

  private static Duration longer(Duration retry) {
    Duration twice = retry.multipliedBy(2);
    return twice.compareTo(LONGEST_RETRY) < 0 ? twice : LONGEST_RETRY;
  }

  /** Reads FRR's configuration and sends the diff. */
  private void tell(Frr frr, NodeRouting order) throws IOException {
    frr.read();
    rendering = render(order, frr);
    prepareZebra();
    List<Refusal> refusals = frr.apply(rendering.parts());
    applied = order;
    seen = true;
    refused = refusals.stream().map(refusal -> refusal.part().key()).collect(Collectors.toSet());
    // Back off if FRR accepts a line but does not keep it.
    review = differs(frr, rendering) ? longer(review) : REVIEW;
    reviewAt = System.nanoTime() + review.toNanos();
    List<String> problems = new ArrayList<>(rendering.problems());
    List<String> extras = new ArrayList<>(rendering.refusedExtras());
    refusals.forEach(
        refusal -> (refusal.part().kind().isExtra() ? extras : problems).add(refusal.text()));
    report(String.join("; ", problems));
    reportExtras(extras);
  }

  private Rendering render(NodeRouting order, Frr frr) {
    return Rendering.of(order, frr.others(), settings.routerId().get(), settings.exclusive());
  }

  private void prepareZebra() {
    if (settings.exclusive()) {
      zebra.prepare(rendering.peers());
    }
  }

  private void look(Frr frr) throws IOException {
    prepareZebra();
    List<Session> seen = Sessions.read(frr.neighbours(), rendering.peers());
    boolean missing = seen.stream().anyMatch(session -> session.state().equals(Sessions.MISSING));
    if (missing && System.nanoTime() - retryAt >= 0) {
      log.info("FRR has lost some neighbours; reapplying the configuration");
      applied = null;
    }
    report(seen);
    if (System.nanoTime() - reviewAt >= 0) {
      review(frr);
    }
  }

  /** Detects drift. A reload resets FRR to its configuration file, which may be outdated. */
  private void review(Frr frr) throws IOException {
    NodeRouting order = applied;
    if (order != null) {
      frr.read();
      if (differs(frr, render(order, frr))) {
        log.info("Herald's configuration in FRR was changed externally; reapplying it");
        applied = null;
      }
    }
    reviewAt = System.nanoTime() + review.toNanos();
  }

  /** Returns whether FRR differs from {@code wanted}, ignoring the parts that it rejected. */
  private boolean differs(Frr frr, Rendering wanted) {
    return Changes.between(frr.present(), wanted.parts()).stream()
        .anyMatch(change -> !isRefused(change));
  }

  private boolean isRefused(Changes.Change change) {
    return change.wanted().filter(part -> refused.contains(part.key())).isPresent();
  }

  private void lose(String cause) {
    if (frr != null) {
      frr.close();
      frr = null;
    }
    NodeRouting order = wanted;
    // A node without BGP peers does not need FRR.
    report(order == null || order.peers().isEmpty() ? "" : cause);
    report(Sessions.unknown(rendering.peers()));
  }

  private void report(String cause) {
    if (!cause.equals(problem)) {
      problem = cause;
      tellListener(() -> listener.problem(cause));
    }
  }

  private void reportExtras(List<String> refusals) {
    if (!refusals.equals(refusedExtras)) {
      refusedExtras = List.copyOf(refusals);
      tellListener(() -> listener.refusedExtras(refusedExtras));
    }
  }

  private void report(List<Session> seen) {
    if (!seen.equals(sessions)) {
      sessions = seen;
      tellListener(() -> listener.sessions(seen));
    }
  }

  private static void tellListener(Runnable news) {
    try {
      news.run();
    } catch (RuntimeException e) {
      log.error("the FRR listener failed", e);
    }
  }

  @Override
  public void close() {
    // Do not interrupt the thread, which could leave a neighbour half configured.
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
