package io.herald.kubernetes.watch;

import io.herald.configuration.ActiveConfiguration;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.kubernetes.client.KubernetesSettings.WatchSettings;
import io.herald.model.api.ClusterListener;
import io.herald.runtime.RuntimeKind;
import io.herald.runtime.threads.CpuThrottle;
import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the watches of all kinds that the allocator needs, and delivers snapshots of the cluster to
 * a listener. The first change after a quiet period is delivered at once. Changes that follow are
 * batched, and the batches grow if deliveries use much CPU time.
 */
public final class ClusterWatch implements AutoCloseable {

  private static final long IDLE_MILLIS = 60_000;

  /**
   * How long the initial lists or the delivery of one snapshot may take before {@link #problem}
   * reports a stall. The time is enough for ten thousand Services.
   */
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);

  private final ApiConnection connection;
  private final ClusterListener listener;
  private final ActiveConfiguration configuration;
  private final WatchSettings times;
  private final ClusterStore store;
  private final ServiceGate services;
  private final Consumer<Boolean> reachabilityListener;
  private final List<ListWatch<?>> watches = new ArrayList<>();
  private final Loop loop = new Loop("herald-snapshots", this::round);
  private final CpuThrottle pace = new CpuThrottle(System.nanoTime());
  private volatile boolean closed;
  private volatile long started;
  private @Nullable Boolean reportedReachable;

  /** Prepares the watches. No other thread may use {@code configuration}. */
  public ClusterWatch(
      ApiConnection connection,
      KubernetesSettings settings,
      ActiveConfiguration configuration,
      ClusterListener listener) {
    this.connection = connection;
    this.listener = listener;
    this.configuration = configuration;
    this.store = new ClusterStore(configuration.isFromResources());
    this.reachabilityListener = reachable -> store.wake();
    this.times = settings.watch();
    String namespace = settings.namespace();
    this.services =
        new ServiceGate(
            store.services,
            new FreshnessCheck(connection, store, namespace, settings.configMap())::isUpToDate);
    HeapShares heap =
        new HeapShares(RuntimeKind.current().equivalentJvmHeap(Runtime.getRuntime().maxMemory()));
    watch(Kind.SERVICES, new ServiceBudget(heap), services);
    watch(Kind.ENDPOINT_SLICES, new SliceBudget(heap, store::mayBeAnnounced), store.slices);
    watch(Kind.NAMESPACES, new NamespaceLabelBudget(heap), store.namespaces);
    watch(Kind.NODES, store.nodes);
    watch(Kind.configMap(namespace, settings.configMap()), store.configMaps);
    store.resources.forEach((kind, cache) -> watch(Kind.customResource(namespace, kind), cache));
  }

  private <K, V> void watch(Kind<Stored<K, V>> kind, Budget<K, V> budget, Sink<Stored<K, V>> sink) {
    Consumer<Set<String>> overBudget = namespaces -> store.setOverBudget(kind.name(), namespaces);
    watch(kind, new BudgetedSink<>(budget, sink, overBudget, System::nanoTime));
  }

  private <T> void watch(Kind<T> kind, Sink<T> sink) {
    watches.add(new ListWatch<>(connection, kind, sink, times));
  }

  public void start() {
    connection.reachability().onChange(reachabilityListener);
    watches.forEach(ListWatch::start);
    services.start();
    started = System.nanoTime();
    loop.start();
  }

  private void round(Progress progress) throws InterruptedException {
    long wait = configuration.millisUntilDue().orElse(IDLE_MILLIS);
    progress.markIdle();
    boolean changed = store.await(Math.min(wait, IDLE_MILLIS));
    if (closed) {
      return;
    }
    progress.markBusy();
    reportReachability();
    if (changed || (store.isComplete() && configuration.isDue())) {
      long begun = System.nanoTime();
      long cpu = CpuThrottle.cpuTime();
      deliver();
      long ended = System.nanoTime();
      pace.recordPass(begun, CpuThrottle.cpuTime() - cpu, ended);
      progress.markIdle();
      Thread.sleep(
          Math.max(times.batchInterval().toMillis(), pace.requiredPause(ended).toMillis()));
    }
  }

  private void reportReachability() {
    boolean reachable = connection.reachability().isReachable();
    boolean known = reportedReachable != null || store.isComplete();
    if ((reportedReachable == null || reportedReachable != reachable) && (known || !reachable)) {
      reportedReachable = reachable;
      listener.onReachable(reachable);
    }
  }

  /**
   * Updates the configuration from the cached objects, and passes a snapshot to the listener. If
   * that throws, the delivery is retried later, because the listener would otherwise miss the
   * change.
   */
  private void deliver() {
    ClusterStore.Contents contents = store.take();
    try {
      if (contents.inputChanged()) {
        configuration.onInput(contents.input());
      }
      configuration.settle();
      listener.onSnapshot(contents.snapshot(configuration));
    } catch (RuntimeException | Error e) {
      store.requeue(contents);
      throw e;
    }
  }

  /** Returns why the watches cannot start or continue, or an empty string if they work. */
  public String problem() {
    return Stream.concat(
            Stream.concat(
                Stream.of(loop.problem(STALL_TIMEOUT), services.problem()),
                watches.stream().map(ListWatch::problem)),
            isStartupStalled() ? watches.stream().map(ListWatch::lastFailure) : Stream.empty())
        .filter(problem -> !problem.isEmpty())
        .distinct()
        .collect(Collectors.joining("; "));
  }

  /** Returns the reasons why the cached objects have been out of date for a long time. */
  public Stream<String> lastingFailures(long now) {
    return Stream.concat(
        services.lastingFailure(now).stream(),
        watches.stream().flatMap(watch -> watch.lastingFailure(now).stream()));
  }

  public Stream<String> forbiddenKinds() {
    return watches.stream().flatMap(watch -> watch.forbiddenKind().stream());
  }

  private boolean isStartupStalled() {
    return !store.isComplete() && System.nanoTime() - started > STALL_TIMEOUT.toNanos();
  }

  /**
   * Stops the watches. A call of the listener may still be in progress when this method returns.
   */
  @Override
  public void close() {
    closed = true;
    connection.reachability().remove(reachabilityListener);
    watches.forEach(ListWatch::close);
    services.close();
    loop.close();
    store.wake();
  }
}
