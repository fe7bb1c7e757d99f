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
 * Drives the FRR that runs on the node, through the sockets of its daemons.
 *
 * <p>One thread does it all. An order wakes it; besides, it looks after FRR every so often, and so
 * notices when FRR has restarted. What is wanted is compared with what FRR has, and the difference
 * is told: the first time, after a restart and for a single route alike.
 */
public final class FrrRouter implements Router {

  private static final Logger log = LoggerFactory.getLogger(FrrRouter.class);

  /** An FRR that has just begun is given so long to hear of the node's addresses from zebra. */
  private static final Duration SETTLING = Duration.ofSeconds(1);

  /** One that may have files of its own, and no supervisor that says when it has read them. */
  private static final Duration READING = Duration.ofSeconds(5);

  /** Between two looks for an FRR that has nothing to do. */
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** Between two looks at the whole configuration, which somebody may have changed. */
  private static final Duration REVIEW = Duration.ofSeconds(5);

  /**
   * After a change, until what FRR has made of it is looked at: more changes may follow at once.
   */
  private static final Duration QUIET = Duration.ofSeconds(1);

  private static final Duration LONGEST_RETRY = Duration.ofMinutes(5);

  private final FrrSettings settings;
  private final RouterListener listener;
  private final Zebra zebra;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(work -> Threads.daemon("frr", work));

  private volatile @Nullable NodeRouting wanted;
  private boolean left;

  // All below belongs to the thread.
  private @Nullable Frr frr;
  private @Nullable NodeRouting applied;

  /** Whether it was seen what FRR has made of that. */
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

  /** Begins to look after FRR, which need not run yet. Until the first order it only looks. */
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
      // Of a burst, the first run takes the newest order, and the others find nothing to do.
      thread.execute(this::work);
    } catch (RejectedExecutionException e) {
      log.debug("an order came after the end", e);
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
      log.warn("FRR may keep what Herald has told it", e);
    }
  }

  /** Never throws: the executor would not call it again. */
  private void work() {
    try {
      NodeRouting order = wanted;
      if (order != null) {
        drive(order);
      }
    } catch (IOException e) {
      if (e instanceof SocketTimeoutException) {
        // FRR promises an answer only to a command that no other follows before it. The next
        // connection does without.
        together = 1;
      }
      lose(
          "FRR does not answer in %s: %s; see that bgpd runs and that Herald may open its socket"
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
      // Somebody waits for it.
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

  /** Looks at what FRR has, and tells it what is missing. */
  private void tell(Frr frr, NodeRouting order) throws IOException {
    frr.read();
    rendering = render(order, frr);
    prepareZebra();
    List<Refusal> refusals = frr.apply(rendering.parts());
    applied = order;
    seen = true;
    refused = refusals.stream().map(refusal -> refusal.part().key()).collect(Collectors.toSet());
    // What FRR takes without keeping it is not told for ever at this pace.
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
      log.info("FRR does not know all neighbours that it was told; telling it again");
      applied = null;
    }
    report(seen);
    if (System.nanoTime() - reviewAt >= 0) {
      review(frr);
    }
  }

  /**
   * FRR loses what its own file lacks when somebody reloads it, and gets back what an old one has.
   */
  private void review(Frr frr) throws IOException {
    NodeRouting order = applied;
    if (order != null) {
      frr.read();
      if (differs(frr, render(order, frr))) {
        log.info("somebody has changed Herald's part of FRR's configuration; telling it again");
        applied = null;
      }
    }
    reviewAt = System.nanoTime() + review.toNanos();
  }

  /** Whether FRR has anything else than this, apart from what it refuses. */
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
    // A node without BGP need not have FRR.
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
      log.error("whoever listens to FRR's news fails", e);
    }
  }

  @Override
  public void close() {
    // Without an interruption: it could leave a neighbour half told.
    thread.shutdown();
    try {
      if (!thread.awaitTermination(settings.answerTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
        log.warn("FRR keeps Herald waiting; leaving without an answer");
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
