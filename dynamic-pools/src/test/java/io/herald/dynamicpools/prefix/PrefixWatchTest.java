package io.herald.dynamicpools.prefix;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.PoolNetwork;
import io.herald.model.net.Cidr;
import io.herald.model.net.MacAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node on a link with two routers, which advertise when they change and when they are asked. */
class PrefixWatchTest {
  private final PrefixWatch watch = new PrefixWatch();
  private final List<Cidr> addresses = new ArrayList<>();
  private final StringBuilder history = new StringBuilder();
  private Optional<Cidr> current = Optional.empty();
  private int solicitations;
  private long now;

  /**
   * Each phase has its seconds, and then the prefixes of each router as letters. A router with "-"
   * advertises no prefix, and one with "." is silent. The third is not a default router.
   */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      the prefix is replaced           | 40 b                                     | ab
      a prefix is added                | 40 ab, 600 ab                            | ab
      the router is replaced           | 40 . b                                   | ab
      the line is down                 | 600 -, 60 a                              | a
      it returns with another prefix   | 600 -, 40 b                              | ab
      the old prefix returns           | 100 b, 40 a                              | aba
      one stray advertisement          | 1 a b, 600 a                             | a
      the same, with the router down   | 1 . b, 600 .                             | a
      a stray router that stays        | 600 a b                                  | a
      the same, and a short withdrawal | 100 a b, 20 - b, 100 a b                 | a
      a stray router during a change   | 100 a b, 60 c b                          | ac
      a stray host during an outage    | 100 a . b, 45 - . b, 60 c . b            | abc
      the prefix flaps                 | 25 b, 2 a, 25 b, 2 a, 25 b, 600 a        | a
      a stray router flaps             | 20 . b, 15 ., 20 . b, 15 ., 20 . b, 60 a | a
      """)
  void advertisements(String name, String phases, String followed) {
    run("600 a");
    Stream.of(phases.split(", ")).forEach(this::run);

    assertThat(history).hasToString(followed);
  }

  @Test
  void steadyLink_getsNoSolicitations() {
    run("60 a");
    solicitations = 0;
    run("3600 a");

    assertThat(solicitations).isZero();
  }

  @ParameterizedTest
  @CsvSource({"1, 2, 2000::/3, a", "2, 2, 2000::/3, a", "2, 1, 2000::/3, b", "3, 0, fc00::/7, a"})
  void newPrefix_needsMostNodesAndMustBeAllowed(int seeing, int blind, String within, char chosen) {
    List<List<ObservedPrefix>> nodes = new ArrayList<>(Collections.nCopies(blind, List.of()));
    nodes.addAll(
        Collections.nCopies(
            seeing, List.of(new ObservedPrefix(prefix('b'), MacAddress.ZERO, 0, true, true))));

    assertThat(PrefixVote.choose(Optional.of(prefix('a')), Cidr.parse(within), nodes))
        .contains(prefix(chosen));
    assertThat(PrefixVote.withoutMajority(prefix(chosen), Cidr.parse(within), nodes))
        .isEqualTo(seeing <= blind ? Optional.of(prefix('b')) : Optional.empty());
  }

  private void run(String phase) {
    String[] words = phase.split(" ", -1);
    boolean asked = true;
    for (int second = 0; second < Integer.parseInt(words[0]); second++) {
      now += 1000;
      for (int router = 1; asked && router < words.length; router++) {
        advertise(router, words[router]);
      }
      asked = watch.onTick(now);
      solicitations += asked ? 1 : 0;
      Optional<Cidr> next =
          PrefixVote.choose(current, PoolNetwork.Prefix.GLOBAL, List.of(watch.observedPrefixes()));
      if (!next.equals(current)) {
        current = next;
        history.append(next.orElseThrow().toString().charAt("2001:db8:".length()));
      }
    }
  }

  private void advertise(int router, String letters) {
    if (!letters.equals(".")) {
      Set<Cidr> prefixes =
          letters
              .replace("-", "")
              .chars()
              .mapToObj(PrefixWatchTest::prefix)
              .collect(Collectors.toSet());
      watch.onAdvertisement(
          new RouterAdvertisement(new MacAddress(router), router < 3, prefixes), now);
      // The kernel keeps its addresses for hours.
      addresses.addAll(prefixes);
      watch.updateAddresses(addresses, now);
    }
  }

  private static Cidr prefix(int letter) {
    return Cidr.parse("2001:db8:%c::/64".formatted(letter));
  }
}
