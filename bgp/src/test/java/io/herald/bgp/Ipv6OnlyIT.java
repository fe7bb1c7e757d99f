package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.net.Cidr;
import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node without any IPv4 address, and a BGPPeer with only the required fields. */
@NeedsRoot
class Ipv6OnlyIT {

  private static final String PREFIX = "2001:db8::1/128";
  private static final Duration HOLD = Duration.ofSeconds(3);

  @TempDir Path folder;

  @Test
  void node_hasASession_andIsDroppedAfterTheHoldTimeWhenItFallsSilent() {
    Prerequisites.require(RealFrr.isInstalled(), "install Debian's frr");
    Prerequisites.require(Bird.isInstalled(), "install Debian's bird2");
    try (Namespace node = new Namespace("node6");
        Namespace lan = new Namespace("lan6")) {
      node.ip("link add e0 type veth peer name e0 netns " + lan.name);
      node.ip("link set e0 up");
      lan.ip("link set e0 up");
      node.ip("addr add fd07::1/64 dev e0 nodad");
      lan.ip("addr add fd07::2/64 dev e0 nodad");
      Bird bird =
          new Bird(
              lan,
              folder.resolve("bird"),
              """
              protocol bgp p_six {
                local fd07::2 as 65001; neighbor fd07::1 as 64512;
                ipv6 { import all; export none; };
                connect delay time 1; connect retry time 1; error wait time 1, 2;
              }
              """);
      RealFrr frr = new RealFrr(node, folder.resolve("frr"));
      FrrSettings usual = FrrSettings.of(frr.sockets, "node", true);
      FrrSettings settings =
          new FrrSettings(
              usual.sockets(),
              usual.exclusive(),
              usual.pollInterval(),
              usual.answerTimeout(),
              usual.retryInterval(),
              () -> Optional.of(RouterId.of("node")));
      Recorder recorder = new Recorder();
      try (Router router = FrrRouter.start(settings, recorder)) {
        router.apply(
            new NodeRouting(
                List.of(
                    Peers.at("six", "fd07::2")
                        .with(peer -> peer.holdTime = Optional.of(HOLD))
                        .with(peer -> peer.keepaliveTime = Optional.of(HOLD.dividedBy(3)))
                        .peer()),
                List.of(),
                List.of(new Route(Cidr.parse(PREFIX), 0, Set.of(), Set.of("six"), 0)),
                ""));
        await()
            .atMost(Duration.ofSeconds(20))
            .untilAsserted(
                () ->
                    assertThat(bird.route(PREFIX, "six"))
                        .as(
                            () ->
                                recorder.sessionsByPeer()
                                    + "\n"
                                    + bird.ask("show protocols all p_six"))
                        .isNotEmpty());

        frr.silence("bgpd");
        long since = System.nanoTime();
        await()
            .atMost(HOLD.multipliedBy(4))
            .pollInterval(Duration.ofMillis(50))
            .untilAsserted(
                () ->
                    assertThat(bird.route(PREFIX, "six"))
                        .as(() -> bird.ask("show protocols all p_six"))
                        .isEmpty());
        // The hold time counts from the last keepalive, which may be a second old.
        assertThat(Duration.ofNanos(System.nanoTime() - since))
            .isGreaterThan(HOLD.multipliedBy(2).dividedBy(3).minusMillis(200));
      }
    }
  }
}
