package io.herald.bootstrap.forming;

import akka.actor.ExtendedActorSystem;
import akka.discovery.Lookup;
import akka.discovery.ServiceDiscovery;
import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.BootstrapSettings.Discovery.Method;
import io.herald.health.probe.TcpProbe;
import io.herald.kubernetes.pods.PodList;
import io.herald.kubernetes.pods.ServiceAccountClient;
import io.herald.kubernetes.pods.SpeakerPods;
import io.herald.runtime.threads.Threads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;
import scala.concurrent.Future;
import scala.concurrent.duration.FiniteDuration;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * The Akka discovery method that finds the speakers by listing their pods in the Kubernetes API.
 * While the API server is down, it returns all previously known addresses, so that a speaker can
 * still rejoin. It replaces Akka's own Kubernetes method, which reads the service account token
 * only once and fails after an hour.
 *
 * <p>Only one lookup runs at a time, on a thread of its own. A result is cached for {@link
 * #CACHE_TIME_PER_POD} times the number of listed pods, so that all speakers together send requests
 * at the same rate at any cluster size.
 */
public final class PodDiscovery extends ServiceDiscovery {
  private static final Logger log = LoggerFactory.getLogger(PodDiscovery.class);

  private static final Duration CACHE_TIME_PER_POD = Duration.ofMillis(100);

  private final BootstrapSettings settings;
  private final KnownSpeakers knownSpeakers;
  private final AtomicBoolean warnedEmpty = new AtomicBoolean();
  private final AtomicBoolean lookupFailing = new AtomicBoolean();

  private @Nullable CompletableFuture<List<String>> latest;
  private volatile long reuseUntil = System.nanoTime();

  /** Akka Discovery calls this constructor by reflection. */
  public PodDiscovery(ExtendedActorSystem system) {
    var setup = FormingSetup.of(system);
    this.settings = setup.settings();
    this.knownSpeakers = setup.knownSpeakers();
  }

  @Override
  public synchronized Future<Resolved> lookup(Lookup lookup, FiniteDuration resolveTimeout) {
    // Reuse the previous lookup if it is still running or its result is still cached. Cluster
    // Bootstrap retries after a timeout, and must not pile up requests to a slow API server.
    var answer = latest;
    if (answer == null || (answer.isDone() && System.nanoTime() - reuseUntil >= 0)) {
      answer =
          CompletableFuture.supplyAsync(
              this::listPods, task -> Threads.start("herald-discovery", task));
      latest = answer;
    }
    return FutureConverters.asScala(
        answer
            .copy()
            .orTimeout(resolveTimeout.toMillis(), TimeUnit.MILLISECONDS)
            .exceptionally(this::knownAddresses)
            .thenApply(addresses -> resolved(lookup.serviceName(), addresses)));
  }

  private List<String> listPods() {
    try {
      var addresses = list(settings, knownSpeakers);
      warnIfEmpty(addresses.isEmpty());
      lookupFailing.set(false);
      reuseUntil = System.nanoTime() + CACHE_TIME_PER_POD.multipliedBy(addresses.size()).toNanos();
      return addresses;
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  /**
   * Lists the speakers' pods once in the background, before the actor system starts. The list must
   * be unchanged for {@code stable-margin} before a cluster is formed, and this lets that time pass
   * during startup.
   */
  public static void listEarly(BootstrapSettings settings, KnownSpeakers knownSpeakers) {
    if (settings.discovery().method() == Method.LIST) {
      return;
    }
    Threads.start(
        "herald-discovery",
        () -> {
          try {
            list(settings, knownSpeakers);
          } catch (IOException e) {
            log.debug("cannot list the speakers yet", e);
          }
        });
  }

  private static List<String> list(BootstrapSettings settings, KnownSpeakers knownSpeakers)
      throws IOException {
    var pods =
        new SpeakerPods(
            ServiceAccountClient.ofPod(System.getenv()),
            settings.namespace(),
            settings.discovery().podLabelSelector());
    PodList listed = pods.list();
    var addresses =
        listed.addresses(address -> answers(address, settings.network().managementPort()));
    knownSpeakers.listed(addresses, Duration.ofNanos(System.nanoTime()));
    knownSpeakers.recordPods(listed);
    return addresses;
  }

  private static boolean answers(String address, int port) {
    return !TcpProbe.listening(List.of(address), host -> new InetSocketAddress(host, port))
        .isEmpty();
  }

  /**
   * Returns the last known addresses of the speakers after listing their pods has failed, or
   * rethrows the failure if none are known.
   */
  private List<String> knownAddresses(Throwable failure) {
    var reason = failure.getCause() == null ? failure : failure.getCause();
    var addresses = knownSpeakers.all();
    if (!lookupFailing.getAndSet(true)) {
      log.atWarn()
          .addKeyValue("reason", reason)
          .addKeyValue("speakers", addresses)
          .log(
              addresses.isEmpty()
                  ? "waiting for the API server to list the speakers"
                  : "cannot list the speakers; using their last known addresses");
    }
    if (addresses.isEmpty()) {
      throw new CompletionException(reason);
    }
    return addresses;
  }

  private Resolved resolved(String name, List<String> addresses) {
    var targets = addresses.stream().map(this::target).toList();
    return new Resolved(name, CollectionConverters.asScala(targets).toVector());
  }

  /**
   * Logs a warning when the API server lists no speaker pods, but not again until it has listed
   * some.
   */
  private void warnIfEmpty(boolean none) {
    if (warnedEmpty.getAndSet(none) != none && none) {
      log.atWarn()
          .addKeyValue("namespace", settings.namespace())
          .addKeyValue("selector", settings.discovery().podLabelSelector())
          .log("found no speaker pods: correct herald.discovery.pod-label-selector");
    }
  }

  private ResolvedTarget target(String address) {
    try {
      return new ResolvedTarget(
          address,
          Option.apply(settings.network().managementPort()),
          Option.apply(InetAddress.getByName(address)));
    } catch (IOException e) {
      throw new CompletionException(new IOException("invalid pod address: " + address, e));
    }
  }
}
