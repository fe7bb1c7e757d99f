package io.herald.lab.bench.failover;

import io.herald.lab.Lab;
import io.herald.lab.bench.Workload;
import io.herald.lab.network.Sleep;
import io.herald.lab.probe.Client.RunningProbe;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.List;

/**
 * The client's five probes, each sent every 5 ms. The failure happens between {@link #start} and
 * {@link #stop}. Not thread-safe.
 */
final class Watch implements AutoCloseable {
  /** How long the probes run before the failure, so that a gap has a defined start. */
  private static final Duration LEAD = Duration.ofMillis(500);

  private final Lab lab;
  private final List<String> addresses;
  private final long since = System.nanoTime();
  private final RunningProbe warm;
  private final RunningProbe warmTcp;
  private final RunningProbe cold;
  private final List<RunningProbe> questions;

  private Watch(Lab lab, List<String> addresses) {
    this.lab = lab;
    this.addresses = addresses;
    questions = addresses.stream().map(a -> lab.client().start(ProbeSpec.neighbor(a))).toList();
    warm = lab.client().start(ProbeSpec.udp(addresses.get(0), Workload.UDP_PORT));
    warmTcp = lab.client().start(ProbeSpec.tcp(addresses.get(0), Workload.TCP_PORT));
    cold = lab.client().start(ProbeSpec.tcp(addresses.get(1), Workload.TCP_PORT).withEmptyCache());
  }

  /**
   * Starts the probes and lets them run for half a second.
   *
   * @param addresses two; the first is used with a warm cache, the second with an empty one
   */
  static Watch start(Lab lab, List<String> addresses) {
    var watch = new Watch(lab, addresses);
    Sleep.during(LEAD);
    return watch;
  }

  /** How many different nodes answered for the first address since a moment. */
  long answerers(long moment) {
    return lab.client().answers(addresses.get(0), moment).answerers();
  }

  Observed stop() {
    return new Observed(
        warm.stop(),
        warmTcp.stop(),
        cold.stop(),
        questions.stream().map(RunningProbe::stop).toList(),
        addresses.stream().map(address -> lab.client().answers(address, since)).toList());
  }

  @Override
  public void close() {
    warm.close();
    warmTcp.close();
    cold.close();
    questions.forEach(RunningProbe::close);
  }
}
