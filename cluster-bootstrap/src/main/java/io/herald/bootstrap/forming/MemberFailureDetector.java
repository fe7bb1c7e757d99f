package io.herald.bootstrap.forming;

import akka.event.EventStream;
import akka.remote.FailureDetector;
import akka.remote.PhiAccrualFailureDetector;
import com.typesafe.config.Config;
import io.herald.bootstrap.internals.ClusterSize;
import java.time.Duration;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Akka's accrual failure detector, with a minimum timeout that grows with the cluster: above 12
 * members it is 0.5 s per member, up to 15 s. Every false alarm restarts gossip among all members,
 * so in a large cluster a few slow members would otherwise overload the rest. Takeovers do not wait
 * for this detector.
 *
 * <p>{@code herald-akka.conf} refers to this class by name. Thread-safe.
 */
public final class MemberFailureDetector implements FailureDetector {
  /**
   * Clusters with up to this many members use only the configured timeout, without a minimum that
   * depends on their size.
   */
  private static final int SMALL_CLUSTER = 12;

  private static final Duration TIMEOUT_PER_MEMBER = Duration.ofMillis(500);
  private static final Duration MAX_TIMEOUT = Duration.ofSeconds(15);

  private final FailureDetector accrual;
  private final IntSupplier members;
  private final LongSupplier nanoTime;
  private volatile long lastHeartbeat;

  /** Akka calls this constructor for each member that it monitors. */
  public MemberFailureDetector(Config config, EventStream system) {
    this(
        new PhiAccrualFailureDetector(config, system),
        ClusterSize.of(system)::get,
        System::nanoTime);
  }

  MemberFailureDetector(FailureDetector accrual, IntSupplier members, LongSupplier nanoTime) {
    this.accrual = accrual;
    this.members = members;
    this.nanoTime = nanoTime;
    lastHeartbeat = nanoTime.getAsLong();
  }

  @Override
  public boolean isAvailable() {
    return accrual.isAvailable() || nanoTime.getAsLong() - lastHeartbeat < minTimeoutNanos();
  }

  private long minTimeoutNanos() {
    int size = members.getAsInt();
    return size <= SMALL_CLUSTER
        ? 0
        : Math.min(size * TIMEOUT_PER_MEMBER.toNanos(), MAX_TIMEOUT.toNanos());
  }

  @Override
  public boolean isMonitoring() {
    return accrual.isMonitoring();
  }

  @Override
  public void heartbeat() {
    lastHeartbeat = nanoTime.getAsLong();
    accrual.heartbeat();
  }
}
