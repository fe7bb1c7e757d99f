package io.herald.allocator.allocation;

import static io.herald.model.testing.Pools.pool;
import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.Pools;
import io.herald.model.testing.ServiceBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Three Services share an address, and the allocator sees their edits one at a time. */
class SharingGraceTest {

  private static final String SHARED = "10.0.0.1";
  private static final List<String> NAMES = List.of("s0", "s1", "s2");

  private final Apiserver api = Apiserver.with(Pools.permissive(pool("p", "10.0.0.1-10.0.0.9")));

  private void share(UnaryOperator<ServiceBuilder> spec) {
    for (int i = 0; i < NAMES.size(); i++) {
      api.apply(
          spec.apply(
              service(NAMES.get(i)).sharing("k").ports(80 + i).selector(Map.of("app", "a"))));
    }
    passAfter(0);
    passAfter(0);
    api.published();
  }

  private int passAfter(int seconds) {
    api.nanos = OptionalLong.of(api.nanos.orElse(0) + Duration.ofSeconds(seconds).toNanos());
    return api.reconcile();
  }

  private static Arguments edit(
      String name,
      UnaryOperator<ServiceBuilder> before,
      BiFunction<ServiceBuilder, Integer, ServiceBuilder> change) {
    return Arguments.of(name, before, change);
  }

  static Stream<Arguments> edits() {
    return Stream.of(
        edit("policy", spec -> spec, (spec, index) -> spec.local()),
        edit("key", spec -> spec, (spec, index) -> spec.sharing("new")),
        edit(
            "requested address",
            spec -> spec.loadBalancerIp(SHARED),
            (spec, index) -> spec.local()),
        edit("selector", ServiceBuilder::local, (spec, index) -> spec.selector(Map.of("app", "b"))),
        edit("rotated ports", spec -> spec, (spec, index) -> spec.ports(80 + (index + 1) % 3)),
        edit(
            "several addresses",
            spec -> spec.annotation("herald.io/addresses", "2"),
            (spec, index) -> spec.sharing("new")));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("edits")
  void allAreEdited_oneEveryFourSeconds_nothingIsWrittenAndAllStayAnnounced(
      String name,
      UnaryOperator<ServiceBuilder> before,
      BiFunction<ServiceBuilder, Integer, ServiceBuilder> change) {
    share(before);
    var announced = api.announced;
    for (int index : List.of(1, 0, 2)) {
      api.apply(change.apply(api.edit(NAMES.get(index)), index));
      assertThat(passAfter(0) + passAfter(4)).isZero();
      assertThat(api.announced).isEqualTo(announced);
    }
    assertThat(passAfter(60)).isZero();
    assertThat(api.announced("s0")).contains(SHARED);
    assertThat(api.published()).isEmpty();
  }

  @Test
  void lastingConflict_movesTheEditedServiceAfterFiveSeconds() {
    share(spec -> spec);
    api.apply(api.edit("s0").sharing("new"));
    assertThat(passAfter(0) + passAfter(4)).isZero();

    assertThat(passAfter(1)).isOne();
    assertThat(api.status("s0")).containsExactly("10.0.0.2");
    assertThat(api.status("s1")).containsExactly(SHARED);
  }

  @Test
  void editAlsoRequestsAnotherAddress_movesAtOnce() {
    share(spec -> spec);
    api.apply(api.edit("s0").sharing("new").loadBalancerIp("10.0.0.7"));

    passAfter(0);

    assertThat(api.status("s0")).containsExactly("10.0.0.7");
  }

  @Test
  void serviceIsAddedDuringTheChange_waitsAndThenShares() {
    share(spec -> spec);
    api.apply(api.edit("s0").sharing("new"), service("added").sharing("new").ports(90));
    assertThat(passAfter(0)).isZero();

    api.apply(api.edit("s1").sharing("new"), api.edit("s2").sharing("new"));
    passAfter(1);

    assertThat(api.status("added")).containsExactly(SHARED);
  }

  @Test
  void anotherServicesStatusNamesTheAddress_theEditedServiceIsJudgedAtOnce() {
    share(spec -> spec);
    api.apply(
        api.edit("s0").sharing("new"),
        service("restored").sharing("k").ports(80).assigned("p", SHARED));

    passAfter(0);

    assertThat(api.status("s0")).containsExactly("10.0.0.2");
  }
}
