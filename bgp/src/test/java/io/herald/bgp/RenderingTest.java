package io.herald.bgp;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Run with {@code -Dherald.golden=write} to regenerate the golden files, and review the diff. */
class RenderingTest {

  private static final Path GOLDEN = Path.of("src/test/resources/rendering");

  static Set<String> cases() {
    return RoutingCases.ALL.keySet();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void routing_isRendered_asInTheGoldenFile(String name) throws IOException {
    Rendering rendering = Rendering.of(RoutingCases.ALL.get(name), Map.of(), Optional.empty());
    assertThat(rendering.problems()).isEmpty();
    Path file = GOLDEN.resolve(name + ".conf");
    if ("write".equals(System.getProperty("herald.golden"))) {
      Files.createDirectories(GOLDEN);
      Files.writeString(file, text(rendering.parts()));
    }
    assertThat(text(rendering.parts())).isEqualTo(Files.readString(file));
  }

  @Test
  void order_ofPeersAndRoutes_makesNoDifference() {
    for (NodeRouting routing : RoutingCases.ALL.values()) {
      var peers = new ArrayList<>(routing.peers());
      List<Route> routes = new ArrayList<>(routing.routes());
      Collections.reverse(peers);
      Collections.reverse(routes);
      NodeRouting turned =
          new NodeRouting(peers, routing.bfdProfiles(), routes, routing.extraConfiguration());
      assertThat(Rendering.of(turned, Map.of(), Optional.empty()))
          .isEqualTo(Rendering.of(routing, Map.of(), Optional.empty()));
    }
  }

  /** A user may add neighbors to the instance, and those get FRR's defaults. */
  @Test
  void instance_inTheNodesOwnFrr_changesNothingForOtherNeighbors() {
    NodeRouting plain = RoutingCases.ALL.get("plain");
    assertThat(text(Rendering.of(plain, Map.of(), Optional.empty(), false, false).parts()))
        .contains("router bgp 64512", Rendering.NO_IMPORT_CHECK)
        .doesNotContain("bgp default", "ebgp-requires-policy");
  }

  @Test
  void noPeers_needNoConfiguration() {
    assertThat(Rendering.of(NodeRouting.NONE, Map.of(), Optional.empty()).parts()).isEmpty();
  }

  /** Indents the text as FRR does, to make the files readable. */
  private static String text(List<Part> parts) {
    StringBuilder text = new StringBuilder();
    List<String> path = List.of();
    for (Part part : parts) {
      for (int depth = 0; depth < part.path().size() && !part.path().equals(path); depth++) {
        line(text, depth, part.path().get(depth));
      }
      path = part.path();
      int depth = path.size();
      for (String line : part.lines()) {
        depth -= line.startsWith("exit") ? 1 : 0;
        line(text, depth, line);
        depth += line.equals(part.key()) || line.startsWith("address-family") ? 1 : 0;
      }
    }
    return text.toString();
  }

  private static void line(StringBuilder text, int depth, String line) {
    text.append(" ".repeat(depth)).append(line).append('\n');
  }

  /** Without its marker, the neighbor would look foreign and be recreated repeatedly. */
  @Test
  void extraDescription_ofHeraldsNeighbor_isLeftOut_andNamed() {
    NodeRouting routing =
        new NodeRouting(
            List.of(Peers.at("tor", "10.0.0.1").peer()),
            List.of(),
            List.of(),
            """
            router bgp 64512
             neighbor 10.0.0.1 description rack 1
             neighbor 10.0.0.10 description rack 2
            """);
    Rendering rendering = Rendering.of(routing, Map.of(), Optional.empty());
    assertThat(rendering.refusedExtras())
        .singleElement()
        .asString()
        .contains("neighbor 10.0.0.1 description rack 1", "remove the line");
    assertThat(rendering.parts())
        .filteredOn(part -> part.kind() == Part.Kind.EXTRA)
        .singleElement()
        .satisfies(part -> assertThat(part.lines().get(0)).contains("10.0.0.10"));
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, '',  10.0.0.1-in,     10.0.0.1-in",
    "fd00::1,  '',  fd00::1-in,      fd00::1-in",
    "10.0.0.1, red, 10.0.0.1-red-in, 10.0.0.1-red-in",
    "10.0.0.1, red, 10.0.0.1-in,     herald-in",
    "10.0.0.1, '',  110.0.0.1-in,    herald-in"
  })
  void extraRouteMap_withMetalLbsName_filtersWhatTheNeighborSends(
      String address, String vrf, String defined, String used) {
    NodeRouting routing =
        new NodeRouting(
            List.of(Peers.at("tor", address).with(peer -> peer.vrf = vrf).peer()),
            List.of(),
            List.of(),
            "route-map " + defined + " permit 20\n");

    assertThat(Rendering.of(routing, Map.of(), Optional.empty()).parts())
        .filteredOn(part -> part.kind() == Part.Kind.SETTING)
        .flatMap(Part::lines)
        .filteredOn(line -> line.endsWith(" in"))
        .containsExactly("neighbor %s route-map %s in".formatted(address, used));
  }
}
