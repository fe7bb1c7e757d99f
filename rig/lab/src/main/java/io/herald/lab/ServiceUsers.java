package io.herald.lab;

import io.herald.lab.probe.Client;
import io.herald.lab.probe.ProbeSpec;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/** Observes a Service from the point of view of one client. */
public final class ServiceUsers {
  private static final Duration WHILE = Duration.ofSeconds(1);
  private static final double INTERVAL_MILLIS = 20;

  private ServiceUsers() {}

  /**
   * Waits until every request is answered for one second. While a dead node's pod is still an
   * endpoint, its share of the requests is lost.
   *
   * @param address the Service's address
   */
  public static void awaitNoLoss(Client client, String address, int port, Duration limit) {
    Lab.poll(
        "a second without a lost request to " + address,
        limit,
        () -> {
          var requests = client.start(ProbeSpec.tcp(address, port).every(INTERVAL_MILLIS));
          LockSupport.parkNanos(WHILE.toNanos());
          return Optional.of(requests.stop()).filter(seen -> seen.lost() == 0);
        });
  }
}
