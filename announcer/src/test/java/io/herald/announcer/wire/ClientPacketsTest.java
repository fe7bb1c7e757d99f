package io.herald.announcer.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.health.forwarding.ClientWatch.Sample;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import io.herald.packets.frame.TcpSegment;
import io.herald.packets.frame.TransportPacket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what node "a" concludes from one packet that it receives and one that it sends. */
class ClientPacketsTest {
  /** The hosts of 192.0.2.0/24, whose pool begins at "web". */
  private static final List<String> HOSTS =
      List.of("client", "pod", "web", "private", "unread", "foreign", "routed");

  private static final Map<Long, ServicePort> PORTS =
      Map.of(
          1L, new ServicePort("TCP", 80),
          2L, new ServicePort("UDP", 514),
          3L, new ServicePort("SCTP", 9));
  private static final Map<String, Exposure> SERVICES =
      Map.of(
          "web", new Exposure(PORTS, false, List.of()),
          "foreign", new Exposure(PORTS, false, List.of()),
          "private", new Exposure(PORTS, true, List.of(Cidr.parse("198.51.100.0/24"))));
  private static final Map<String, Integer> FLAGS =
      Map.of(
          "syn", TcpSegment.SYN,
          "synack", TcpSegment.SYN | TcpSegment.ACK,
          "ack", TcpSegment.ACK,
          "data", TcpSegment.PSH | TcpSegment.ACK,
          "reset", TcpSegment.RST | TcpSegment.ACK);

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # case                        | received                 | sent, with its TTL         | result
          a SYN is dropped              | syn client 9 web 80      |                            | UNANSWERED
          data is dropped               | data client 9 web 80     |                            | UNANSWERED
          a datagram is dropped         | UDP client 9 web 514     |                            | UNANSWERED
          an SCTP packet is dropped     | SCTP client 9 web 9      |                            | UNANSWERED
          a BGP address                 | syn client 9 routed 80   |                            | UNANSWERED
          the forward chain rejects     | syn client 9 web 80      | reset web 80 client 9 64   | UNANSWERED
          only other datagrams pass     | UDP client 9 web 514     | UDP pod 7 client 53 63     | UNANSWERED
          a datagram returns to the LAN | UDP client 9 web 514     | UDP client 9 web 514 63    | UNANSWERED
          the pod accepts               | syn client 9 web 80      | synack web 80 client 9 63  | ACCEPTED
          the pod refuses               | syn client 9 web 80      | reset web 80 client 9 63   | SERVED
          another connection works      | syn client 9 web 80      | ack web 80 client 8 63     | SERVED
          a UDP server answers          | UDP client 9 web 514     | UDP web 514 client 7 63    | SERVED
          a UDP server never answers    | UDP client 9 web 514     | UDP client 9 pod 514 63    | SERVED
          an ACK needs no answer        | ack client 9 web 80      |                            | NO_CLIENTS
          a probe is dropped            | syn client 64000 web 80  |                            | NO_CLIENTS
          a scan of another port        | syn client 9 web 22      |                            | NO_CLIENTS
          a scan of another protocol    | UDP client 9 web 80      |                            | NO_CLIENTS
          a scan of a BGP address       | syn client 9 routed 22   |                            | NO_CLIENTS
          outside the source ranges     | syn client 9 private 80  |                            | NO_CLIENTS
          the ports are unknown         | syn client 9 unread 80   |                            | NO_CLIENTS
          another node's address        | syn client 9 foreign 80  |                            | NO_CLIENTS
          """)
  void packets(String name, String received, String sent, Sample result) {
    Plan plan =
        Plan.of(
                PlanVersion.NONE,
                List.of(
                    owned("web", "a"),
                    owned("private", "a"),
                    owned("unread", "a"),
                    owned("foreign", "b")),
                List.of(new IpRange(address("web"), address("routed"))))
            .withProbeTargets(List.of(new ProbeTarget(address("routed"), 80, Set.of())));
    var packets =
        new ClientPackets("a", plan, key -> Optional.ofNullable(SERVICES.get(key.name())));

    assertThat(
            packets.judge(
                List.of(packet(received + " 64")),
                sent == null ? List.of() : List.of(packet(sent))))
        .isEqualTo(result);
  }

  private static Assignment owned(String service, String node) {
    return new Assignment(
        address(service),
        new TreeSet<>(Set.of(new ServiceKey("default", service))),
        List.of(new Candidate(node, LinkSelection.ALL)),
        1);
  }

  private static IpAddress address(String host) {
    return IpAddress.parse("192.0.2." + (1 + HOSTS.indexOf(host)));
  }

  /** The source port stands for the content of a datagram. */
  private static TransportPacket packet(String text) {
    String[] words = text.split(" ");
    return new TransportPacket(
        FLAGS.containsKey(words[0]) ? "TCP" : words[0],
        address(words[1]),
        Integer.parseInt(words[2]),
        address(words[3]),
        Integer.parseInt(words[4]),
        Integer.parseInt(words[5]),
        FLAGS.getOrDefault(words[0], 0),
        words[0].equals("UDP") ? Integer.parseInt(words[2]) : 0);
  }
}
