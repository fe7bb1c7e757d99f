package io.herald.datapath.connections.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.noderules.NodeRulesAddress.OtherPods;
import io.herald.model.noderules.NodeRulesAddress.PodNodes;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VacatedAddressesTest {
  private static final IpAddress ADDRESS = IpAddress.parse("10.9.0.1");

  /** The last column is the number of pods to ping, and is empty if the address is left alone. */
  @ParameterizedTest
  @CsvSource({
    // node, policy Local, probed, unready pods, pings
    "other,   true,  true,  1, 0",
    "other,   true,  false, 1, 0",
    "other,   false, true,  1, ",
    "owner,   true,  true,  1, ",
    "running, true,  true,  1, ",
    "unready, true,  true,  2, 2",
    "unready, true,  false, 2, ",
    "unready, true,  true,  0, ",
    "unready, true,  true,  9, "
  })
  void address_isVacated_ifNoPodOfTheNodeMayRun(
      String node, boolean local, boolean probed, int unready, Integer pings) {
    var pods =
        Stream.iterate(IpAddress.parse("10.244.0.1"), IpAddress::next)
            .limit(unready)
            .collect(Collectors.toSet());
    var entry =
        new NodeRulesAddress(
            ADDRESS,
            false,
            List.of(),
            List.of(),
            Optional.empty(),
            Optional.of(new OtherPods(Set.of(), pods, Set.of())),
            probed,
            List.of(),
            Optional.of(new PodNodes(Set.of("running"), Set.of("unready"))).filter(any -> local));
    var owner = List.of(new Candidate("owner", LinkSelection.ALL));
    var assignment = new Assignment(ADDRESS, new TreeSet<>(), owner, 1);
    var plan = Plan.of(new PlanVersion(1, 1), List.of(assignment), List.of());

    var vacated = VacatedAddresses.of(node, List.of(entry), plan);

    assertThat(Optional.ofNullable(vacated.get(ADDRESS)).map(Set::size))
        .isEqualTo(Optional.ofNullable(pings));
  }
}
