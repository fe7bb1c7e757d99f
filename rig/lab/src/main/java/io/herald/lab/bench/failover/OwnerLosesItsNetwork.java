package io.herald.lab.bench.failover;

import io.herald.lab.bench.Stage;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.List;

/**
 * F13: the owner's node has a carrier and a speaker, but no address or no route, so it would answer
 * for traffic that it cannot forward. If this lasts only a tenth of a second, as when a DHCP client
 * restarts, no address may move.
 */
final class OwnerLosesItsNetwork {
  private static final List<String> LOSSES =
      List.of("ip -4 address flush dev eth0", "ip route flush dev eth0");

  private static final String SAVE =
      "cd $(mktemp -d) && ip address save dev eth0 >a && ip -4 route save dev eth0 >r && ";

  /** Errors are ignored, because the kernel may already have restored some entries itself. */
  private static final String RESTORE =
      "; ip address restore <a; ip -4 route restore <r; rm -r $PWD; true";

  private static final Duration AFTERMATH = Duration.ofSeconds(3);
  private static final Duration MOMENT = Duration.ofMillis(100);

  private OwnerLosesItsNetwork() {}

  static Scenario scenario() {
    return new Scenario(
        "F13",
        "owner loses its IP address or its routes",
        Target.worst("another node ≤ 500 ms; 0.1 s without moves nothing", 500),
        /* runs= */ 10,
        Scenario.Setup.THREE_NODES,
        OwnerLosesItsNetwork::run);
  }

  private static Outcome run(Stage stage, int number) {
    var loss = LOSSES.get(number % LOSSES.size());
    var victim = stage.victimBesideAllocator();
    Outcome outcome;
    try (var watch = Watch.start(stage.lab(), victim.addresses())) {
      lose(victim.node(), loss, AFTERMATH);
      var observed = watch.stop();
      outcome =
          Outcome.of(observed)
              .must(observed.mostMoves() == 1, "moved " + observed.mostMoves() + " times");
    }
    stage.settle();
    var owners = stage.owners();
    lose(victim.node(), loss, MOMENT);
    stage.settle();
    return outcome.must(stage.owners().equals(owners), "moved for a tenth of a second");
  }

  private static void lose(Node node, String loss, Duration length) {
    node.namespace()
        .run("bash", "-c", SAVE + loss + "; sleep " + length.toMillis() / 1000.0 + RESTORE)
        .orThrow(loss);
  }
}
