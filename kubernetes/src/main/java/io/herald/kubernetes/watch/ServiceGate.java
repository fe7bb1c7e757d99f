package io.herald.kubernetes.watch;

import io.herald.kubernetes.client.ApiProblem;
import io.herald.kubernetes.client.BackOff;
import io.herald.kubernetes.client.Timeouts;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.threads.Loop;
import io.herald.model.threads.Progress;
import io.kubernetes.client.openapi.ApiException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds back a Service that needs an address until all earlier changes to pools and namespaces are
 * in the store. Each kind has its own watch, so a Service may arrive before the pool of the same
 * {@code kubectl apply}. The check takes a few milliseconds. Other changes pass at once.
 */
final class ServiceGate implements Sink<Stored<ServiceKey, Service>>, AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ServiceGate.class);

  /** The watches of a healthy server lag less than this. */
  private static final Duration MAX_RECHECK_DELAY = Duration.ofMillis(100);

  /** After a successful check, the thread pauses this many times as long as the check took. */
  private static final int PAUSE_FACTOR = 10;

  /** Without this limit, a slow server would delay the next Service by ten times its latency. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

  /** A check lists the pools, the ConfigMap and new namespaces. */
  private static final Duration STALL_TIMEOUT = Timeouts.REQUEST.multipliedBy(4);

  /** Annotations that Herald writes together with the address. */
  private static final Set<String> WRITTEN =
      Set.of("metallb.io/ip-allocated-from-pool", "metallb.universe.tf/ip-allocated-from-pool");

  /** Checks whether the store has the latest configuration and the given namespaces. */
  @FunctionalInterface
  interface Check {

    boolean isUpToDate(Collection<String> namespaces) throws ApiException;
  }

  private final KindCache<ServiceKey, Service> store;
  private final Check check;
  private final Map<ServiceKey, Stored<ServiceKey, Service>> waiting = new HashMap<>();
  private final Loop loop = new Loop("herald-services", this::round);
  private final BackOff failures = new BackOff(Duration.ofMillis(50), Duration.ofSeconds(2));
  private final BackOff delays = new BackOff(Duration.ofMillis(2), MAX_RECHECK_DELAY);

  ServiceGate(KindCache<ServiceKey, Service> store, Check check) {
    this.store = store;
    this.check = check;
  }

  void start() {
    loop.start();
  }

  /** Returns whether the change from the cached Service may need a new address. */
  static boolean mustWait(@Nullable Service known, Service now) {
    if (!now.loadBalancer()) {
      return false;
    }
    return known == null || !known.uid().equals(now.uid())
        ? now.ingress().isEmpty()
        : !(known.loadBalancer()
            && known.loadBalancerClass().equals(now.loadBalancerClass())
            && known.loadBalancerIp().equals(now.loadBalancerIp())
            && known.ipFamilyPolicy() == now.ipFamilyPolicy()
            && known.ipFamilies().equals(now.ipFamilies())
            && known.labels().equals(now.labels())
            && userAnnotations(known).equals(userAnnotations(now)));
  }

  private static Map<String, String> userAnnotations(Service service) {
    return service.annotations().entrySet().stream()
        .filter(annotation -> !WRITTEN.contains(annotation.getKey()))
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

  /** Keeps the cached version of each Service that has to wait. */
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
        delays.reset();
        long took = System.nanoTime() - begun;
        pause = Duration.ofNanos(Math.min(PAUSE_FACTOR * took, MAX_PAUSE.toNanos()));
      } else {
        pause = delays.next();
      }
      failures.reset();
    } catch (ApiException e) {
      ApiProblem problem = ApiProblem.of(e);
      log.atDebug()
          .addKeyValue("services", batch.size())
          .addKeyValue("problem", problem.message())
          .log("cannot check for the latest configuration; new Services are delayed");
      Duration wait = failures.next();
      pause = problem.retryAfter().filter(asked -> asked.compareTo(wait) > 0).orElse(wait);
    }
    progress.markIdle();
    TimeUnit.NANOSECONDS.sleep(pause.toNanos());
  }

  private synchronized Map<ServiceKey, Stored<ServiceKey, Service>> await()
      throws InterruptedException {
    while (waiting.isEmpty()) {
      wait();
    }
    return Map.copyOf(waiting);
  }

  /**
   * Releases the Services that have not changed since the check. They are stored in one batch, so
   * that the allocator sees all requests for specific addresses together.
   */
  private synchronized void release(Collection<Stored<ServiceKey, Service>> services) {
    store.putAll(
        services.stream().filter(service -> waiting.remove(service.key(), service)).toList());
  }

  /** Returns why the waiting Services are stuck, or an empty string. */
  String problem() {
    return loop.problem(STALL_TIMEOUT);
  }

  @Override
  public void close() {
    loop.close();
  }
}
