package io.herald.kubernetes.client;

import java.nio.file.Path;
import java.time.Duration;

/**
 * Settings for the connection to the Kubernetes API.
 *
 * @param namespace the namespace of the Lease, the ConfigMap and the custom resources
 * @param configMap the name of the ConfigMap that holds a configuration in the format of MetalLB
 *     v0.9
 */
public record KubernetesSettings(
    Kubeconfig kubeconfig,
    String namespace,
    String configMap,
    LeaseSettings lease,
    WatchSettings watch) {

  /** Returns the defaults for a speaker on {@code node}. */
  public static KubernetesSettings of(String namespace, String node) {
    return new KubernetesSettings(
        Kubeconfig.DEFAULT, namespace, "config", LeaseSettings.heldBy(node), WatchSettings.DEFAULT);
  }

  public KubernetesSettings withKubeconfig(Path path) {
    return withKubeconfig(Kubeconfig.at(path));
  }

  public KubernetesSettings withKubeconfig(Kubeconfig other) {
    return new KubernetesSettings(other, namespace, configMap, lease, watch);
  }

  public KubernetesSettings withConfigMap(String name) {
    return new KubernetesSettings(kubeconfig, namespace, name, lease, watch);
  }

  public KubernetesSettings withLease(LeaseSettings other) {
    return new KubernetesSettings(kubeconfig, namespace, configMap, other, watch);
  }

  /**
   * Settings for the Lease that elects a single allocator.
   *
   * @param identity this process's name in the Lease. It must be unique, because a process that
   *     finds its own identity in the Lease acquires it at once. The node name is unique, since
   *     only one speaker per node can bind port 7946
   * @param duration how long other processes must see the Lease unchanged before they acquire it
   * @param renewInterval how often the holder renews the Lease and other processes read it
   * @param margin the safety margin. The holder starts writes only until {@code duration - margin}
   *     after it sent its last successful renewal
   */
  public record LeaseSettings(
      String name, String identity, Duration duration, Duration renewInterval, Duration margin) {

    /** The shortest allowed Lease duration. A Lease object stores its duration in whole seconds. */
    public static final Duration MIN_DURATION = Duration.ofSeconds(1);

    /**
     * The lowest allowed value of {@code duration - margin}, which is how long the holder may start
     * writes after a renewal. A shorter time would leave hardly any time to write between two
     * renewals.
     */
    public static final Duration MIN_RENEW_DEADLINE = Duration.ofMillis(500);

    public LeaseSettings {
      if (identity.isEmpty()) {
        throw new IllegalArgumentException("the Lease holder's identity must not be empty");
      }
      if (duration.compareTo(MIN_DURATION) < 0
          || margin.isNegative()
          || duration.minus(margin).compareTo(MIN_RENEW_DEADLINE) < 0
          || renewInterval.plus(margin).compareTo(duration) >= 0) {
        throw new IllegalArgumentException(
            "invalid Lease settings: renewal interval %s, safety margin %s, duration %s; use a longer duration"
                .formatted(renewInterval, margin, duration));
      }
    }

    /**
     * Returns the default settings for the process named {@code identity}: the Lease lasts 15 s, is
     * renewed every 2 s, and has a safety margin of 5 s.
     */
    public static LeaseSettings heldBy(String identity) {
      return new LeaseSettings(
          "herald-allocator",
          identity,
          Duration.ofSeconds(15),
          Duration.ofSeconds(2),
          Duration.ofSeconds(5));
    }
  }

  /**
   * Timeouts and intervals of the watches.
   *
   * @param serverTimeout the time after which the server ends a watch, which is resumed at once
   * @param idleTimeout the time without events after which a watch is reopened. It is longer than
   *     {@code serverTimeout}, so it only affects half-open connections
   * @param minBackOff the delay after the first failure; each further failure doubles it
   * @param absentKindInterval how often to check whether missing CRDs have been installed
   * @param batchInterval the minimum time between two snapshots of the cluster that are delivered
   *     to the allocator; the first change is not delayed
   */
  public record WatchSettings(
      Duration serverTimeout,
      Duration idleTimeout,
      Duration minBackOff,
      Duration maxBackOff,
      Duration absentKindInterval,
      Duration batchInterval) {

    public static final WatchSettings DEFAULT =
        new WatchSettings(
            Duration.ofSeconds(50),
            Duration.ofSeconds(65),
            Duration.ofMillis(200),
            Duration.ofSeconds(5),
            Duration.ofSeconds(10),
            Duration.ofMillis(5));
  }
}
