package io.herald.model.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.snapshot.ServiceKey;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HashesTest {

  @Test
  void numberedNames_inAHalfFullTable_needFewProbes() {
    List<Object> keys = new ArrayList<>();
    for (String name : List.of("service-", "shop-", "after-restart-")) {
      IntStream.rangeClosed(1, 4000).forEach(i -> keys.add(new ServiceKey("default", name + i)));
    }

    assertThat(probes(keys)).isLessThan(2);
  }

  /** The addresses are consecutive, so modulo the table size the second pool overlaps the first. */
  @Test
  void addressesOfTwoPools_inAHalfFullTable_needFewProbes() {
    List<Object> keys = new ArrayList<>();
    for (int first : new int[] {0x0a000000, 0x0a000000 + 20_000}) {
      for (int i = 0; i < 5000; i++) {
        keys.add(new IpAddress(IpFamily.IPV4, 0, first + i));
      }
    }

    assertThat(probes(keys)).isLessThan(2);
  }

  /** Returns the average number of slots that linear probing examines to insert a key. */
  private static double probes(List<?> keys) {
    int size = 2 * keys.size();
    BitSet taken = new BitSet(size);
    long probes = 0;
    for (Object key : keys) {
      int place = Math.floorMod(key.hashCode(), size);
      probes++;
      while (taken.get(place)) {
        place = (place + 1) % size;
        probes++;
      }
      taken.set(place);
    }
    return (double) probes / keys.size();
  }

  @Test
  void seeded_namesWithEqualStringHashes_differ() {
    List<String> names = List.of("anan", "anc0", "c0an", "c0c0");

    assertThat(names.stream().map(String::hashCode).distinct()).hasSize(1);
    assertThat(names.stream().map(name -> Hashes.seeded("default", name)).distinct()).hasSize(4);
  }
}
