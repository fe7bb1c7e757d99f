package io.herald.lab.bench.failover;

import io.herald.lab.bench.Stage;

/** Checks whether the cluster still assigns addresses to new Services. */
final class Allocating {
  private static final String SERVICE = "allocation-check";

  private Allocating() {}

  /**
   * Creates a Service, waits for its address, and deletes it.
   *
   * @param since when allocation became unavailable, as {@link System#nanoTime()}
   * @return milliseconds from then until the address was assigned
   */
  static double millisUntilAgain(Stage stage, long since) {
    stage.workload().service(SERVICE);
    stage.workload().awaitAddress(SERVICE, Stage.WAIT_TIMEOUT);
    double millis = (System.nanoTime() - since) / 1e6;
    stage.workload().delete(SERVICE);
    return millis;
  }
}
