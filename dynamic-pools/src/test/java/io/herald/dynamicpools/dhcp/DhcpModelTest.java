package io.herald.dynamicpools.dhcp;

import static io.herald.dynamicpools.dhcp.ModelServer.ip;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.DhcpLease;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.MacAddress;
import io.herald.model.testing.FixedSeeds;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the speakers' clients against servers that lose, delay, refuse and forget. */
@Tag("slow")
class DhcpModelTest {
  private static final int FIVE_MINUTES = 300;
  private static final long TICK = 250;

  private record Delivery(long at, Runnable action) {}

  private final Map<String, DhcpClient> clients = new TreeMap<>();
  private final List<ModelServer> servers = new ArrayList<>();
  private final Map<MacAddress, DhcpLease> leases = new LinkedHashMap<>();
  private final Map<IpAddress, MacAddress> hosts = new HashMap<>();
  private final Map<MacAddress, Long> declinedAt = new HashMap<>();
  private final PriorityQueue<Delivery> inFlight =
      new PriorityQueue<>(Comparator.comparingLong(Delivery::at));
  private final Random random = new Random(0);
  private String subnet = "10.0.0.0/24";
  private List<IpRange> fixedPool = List.of();
  private double loss;
  private int maxDelay = 500;
  private long now;

  static LongStream seeds() {
    long first = FixedSeeds.seedOr(1);
    return LongStream.range(first, first + Integer.getInteger("herald.sequences", 20));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void afterEveryFault_eachServiceHasAValidLeaseWithinFiveMinutes(long seed) {
    ModelServer server = start(seed);
    pass(FIVE_MINUTES);
    assertValid(server);
    for (int round = 0; round < 4; round++) {
      switch (random.nextInt(4)) {
        case 0 -> server.bindings.keySet().removeAll(leases.keySet());
        case 1 -> {
          server.running = false;
          server = addServer(random.nextBoolean() ? 100 : 150);
        }
        case 2 -> {
          // The address goes to a host that is off, so only the server knows of it.
          server.bindings.put(
              new MacAddress(1000 + round), server.bindings.remove(new MacAddress(1)));
        }
        default -> {
          loss = random.nextDouble();
          maxDelay = 6000;
          pass(random.nextInt(600));
          loss = 0;
          maxDelay = 500;
        }
      }
      pass(FIVE_MINUTES);
      assertValid(server);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void mistakenConfiguration_tiesUpAtMostOneFreeAddressForEachService(long seed) {
    subnet = seed % 2 == 0 ? "10.0.0.240/28" : subnet;
    fixedPool = seed % 2 == 0 ? List.of() : List.of(IpRange.parse("10.0.0.0/24"));
    ModelServer server = start(seed);
    loss = 0.2;
    maxDelay = 6000;

    pass(4 * FIVE_MINUTES);

    assertThat(hosts.keySet()).containsAll(server.declined);
    assertThat(server.bindings).isNotEmpty().hasSizeLessThanOrEqualTo(leases.size());
    assertThat(leases.values()).allMatch(lease -> lease.address().isEmpty());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void strayServer_changesNothingWhileTheOwnOneAnswers(long seed) {
    ModelServer own = start(seed);
    pass(FIVE_MINUTES);
    Map<MacAddress, IpAddress> before = Map.copyOf(own.bindings);
    addServer(random.nextBoolean() ? 100 : 150);
    loss = 0.1;

    pass(4 * FIVE_MINUTES);
    loss = 0;
    pass(FIVE_MINUTES);

    assertValid(own);
    assertThat(own.bindings).isEqualTo(before);
  }

  @Test
  void fixedPoolCoversPartOfTheRange_servicesGetOtherAddresses() {
    fixedPool = List.of(IpRange.parse("10.0.0.90-10.0.0.119"));
    ModelServer server = start(1);
    server.minSeconds = 0;

    pass(FIVE_MINUTES);

    assertValid(server);
  }

  @Test
  void hostAnswersForEveryAddress_costsOneDeclineOfEachNode() {
    ModelServer server = start(1);
    IntStream.range(1, 255).forEach(host -> hosts.put(ip(host), new MacAddress(999)));

    pass(4 * FIVE_MINUTES);

    assertThat(server.declined).hasSizeBetween(1, clients.size());
  }

  private ModelServer start(long seed) {
    random.setSeed(new Random(seed).nextLong());
    for (int node = random.nextInt(3); node >= 0; node--) {
      clients.put("n" + node, new DhcpClient("n" + node, new Lan("n" + node), random::nextInt));
    }
    for (int service = 1 + random.nextInt(8); service > 0; service--) {
      leases.put(
          new MacAddress(service),
          DhcpLease.requested(new MacAddress(service), "default/s" + service, Instant.EPOCH));
    }
    for (int host = random.nextInt(3); host > 0; host--) {
      hosts.put(ip(100 + random.nextInt(10)), new MacAddress(500 + host));
    }
    replicate();
    return addServer(100);
  }

  private ModelServer addServer(int first) {
    var server =
        new ModelServer(
            servers.size() + 1,
            first,
            List.of(120L, 864_000L, 0xffff_ffffL).get(random.nextInt(3)));
    server.authoritative = random.nextBoolean();
    server.minSeconds = random.nextInt(4) == 0 ? 3 : 0;
    servers.add(server);
    return server;
  }

  private void assertValid(ModelServer server) {
    for (DhcpLease lease : leases.values()) {
      assertThat(lease.grant().map(DhcpLease.Grant::server)).as("%s", lease).contains(server.id);
      assertThat(lease.address().orElseThrow())
          .as("%s", lease)
          .isEqualTo(server.bindings.get(lease.mac()))
          .matches(address -> !hosts.containsKey(address));
      assertThat(lease.isExpired(Instant.ofEpochMilli(now))).as("%s", lease).isFalse();
    }
  }

  private void pass(int seconds) {
    for (long end = now + seconds * 1000L; now < end; now += TICK) {
      while (!inFlight.isEmpty() && inFlight.peek().at() <= now) {
        inFlight.remove().action().run();
      }
      clients.values().forEach(client -> client.onTick(now, Instant.ofEpochMilli(now)));
      if (now % 1000 == 0) {
        replicate();
      }
    }
  }

  private void replicate() {
    clients
        .values()
        .forEach(
            client ->
                client
                    .leases()
                    .forEach(
                        known ->
                            leases.merge(known.lease().mac(), known.lease(), DhcpLease::merge)));
    var pool =
        new DhcpPool("lan", Cidr.parse(subnet), false, fixedPool, List.copyOf(leases.values()));
    clients.values().forEach(client -> client.update(List.of(pool), List.of(), now));
  }

  private void deliver(Runnable action) {
    if (random.nextDouble() >= loss) {
      inFlight.add(new Delivery(now + random.nextInt(maxDelay), action));
    }
  }

  /** The network as one node sees it. It checks every message against the rules for DECLINE. */
  private final class Lan implements DhcpClient.Network {
    private final String node;

    Lan(String node) {
      this.node = node;
    }

    @Override
    public Optional<String> send(Cidr network, DhcpRequest request) {
      MacAddress mac = request.lease().mac();
      assertThat(now - declinedAt.getOrDefault(mac, -10_000L))
          .as("the wait after a DECLINE")
          .isGreaterThanOrEqualTo(10_000);
      if (request.type() == DhcpRequest.Type.DECLINE) {
        assertThat(request.address().orElseThrow())
            .matches(address -> hosts.containsKey(address) || isPlanned(address), "is in use");
        declinedAt.put(mac, now);
      }
      for (ModelServer server : servers) {
        deliver(
            () ->
                server
                    .answer(request)
                    .ifPresent(reply -> deliver(() -> clients.get(node).onReply(reply, now))));
      }
      return Optional.empty();
    }

    @Override
    public void probe(Cidr network, IpAddress address) {
      inFlight.add(
          new Delivery(
              now + TICK,
              () ->
                  clients
                      .get(node)
                      .onProbe(address, Optional.ofNullable(hosts.get(address)), now)));
    }

    @Override
    public NavigableSet<String> speakersOn(Cidr network) {
      return new TreeSet<>(clients.keySet());
    }

    @Override
    public boolean isPlanned(IpAddress address) {
      return leases.values().stream()
          .anyMatch(lease -> lease.address().equals(Optional.of(address)));
    }

    @Override
    public boolean isLocal(IpAddress address) {
      return false;
    }
  }
}
