package io.herald.lab.apiserver.faults;

import io.herald.lab.apiserver.store.ObjectStore;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** The faults that tests inject into the server. Thread-safe. */
public final class Faults {
  private final ObjectStore store;
  private final Gate gate;
  private final AtomicInteger errors = new AtomicInteger();
  private final AtomicInteger conflicts = new AtomicInteger();
  private volatile Duration delay = Duration.ZERO;
  private volatile Supplier<WriteFault> writes = () -> WriteFault.NONE;

  public Faults(ObjectStore store, Gate gate) {
    this.store = store;
    this.gate = gate;
  }

  /** Delays each later reply by this duration. Zero removes the delay. */
  public void delay(Duration length) {
    delay = length;
  }

  /** Asks {@code faults} what happens to each later write. It is called on several threads. */
  public void writes(Supplier<WriteFault> faults) {
    writes = faults;
  }

  /** Decides what happens to this write. */
  public WriteFault takeWriteFault() {
    return writes.get();
  }

  /** Answers the next requests for objects with status 500. */
  public void failNext(int requests) {
    errors.set(requests);
  }

  /**
   * Answers the next updates and patches with status 409, as if another client had written first.
   */
  public void conflictNext(int writes) {
    conflicts.set(writes);
  }

  /** Discards the change history, so that every watch ends with status 410. */
  public void expireHistory() {
    store.expireHistory();
  }

  /** Blocks all traffic on existing and new connections, without closing any. */
  public void freeze() {
    gate.freeze();
  }

  public void thaw() {
    gate.thaw();
  }

  /** Closes all connections and refuses new ones: the server is down, but keeps its objects. */
  public void down() {
    gate.down();
  }

  /** Accepts connections again. */
  public void up() {
    gate.up();
  }

  /** Closes all connections once; new ones are accepted. */
  public void dropConnections() {
    gate.dropConnections();
  }

  public void clear() {
    delay = Duration.ZERO;
    writes = () -> WriteFault.NONE;
    errors.set(0);
    conflicts.set(0);
    gate.thaw();
    gate.up();
  }

  public Duration delay() {
    return delay;
  }

  /** Returns whether this request must fail, and decrements the count. */
  public boolean takeError() {
    return take(errors);
  }

  /** Returns whether this write must conflict, and decrements the count. */
  public boolean takeConflict() {
    return take(conflicts);
  }

  private static boolean take(AtomicInteger left) {
    return left.getAndUpdate(n -> Math.max(0, n - 1)) > 0;
  }
}
