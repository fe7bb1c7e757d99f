package io.herald.dynamicpools.dhcp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.DhcpLease;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.IpRange;
import io.herald.model.net.MacAddress;
import io.herald.model.snapshot.ServiceKey;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Conversations with servers in 10.0.0.0/24. Addresses are written as their last number, so "OFFER
 * 100 1" is an offer of 10.0.0.100 by the server 10.0.0.1.
 */
class DhcpClientTest implements DhcpClient.Network {
  private static final String WEB = "default/web";
  private static final DhcpLease NEW = DhcpLease.requested(new MacAddress(1), WEB, Instant.EPOCH);
  private static final DhcpLease HELD = granted(NEW, "100", 120, "a");
  private static final DhcpLease OTHER =
      granted(DhcpLease.requested(new MacAddress(2), WEB, Instant.EPOCH), "150", 120, "b");
  private static final Map<String, DhcpLease> LEASES =
      Map.of(
          "new",
          NEW,
          "held",
          HELD,
          "expired",
          HELD.expiredAt(Instant.EPOCH),
          "assumed",
          NEW.withUnconfirmedAddress(ip("100")));

  private int transaction = 7;
  private final DhcpClient client = new DhcpClient("a", this, () -> transaction);
  private final NavigableSet<String> speakers = new TreeSet<>(List.of("a", "b"));
  private final List<String> sent = new ArrayList<>();
  private boolean planned;
  private long now;

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      first lease             | new     | OFFER 100 1, free 100, ACK 100 1 | DISCOVER, probe 100, REQUEST 100 1 | 100
      no server               | new     | wait, wait                       | DISCOVER, DISCOVER                 | none: no DHCP server answers
      a host has the address  | new     | OFFER 100 1, used 100, wait, wait, wait | DISCOVER, probe 100, DECLINE 100 1 | none: .*in use by the host.*
      wait after a DECLINE    | new     | OFFER 100 1, used 100, OFFER 101 1, wait, wait | DISCOVER, probe 100, DECLINE 100 1 | none
      address of this node    | new     | OFFER 11 1, OFFER 11 1           | DISCOVER, DECLINE 11 1             | none
      another Service has it  | new     | OFFER 150 1, used 150            | DISCOVER, probe 150, DECLINE 150 1 | none
      unusable, but free      | new     | OFFER 150 1, free 150, wait      | DISCOVER, probe 150, DISCOVER 151  | none
      outside the subnet      | new     | OFFER 300 1, wait, wait          | DISCOVER, DISCOVER                 | none: .*spec.dhcp.subnet.*
      another subnet is first | new     | OFFER 300 2, OFFER 100 1         | DISCOVER, probe 100                | none
      ACK without an offer    | new     | ACK 100 1                        | DISCOVER                           | none
      ACK for another address | new     | OFFER 100 1, free 100, ACK 11 1  | DISCOVER, probe 100, REQUEST 100 1 | none
      renewal                 | held    | ACK 100 1                        | REQUEST 100                        | 100
      NAK from a stranger     | held    | NAK 0 2, ACK 100 1               | REQUEST 100                        | 100
      lost database           | held    | wait, ACK 100 1                  | REQUEST 100, REQUEST 100 1         | 100
      only DISCOVER works     | held    | NAK 0 1, OFFER 100 1, ACK 100 1  | REQUEST 100, DISCOVER 100, REQUEST 100 1 | 100
      address answers ping    | assumed | wait, OFFER 101 1, ACK 100 1     | REQUEST 100, DISCOVER 100, REQUEST 100 1 | 100
      refused, with no offer  | held    | NAK 0 1, wait, wait              | REQUEST 100, DISCOVER 100, DISCOVER 100  | 100: .*refuses.*
      offer from a stranger   | held    | wait, wait, OFFER 101 2          | REQUEST 100, REQUEST 100 1, DISCOVER 100 | 100
      only a stranger answers | expired | ACK 100 2, wait, wait, wait, wait | REQUEST 100, REQUEST 100 1, DISCOVER 100, DISCOVER 100 | 100: .*turns to 10.0.0.2.*
      refused, with a stranger | held   | NAK 0 1, OFFER 101 2, OFFER 53 1 | REQUEST 100, DISCOVER 100, probe 53 | 100
      conflict                | held    | ACK 100 1, conflict 100, ACK 100 1, conflict 100 | REQUEST 100, REQUEST 100 | 100
      new reservation         | held    | NAK 0 1, OFFER 53 1, free 53, ACK 53 1 | REQUEST 100, DISCOVER 100, probe 53, REQUEST 53 1 | 53
      renumbering             | assumed | wait, OFFER 53 1, NAK 0 1, free 53, ACK 53 1 | REQUEST 100, DISCOVER 100, REQUEST 100 1, probe 53, REQUEST 53 1 | 53
      """)
  void conversation(String name, String lease, String events, String requests, String result) {
    start(LEASES.get(lease), OTHER);
    Stream.of(events.split(", ")).forEach(this::receive);

    assertThat(String.join(", ", sent)).isEqualTo(requests);
    DhcpLease after = client.leases().get(0).lease();
    String problem = after.attempt().problem();
    assertThat(
            after.address().map(DhcpClientTest::number).orElse("none")
                + (problem.isEmpty() ? "" : ": " + problem))
        .matches(result);
  }

  @ParameterizedTest
  @CsvSource({"120, 60", "1, 5", "4294967295, 120"})
  void renewingNodeDies_theNextOneRenewsAtTheUsualTime(long seconds, int renewal) {
    start(OTHER);
    client.update(pools(OTHER), List.of(granted(OTHER, "150", seconds, "b")), now);
    speakers.remove("b");

    pass(renewal * 1000L - 100);
    assertThat(sent).isEmpty();
    pass(100);
    assertThat(sent).containsExactly("REQUEST 150");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ACK 100 1", "NAK 0 1"})
  void replyToAnEarlierRenewal_isIgnored(String reply) {
    start(HELD);
    receive("ACK 100 1");
    int earlier = transaction++;
    pass(60_000);
    var before = client.leases();

    receive(reply, earlier);

    assertThat(sent).containsExactly("REQUEST 100", "REQUEST 100");
    assertThat(client.leases()).isEqualTo(before);
    receive("ACK 100 1");
    assertThat(client.leases()).as("the current renewal is still open").isNotEqualTo(before);
  }

  @Test
  void serverRefusesOneLease_isRemindedOfTheOthersBeforeItMakesAnOffer() {
    start(HELD, OTHER);
    client.update(pools(HELD, granted(OTHER, "150", 120, "b")), List.of(), now);

    receive("NAK 0 1");

    assertThat(sent).containsExactly("REQUEST 100", "REQUEST 150", "DISCOVER 100");
  }

  @Test
  void nodeThatGetsNoAnswer_passesTheTurnOn() {
    start(OTHER.failed("b", "no answer"));
    pass(600_000);

    assertThat(sent)
        .containsExactly("REQUEST 150", "REQUEST 150 1", "DISCOVER 150", "DISCOVER 150");
  }

  @Test
  void failuresOfADisconnectedNode_doNotOutrankAGrant() {
    assertThat(NEW.failed("z", "no answer").failed("z", "no answer").merge(HELD)).isEqualTo(HELD);
  }

  @ParameterizedTest
  @CsvSource({"false, false, true", "true, false, false", "false, true, false"})
  void unwantedLease_isReleased_unlessItIsAnnouncedOrWantedAgain(
      boolean announced, boolean returns, boolean released) {
    planned = announced;
    start(HELD);
    client.update(List.of(), List.of(), now);
    pass(7_000);
    client.update(returns ? pools(HELD) : List.of(), List.of(), now);
    pass(20_000);

    assertThat(sent.contains("RELEASE 100 1")).isEqualTo(released);
    assertThat(client.isEmpty()).isEqualTo(!returns);
  }

  @Test
  void identity_neverChanges() {
    MacAddress mac = new LeaseIdentity("home", "default").mac(ServiceKey.parse(WEB), 0);

    assertThat(mac).hasToString("5a:ed:16:c6:1d:13");
    assertThat(LeaseIdentity.hostName(DhcpLease.requested(mac, WEB, Instant.EPOCH)))
        .isEqualTo("herald-web-default-5aed16c61d13");
  }

  @Test
  void longestNames_fitIntoALabelAndARequest() {
    var lease =
        DhcpLease.requested(NEW.mac(), "n".repeat(63) + "/" + "s".repeat(63), Instant.EPOCH);
    var request =
        new DhcpRequest(DhcpRequest.Type.REQUEST, 7, 0, lease, HELD.address(), HELD.address());

    assertThat(LeaseIdentity.hostName(lease)).hasSize(63);
    assertThat(new String(request.encode(), StandardCharsets.ISO_8859_1))
        .contains(LeaseIdentity.hostName(lease));
  }

  private void start(DhcpLease... leases) {
    client.update(pools(leases), List.of(), now);
    pass(1_500);
  }

  private static List<DhcpPool> pools(DhcpLease... leases) {
    return List.of(
        new DhcpPool(
            "lan",
            Cidr.parse("10.0.0.0/24"),
            false,
            List.of(IpRange.of(ip("11"))),
            List.of(leases)));
  }

  private void receive(String event) {
    receive(event, transaction);
  }

  private void receive(String event, int inReplyTo) {
    String[] words = event.split(" ", -1);
    switch (words[0]) {
      case "wait" -> pass(4_000);
      case "conflict" -> client.onConflict(ip(words[1]), now);
      case "free" -> client.onProbe(ip(words[1]), Optional.empty(), now);
      case "used" -> client.onProbe(ip(words[1]), Optional.of(MacAddress.ZERO), now);
      default ->
          client.onReply(
              new DhcpReply(
                  DhcpReply.Type.valueOf(words[0]),
                  inReplyTo,
                  NEW.mac(),
                  ip(words[1]),
                  ip(words[2]),
                  MacAddress.ZERO,
                  120),
              now);
    }
  }

  private void pass(long millis) {
    for (long left = millis; left > 0; left -= 100) {
      now += 100;
      client.onTick(now, Instant.ofEpochMilli(now));
    }
  }

  private static DhcpLease granted(DhcpLease lease, String address, long seconds, String node) {
    return lease.granted(
        ip(address),
        new DhcpLease.Grant(ip("1"), MacAddress.ZERO, Instant.ofEpochSecond(seconds), seconds),
        node);
  }

  private static IpAddress ip(String number) {
    return new IpAddress(IpFamily.IPV4, 0, (10L << 24) + Long.parseLong(number));
  }

  private static String number(IpAddress address) {
    return Long.toString(address.low() & 0xffff);
  }

  @Override
  public NavigableSet<String> speakersOn(Cidr subnet) {
    return speakers;
  }

  @Override
  public Optional<String> send(Cidr subnet, DhcpRequest request) {
    sent.add(
        request.type()
            + Stream.concat(request.address().stream(), request.server().stream())
                .map(address -> " " + number(address))
                .collect(Collectors.joining()));
    return Optional.empty();
  }

  @Override
  public void probe(Cidr subnet, IpAddress address) {
    sent.add("probe " + number(address));
  }

  @Override
  public boolean isPlanned(IpAddress address) {
    return planned;
  }

  @Override
  public boolean isLocal(IpAddress address) {
    return address.equals(ip("11"));
  }
}
