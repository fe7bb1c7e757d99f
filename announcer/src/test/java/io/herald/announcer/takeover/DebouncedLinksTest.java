package io.herald.announcer.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.report.IpConnectivity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DebouncedLinksTest {
  private static final Cidr IPV4 = Cidr.parse("192.0.2.1/24");
  private static final Cidr IPV6 = Cidr.parse("fe80::1/64");
  private static final Cidr LAN = Cidr.parse("192.0.2.0/24");
  private static final long A_MOMENT = IpConnectivity.GRACE_PERIOD.toNanos() / 2;

  private static final List<Link> WHOLE = List.of(link(true, List.of(IPV4, IPV6), List.of()));

  private static Link link(boolean carrier, List<Cidr> subnets, List<Cidr> unrouted) {
    return new Link(
        "eth0",
        2,
        MacAddress.parse("02:00:5e:00:53:01"),
        carrier,
        true,
        subnets,
        unrouted,
        List.of());
  }

  static Stream<List<Link>> losses() {
    Cidr everywhere = Link.DEFAULT_ROUTES.get(IpFamily.IPV4);
    return Stream.of(
        List.of(),
        List.of(link(false, List.of(IPV4, IPV6), List.of())),
        List.of(link(true, List.of(IPV6), List.of())),
        List.of(link(true, List.of(), List.of(everywhere))),
        List.of(link(true, List.of(IPV4, IPV6), List.of(LAN, everywhere))));
  }

  @ParameterizedTest
  @MethodSource("losses")
  void loss_countsOnlyWhenItLasts_recoveryCountsImmediately(List<Link> less) {
    DebouncedLinks links = new DebouncedLinks();
    assertThat(links.update(WHOLE, 0)).isEqualTo(WHOLE);
    assertThat(links.isWaiting()).isFalse();

    assertThat(links.update(less, 1)).isEqualTo(WHOLE);
    assertThat(links.isWaiting()).isTrue();
    assertThat(links.update(WHOLE, A_MOMENT)).isEqualTo(WHOLE);
    assertThat(links.isWaiting()).as("it was but a moment").isFalse();

    long again = 10 * A_MOMENT;
    assertThat(links.update(less, again)).isEqualTo(WHOLE);
    assertThat(links.update(less, again + A_MOMENT)).isEqualTo(WHOLE);
    assertThat(links.update(less, again + 2 * A_MOMENT)).isEqualTo(less);
    assertThat(links.isWaiting()).isFalse();
    assertThat(links.update(WHOLE, again + 2 * A_MOMENT + 1)).isEqualTo(WHOLE);
  }

  @ParameterizedTest
  @MethodSource("losses")
  void briefLosses_addUp(List<Link> less) {
    DebouncedLinks links = new DebouncedLinks();
    links.delayLosses(Duration.ofMillis(4800));
    List<Integer> reported = new ArrayList<>();

    for (int second = 0; second < 40; second++) {
      long now = Duration.ofSeconds(second).toNanos();
      if (!links.update(second % 5 == 0 ? WHOLE : less, now).equals(WHOLE)) {
        reported.add(second);
      }
    }

    assertThat(reported).containsExactly(38, 39);
  }

  @ParameterizedTest
  @MethodSource("losses")
  void missingFromTheStart_isNotTreatedAsALoss(List<Link> less) {
    DebouncedLinks links = new DebouncedLinks();
    assertThat(links.update(less, 0)).isEqualTo(less);
    assertThat(links.isWaiting()).isFalse();
  }
}
