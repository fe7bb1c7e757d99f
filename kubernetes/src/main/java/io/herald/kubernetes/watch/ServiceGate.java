package io.herald.kubernetes.watch;

import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.Timeouts;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import io.herald.runtime.threads.BackOff;
import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delays caching a Service that may need a new address until the cached pools and namespaces are up
 * to date. Each kind has its own watch, so a Service may otherwise arrive before a pool that the
 * same {@code kubectl apply} created, and get an address from the wrong pool. Checking this with
 * the API server takes a few milliseconds. All other changes to Services are cached at once.
 */
final class ServiceGate implements Sink<Stored<ServiceKey, Service>>, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ServiceGate.class);

  /**
   * The longest pause before checking again whether the cached pools have caught up with the
   * server. The watches of a healthy server lag by less than this.
   */
  private static final Duration MAX_RECHECK_DELAY = Duration.ofMillis(100);

  /**
   * Limits the load on the API server: after a successful check that the cached pools are current,
   * the thread pauses this many times as long as the check took.
   */
  private static final int PAUSE_FACTOR = 10;

  /**
   * The longest pause after a successful check that the cached pools are current. Without this
   * limit, a slow server would delay the next new Service by ten times its latency.
   */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

  /**
   * How long one check of the cached configuration may take before {@link #problem} reports a
   * stall. A check consists of several requests: for the pools, the ConfigMap, and each new
   * namespace.
   */
  private static final Duration STALL_TIMEOUT = Timeouts.REQUEST.multipliedBy(4);

  /**
   * The annotations that Herald itself writes together with a Service's address. A change to them
   * does not delay the Service.
   */
  private static final Set<String> WRITTEN_BY_HERALD =
      Set.of(
          ServiceAnnotation.ALLOCATED_FROM.key(),
          ServiceAnnotation.ALLOCATED_FROM.deprecatedKey(),
          ServiceAnnotation.LAST_ADDRESSES.key());

  /**
   * Checks with the API server whether the cache has the latest pools and contains the given
   * namespaces.
   */
  @FunctionalInterface
  interface Check {

    boolean isUpToDate(Collection<String> namespaces) throws ApiException;
  }

  private final KindCache<ServiceKey, Service> store;
  private final Check check;
  private final Map<ServiceKey, Stored<ServiceKey, Service>> waiting = new HashMap<>();
  private final Loop loop = new Loop("herald-services", this::round);
  private final FailureStreak streak = new FailureStreak();
  private final BackOff failures = BackOff.withJitter(Duration.ofMillis(50), Duration.ofSeconds(2));
  private final BackOff delays = BackOff.withJitter(Duration.ofMillis(2), MAX_RECHECK_DELAY);

  ServiceGate(KindCache<ServiceKey, Service> store, Check check) {
    this.store = store;
    this.check = check;
  }

  void start() {
    loop.start();
  }

  /**
   * Returns whether a new or changed Service may need a new address, and must therefore wait until
   * the cached pools are up to date.
   *
   * @param known the cached version of the Service, or null if there is none
   */
  static boolean mustWait(@Nullable Service known, Service updated) {
    if (!updated.loadBalancer()) {
      return false;
    }
    return known == null || !known.uid().equals(updated.uid())
        ? updated.ingress().isEmpty()
        : !(known.loadBalancer()
            && known.loadBalancerClass().equals(updated.loadBalancerClass())
            && known.loadBalancerIp().equals(updated.loadBalancerIp())
            && known.ipFamilyPolicy() == updated.ipFamilyPolicy()
            && known.ipFamilies().equals(updated.ipFamilies())
            && known.labels().equals(updated.labels())
            && userAnnotations(known).equals(userAnnotations(updated)));
  }

  private static Map<String, String> userAnnotations(Service service) {
    return service.annotations().entrySet().stream()
        .filter(annotation -> !WRITTEN_BY_HERALD.contains(annotation.getKey()))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  @Override
  public synchronized void put(Stored<ServiceKey, Service> service) {
    if (mustWait(store.value(service.key()), service.value())) {
      waiting.put(service.key(), service);
      notifyAll();
    } else {
      waiting.remove(service.key());
      store.put(service);
    }
  }

  @Override
  public synchronized void remove(Stored<ServiceKey, Service> service) {
    waiting.remove(service.key());
    store.remove(service);
  }

  /**
   * Replaces the cached Services with the result of a list. A Service that may need a new address
   * waits until the cached pools are up to date. Meanwhile its previous version stays cached, so
   * that it does not seem deleted.
   */
  @Override
  public synchronized void replaceAll(List<Stored<ServiceKey, Service>> all) {
    waiting.clear();
    List<Stored<ServiceKey, Service>> accepted = new ArrayList<>();
    for (Stored<ServiceKey, Service> service : all) {
      Service known = store.value(service.key());
      if (!mustWait(known, service.value())) {
        accepted.add(service);
      } else {
        waiting.put(service.key(), service);
        if (known != null) {
          accepted.add(new Stored<>(service.key(), known.resourceVersion(), known.uid(), known));
        }
      }
    }
    store.replaceAll(accepted);
    notifyAll();
  }

  @Override
  public void absent() {
    store.absent();
  }

  private void round(Progress progress) throws InterruptedException {
    progress.markIdle();
    Map<ServiceKey, Stored<ServiceKey, Service>> batch = await();
    progress.markBusy();
    long begun = System.nanoTime();
    Duration pause;
    try {
      if (check.isUpToDate(
          batch.keySet().stream().map(ServiceKey::namespace).collect(Collectors.toSet()))) {
        release(batch.values());
        streak.end();
        delays.reset();
        long took = System.nanoTime() - begun;
        pause = Duration.ofNanos(Math.min(PAUSE_FACTOR * took, MAX_PAUSE.toNanos()));
      } else {
        streak.recordFailure(
            "new Services wait, because the watch of the pools or namespaces lags behind", begun);
        pause = delays.next();
      }
      failures.reset();
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      log.atDebug()
          .addKeyValue("services", batch.size())
          .addKeyValue("problem", problem.message())
          .log("cannot check for the latest configuration; new Services are delayed");
      streak.recordFailure(
          "new Services wait, because the pools cannot be read: " + problem.message(), begun);
      Duration wait = failures.next();
      pause = problem.retryAfter().filter(asked -> asked.compareTo(wait) > 0).orElse(wait);
    }
    progress.markIdle();
    TimeUnit.NANOSECONDS.sleep(pause.toNanos());
  }

  private synchronized Map<ServiceKey, Stored<ServiceKey, Service>> await()
      throws InterruptedException {
    while (waiting.isEmpty()) {
      streak.end();
      wait();
    }
    return Map.copyOf(waiting);
  }

  /**
   * Moves waiting Services into the cache, now that the cached pools are known to be current. A
   * Service that changed during the check keeps waiting. The Services are stored in one batch, so
   * that the allocator sees all requests for specific addresses together.
   */
  private synchronized void release(Collection<Stored<ServiceKey, Service>> services) {
    store.putAll(
        services.stream().filter(service -> waiting.remove(service.key(), service)).toList());
  }

  /**
   * Returns why the thread that releases the waiting Services is stuck or keeps failing, or an
   * empty string if it is healthy.
   */
  String problem() {
    return loop.problem(STALL_TIMEOUT);
  }

  /** Returns why Services have been waiting for a long time, if they have. */
  Optional<String> lastingFailure(long now) {
    return streak.lasting(now);
  }

  @Override
  public void close() {
    loop.close();
  }
}
