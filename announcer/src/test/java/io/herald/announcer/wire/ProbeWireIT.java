package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.herald.model.testing.NeedsRoot;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Node A probes node B, which forwards a Service's addresses to a pod, with real frames. */
@NeedsRoot
class ProbeWireIT {
  private static final String V4 = "192.168.1.210";
  private static final String V6 = "2001:db8::210";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Port 80 leads to the pod's server, 81 to a closed port of the pod; the node rejects 82. */
  private static final String RULES =
      """
      table inet service {
        chain translate {
          type nat hook prerouting priority -100;
          ip daddr 192.168.1.210 meta l4proto { tcp, udp } th dport { 80, 81 } dnat ip to 10.42.0.2;
          ip6 daddr 2001:db8::210 meta l4proto { tcp, udp } th dport { 80, 81 } dnat ip6 to fd42::2;
        }
        chain refuse {
          type filter hook prerouting priority -150;
          tcp dport 82 reject with tcp reset;
        }
      }
      """;

  @Test
  void nodeForwardsToAPod_probesAreAnsweredWithoutAConnection() {
    try (Lan lan = new Lan();
        Namespace pod = Namespace.create("pod");
        Agent server = Agent.start(pod, ListenerAgent.class, "80");
        Agent prober =
            Agent.start(
                lan.a.inside("setpriv", "--bounding-set", "-all,+net_raw"), WireAgent.class)) {
      Lan.awaitLinks(prober);
      forward(lan.b, pod);
      prober.ask("pools 192.168.1.200-192.168.1.220 2001:db8::200-2001:db8::2ff");

      int id = 0;
      for (int port : List.of(82, 81, 80)) {
        syn(prober, ++id, "192.168.1.1", V4, port);
        syn(prober, ++id, "2001:db8::1", V6, port);
      }

      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () ->
                  assertThat(prober.events())
                      .filteredOn(event -> event.startsWith("reply"))
                      .containsOnly(
                          reply(1, false),
                          reply(2, false),
                          reply(3, true),
                          reply(4, true),
                          reply(5, true),
                          reply(6, true)));
      await().atMost(TIMEOUT).until(() -> pod.exec("ss", "-Htn", "state", "syn-recv").isEmpty());
      assertThat(server.events()).isEmpty();
      assertThat(counter(lan.a, "TcpExtTCPMinTTLDrop")).as("dropped replies").isGreaterThan(1);
      assertThat(counter(lan.a, "TcpOutRsts")).as("resets by the prober's kernel").isZero();
      assertThat(lan.a.neighbor(V4) + lan.a.neighbor(V6)).as("ARP and NDP").isEmpty();
    }
  }

  @Test
  void clientsOfANode_areSeenAsServedOnlyWhileItForwards() {
    try (Lan lan = new Lan();
        Namespace pod = Namespace.create("pod");
        Agent server = Agent.start(pod, ListenerAgent.class, "80");
        Agent watch =
            Agent.start(
                lan.b.inside("setpriv", "--bounding-set", "-all,+net_raw"), WireAgent.class)) {
      Lan.awaitLinks(watch);
      forward(lan.b, pod);
      lan.a.ip("route add " + V4 + " via 192.168.1.2");
      lan.a.ip("route add " + V6 + " via 2001:db8::2");

      for (String address : List.of(V4, V6)) {
        awaitSample(watch, lan.a, "udp", address, "SERVED");
        awaitSample(watch, lan.a, "tcp", address, "ACCEPTED");
      }
      assertThat(server.events()).isNotEmpty();

      lan.b.exec(
          "nft", "add chain inet service f { type filter hook forward priority 0; policy drop; }");
      for (String address : List.of(V4, V6)) {
        awaitSample(watch, lan.a, "udp", address, "UNANSWERED");
        awaitSample(watch, lan.a, "tcp", address, "UNANSWERED");
      }
    }
  }

  /** Lets a client send to port 80, at which the pod accepts TCP and never answers UDP. */
  private static void awaitSample(
      Agent watch, Namespace client, String protocol, String address, String expected) {
    String send = "timeout 0.2 bash -c 'echo hello >/dev/%s/%s/80' || true";
    await()
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              watch.ask("clients " + address);
              client.exec("sh", "-c", send.formatted(protocol, address));
              assertThat(watch.ask("clients " + address))
                  .as(protocol + address)
                  .isEqualTo(expected);
            });
  }

  private static void forward(Namespace node, Namespace pod) {
    node.exec("sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1");
    // Neighbor solicitations for forwarded packets need a link-local address that has passed DAD.
    node.exec("sysctl", "-qw", "net.ipv6.conf.default.accept_dad=0");
    pod.exec("sysctl", "-qw", "net.ipv6.conf.default.accept_dad=0");
    node.ip("link add veth0 type veth peer name eth0 netns " + pod.name());
    node.ip("addr add 10.42.0.1/24 dev veth0");
    node.ip("addr add fd42::1/64 dev veth0 nodad");
    node.ip("link set veth0 up");
    pod.ip("addr add 10.42.0.2/24 dev eth0");
    pod.ip("addr add fd42::2/64 dev eth0 nodad");
    pod.ip("link set eth0 up");
    pod.ip("route add default via 10.42.0.1");
    pod.ip("route add default via fd42::1");
    node.exec("nft", RULES);
  }

  private static void syn(Agent prober, int id, String source, String address, int port) {
    String command = "syn %d %s %s %s %d".formatted(id, source, Lan.MAC_B, address, port);
    assertThat(prober.ask(command)).isEqualTo("true");
  }

  private static String reply(int id, boolean forwarded) {
    return "reply " + id + " " + Lan.MAC_B + " " + forwarded;
  }

  private static long counter(Namespace namespace, String name) {
    return Long.parseLong(
        namespace.exec("nstat", "-asz", name).replaceAll("(?s).*" + name + " +(\\d+).*", "$1"));
  }
}
