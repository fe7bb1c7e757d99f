package io.herald.lab.bench.failover;

import io.herald.lab.bench.ManyServices;
import io.herald.lab.bench.Stage;
import io.herald.lab.network.Sleep;
import java.time.Duration;

/**
 * F11: a node with a third of 10,000 addresses dies. The value is the time until another node
 * claimed the last of them, according to the frames that the client sees.
 */
final class ManyAddresses {
  private static final int ADDRESSES = 10_000;
  private static final Duration AFTERMATH = Duration.ofSeconds(6);

  /** The API server, the allocator and kube-proxy need a while to process thousands of Services. */
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);

  private ManyAddresses() {}

  static Scenario scenario() {
    return new Scenario(
        "F11",
        "one node dies with its share of 10,000 addresses",
        Target.worst("the last is announced again ≤ 2 s", 2000),
        // Ten thousand Services take minutes to create.
        /* runs= */ 1,
        Scenario.Setup.NEW_CLUSTER,
        (stage, number) -> run(stage));
  }

  private static Outcome run(Stage stage) {
    var lab = stage.lab();
    var services = stage.many(WAIT_TIMEOUT);
    var allocator = stage.allocator();
    var owners = services.grow(ADDRESSES, allocator);
    var victim = services.mostLoaded(owners, allocator);
    var lost = ManyServices.addressesOf(victim, owners);
    long off = lab.powerOff(victim);
    Sleep.until(off + AFTERMATH.toNanos());
    var claims = services.claims(lost, off, victim.host().addresses().mac());
    lab.powerOn(victim);
    stage.settle();
    return Outcome.of(ManyServices.lastMillis(claims, off))
        .withMoves(1)
        .with("addresses lost (number)", lost.size())
        .must(
            claims.size() == lost.size(),
            (lost.size() - claims.size()) + " of " + lost.size() + " never announced again");
  }
}
