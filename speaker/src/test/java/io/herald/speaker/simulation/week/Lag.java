package io.herald.speaker.simulation.week;

/** A channel that delivers in order, each message after a random delay. */
final class Lag {
  private final Cluster cluster;
  private final int maxMillis;
  private long last;

  Lag(Cluster cluster, int maxMillis) {
    this.cluster = cluster;
    this.maxMillis = maxMillis;
  }

  void send(Runnable delivery) {
    last = Math.max(last, cluster.now + cluster.millis(1, maxMillis));
    cluster.at(last, delivery);
  }
}
