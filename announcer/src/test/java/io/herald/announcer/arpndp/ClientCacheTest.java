package io.herald.announcer.arpndp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.util.List;
import java.util.Set;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;

class ClientCacheTest {

  private static final IpAddress ADDRESS = IpAddress.parse("192.168.1.210");
  private static final IpAddress OTHER = IpAddress.parse("192.168.1.211");

  private static ClientCache.Client client(int number) {
    return new ClientCache.Client(
        new IpAddress(IpFamily.IPV4, 0, 0x0a00_0000 + number), new MacAddress(number));
  }

  @Test
  void latestAsker_comesFirst() {
    ClientCache memory = new ClientCache(100);
    memory.remember(ADDRESS, client(1));
    memory.remember(ADDRESS, client(2));
    memory.remember(ADDRESS, client(3));
    memory.remember(ADDRESS, client(1));
    assertThat(memory.clientsOf(ADDRESS, 2)).containsExactly(client(1), client(3));
    assertThat(memory.clientsOf(OTHER, 2)).isEmpty();
    assertThat(memory.clientsOf(ADDRESS, 9)).containsExactly(client(1), client(3), client(2));
  }

  @Test
  void full_evictsTheOldestClient() {
    ClientCache memory = new ClientCache(2);
    memory.remember(ADDRESS, client(1));
    memory.remember(OTHER, client(1));
    memory.remember(OTHER, client(2));
    assertThat(memory.clientsOf(ADDRESS, 9)).isEmpty();
    assertThat(memory.clientsOf(OTHER, 9)).containsExactly(client(2), client(1));
  }

  @Test
  void flood_keepsTheLatestThirtyTwoOfAnAddress() {
    ClientCache memory = new ClientCache(8192);
    memory.remember(OTHER, client(1));
    for (int i = 0; i < 10_000; i++) {
      memory.remember(ADDRESS, client(i));
    }
    assertThat(memory.clientsOf(ADDRESS, 100)).hasSize(32).startsWith(client(9999));
    assertThat(memory.clientsOf(OTHER, 9))
        .describedAs("the flood evicts no client of another address")
        .containsExactly(client(1));
  }

  @Test
  void noCapacity_storesNothing() {
    ClientCache memory = new ClientCache(0);
    memory.remember(ADDRESS, client(1));
    assertThat(memory.clientsOf(ADDRESS, 9)).isEmpty();
  }

  @Test
  void forgottenAddress_isGone() {
    ClientCache memory = new ClientCache(2);
    memory.remember(OTHER, client(1));
    memory.remember(ADDRESS, client(1));
    memory.forget(ADDRESS);
    assertThat(memory.clientsOf(ADDRESS, 9)).isEmpty();
    memory.remember(OTHER, client(2));
    assertThat(memory.clientsOf(OTHER, 9))
        .describedAs("the forgotten address takes up no room")
        .containsExactly(client(2), client(1));
  }

  @Property(tries = 200)
  void anyRequests_asManyClientsAsFitAreKept(
      @ForAll @Size(max = 300) List<@IntRange(max = 60) Integer> askers,
      @ForAll @IntRange(max = 40) int capacity) {
    ClientCache memory = new ClientCache(capacity);
    for (int asker : askers) {
      memory.remember(asker % 2 == 0 ? ADDRESS : OTHER, client(asker / 2));
    }
    int listed = memory.clientsOf(ADDRESS, 99).size() + memory.clientsOf(OTHER, 99).size();
    assertThat(listed).isEqualTo(Math.min(capacity, Set.copyOf(askers).size()));
  }
}
