package io.herald.health.forwarding;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether Cilium has taken over this node's Services, from whether it translates the node's
 * own connections. It can also do that beside a working kube-proxy, so returned probes overrule it.
 * Not thread-safe.
 */
final class CiliumTakeover {

  /** What the probes of the forwarding check and of the nftables rules say about kube-proxy. */
  enum Probes {
    RETURNED,
    MISSING,
    /** No other speaker could probe this node. */
    IMPOSSIBLE
  }

  private static final Duration TEST_INTERVAL = Duration.ofMinutes(1);

  /**
   * The bounds for how long the probes must be missing. Between them, it is as long as they have
   * returned despite the translation, so that an outage does not overturn a lasting result.
   */
  private static final Duration MIN_WAIT = Duration.ofSeconds(20);

  private static final Duration MAX_WAIT = Duration.ofMinutes(5);

  private ProxyAnswer proxy = ProxyAnswer.NONE;
  private Optional<Long> testedAt = Optional.empty();
  private Optional<Long> translatedSince = Optional.empty();
  private boolean testFailed;
  private long missingSince;
  private long wait;

  /**
   * Whether a healthy kube-proxy was found to be unused. The probes then stop, so only the end of
   * the translation revokes this.
   */
  private boolean unused;

  /** Returns whether a test of the translation is due, and if so counts it as started. */
  boolean startTest(long now) {
    boolean due =
        proxy.leavesCiliumOpen()
            && testedAt.filter(at -> now - at < TEST_INTERVAL.toNanos()).isEmpty();
    if (due) {
      testedAt = Optional.of(now);
    }
    return due;
  }

  /** Records whether a connection was translated. If it failed, the last answer remains. */
  void tested(Optional<Boolean> translated, long now) {
    testFailed = translated.isEmpty();
    if (translated.equals(Optional.of(false))) {
      translatedSince = Optional.empty();
      unused = false;
    } else if (!testFailed && translatedSince.isEmpty()) {
      translatedSince = Optional.of(now);
      missingSince = now;
      wait = MIN_WAIT.toNanos();
    }
  }

  /**
   * Records a health check of kube-proxy, and returns whether Cilium has taken its place.
   *
   * @param absent whether kube-proxy has been gone for longer than a restart takes
   */
  boolean decide(ProxyAnswer answer, boolean absent, Probes probes, long now) {
    boolean changed = answer != proxy;
    proxy = answer;
    if (translatedSince.isEmpty() || !answer.leavesCiliumOpen()) {
      return false;
    }
    if (probes == Probes.RETURNED) {
      long held = now - translatedSince.orElseThrow();
      wait = Math.max(MIN_WAIT.toNanos(), Math.min(held, MAX_WAIT.toNanos()));
    }
    // The forwarding check also gets no answer while the API server is down or kube-proxy starts.
    if (probes != Probes.MISSING || testFailed || changed || answer == ProxyAnswer.RUNS) {
      missingSince = now;
    }
    boolean waited = now - missingSince >= wait;
    unused |= waited && answer == ProxyAnswer.CILIUM_HEALTHY;
    return unused || waited || (absent && probes != Probes.RETURNED);
  }
}
