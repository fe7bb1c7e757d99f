package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConfigDiffTest {

  private static final Route OLD = RoutingCases.route("192.0.2.1/32", 0, "65000:1", "tor");
  private static final Route NEW = RoutingCases.route("192.0.2.1/32", 0, "65000:2", "tor");

  private static List<Part> parts(long asn, Route... routes) {
    return Rendering.of(
            new NodeRouting(
                List.of(Peers.at("tor", "10.0.0.1").with(peer -> peer.myAsn = asn).peer()),
                List.of(),
                List.of(routes),
                ""),
            Map.of(),
            Optional.empty())
        .parts();
  }

  /** Returns the steps, without the numbers that identify routes. */
  private static List<String> steps(List<Part> present, List<Part> wanted) {
    return ConfigDiff.between(present, wanted).all().stream()
        .filter(change -> change.part().kind() != Part.Kind.SETTING)
        .map(
            change ->
                (change.desired().isEmpty() ? "- " : change.old().isEmpty() ? "+ " : "~ ")
                    + change.desired().or(change::old).orElseThrow().key())
        .map(
            step ->
                step.replaceAll("herald-\\d+", "herald-N").replaceAll("permit \\d+", "permit N"))
        .toList();
  }

  @Test
  void sameConfiguration_needsNothing() {
    List<Part> shuffled = new java.util.ArrayList<>(parts(64512, OLD));
    Collections.reverse(shuffled);
    assertThat(steps(shuffled, parts(64512, OLD))).isEmpty();
  }

  @Test
  void oneMoreOfThousandRoutes_isOneLine() {
    Route[] routes =
        IntStream.rangeClosed(0, 1000)
            .mapToObj(i -> "10.100." + i / 250 + "." + i % 250 + "/32")
            .map(prefix -> RoutingCases.route(prefix, 0, "", "tor"))
            .toArray(Route[]::new);
    List<Part> before = parts(64512, Arrays.copyOf(routes, 1000));
    assertThat(ConfigDiff.between(before, parts(64512, routes)).all())
        .singleElement()
        .satisfies(change -> assertThat(change.desired().orElseThrow().lines()).hasSize(1));
  }

  @Test
  void newAttributes_areAdded_beforeTheOldOnesAreRemoved() {
    assertThat(steps(parts(64512, OLD), parts(64512, NEW)))
        .containsExactly(
            "+ route-map herald-to-tor permit N",
            "+ route-map herald-N permit N",
            "~ router bgp 64512 network 192.0.2.1/32",
            "- route-map herald-to-tor permit N",
            "- route-map herald-N permit N");
  }

  @Test
  void lastRoute_isWithdrawn_beforeItsDependenciesAreRemoved() {
    assertThat(steps(parts(64512, OLD), parts(64512)).get(0))
        .isEqualTo("- router bgp 64512 network 192.0.2.1/32");
  }

  @Test
  void differentAs_removesTheOldInstanceFirst() {
    assertThat(steps(parts(64512, OLD), parts(64513, OLD)))
        .containsExactly(
            "- router bgp 64512 neighbor 10.0.0.1",
            "- router bgp 64512",
            "+ router bgp 64513",
            "+ router bgp 64513 network 192.0.2.1/32",
            "+ router bgp 64513 neighbor 10.0.0.1");
  }
}
