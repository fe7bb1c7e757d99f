package io.herald.commands.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.CpuLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebalancerTest {

  private final List<Assignment> assignments = new ArrayList<>();
  private final TreeMap<IpAddress, Set<String>> bestRanked = new TreeMap<>();

  private RebalancerTest has(String address, String owner, String service, String... nodes) {
    IpAddress at = IpAddress.parse(address);
    assignments.add(
        new Assignment(
            at,
            new TreeSet<>(Set.of(new ServiceKey("default", service))),
            List.of(new Candidate(owner, LinkSelection.ALL)),
            1));
    bestRanked.put(at, Set.of(nodes));
    return this;
  }

  private List<String> moves() {
    return Rebalancer.moves(Plan.of(new PlanVersion(1, 1), assignments, List.of()), bestRanked)
        .stream()
        .map(move -> move.addresses() + " " + move.from() + " " + move.to())
        .toList();
  }

  @Test
  void emptyNode_getsItsShare_withTheFewestMoves() {
    for (int i = 1; i <= 6; i++) {
      has("10.0.0." + i, i <= 4 ? "a" : "b", "s" + i, "a", "b", "c");
    }
    assertThat(moves()).containsExactly("[10.0.0.1] a c", "[10.0.0.2] a c");
  }

  @Test
  @Tag("scale")
  @CpuLimit(seconds = 20)
  void sixtyThousandAddresses_takeLinearTime() {
    for (int i = 0; i < 60_000; i++) {
      has("10.0." + i / 256 + "." + i % 256, "a", "s" + i, "a", "b", "c");
    }
    assertThat(moves()).hasSize(40_000).startsWith("[10.0.0.0] a b", "[10.0.0.1] a c");
  }

  @Test
  void differenceOfOne_isBalanced() {
    has("10.0.0.1", "a", "s1", "a", "b");
    assertThat(moves()).isEmpty();
  }

  @Test
  void ineligibleNode_getsNothing() {
    has("10.0.0.1", "a", "s1", "a").has("10.0.0.2", "a", "s2", "a").has("10.0.0.3", "b", "s3", "b");
    has("10.0.0.4", "a", "s4", "a");
    assertThat(moves()).isEmpty();
  }

  /** The annotation applies to the whole Service, so both of its addresses follow it. */
  @Test
  void addressesOfOneService_moveTogether_orNotAtAll() {
    has("10.0.0.1", "a", "dual", "a", "b").has("fd00::1", "a", "dual", "a", "b");
    assertThat(moves()).as("b would have two then").isEmpty();
    has("10.0.0.2", "a", "s2", "a").has("10.0.0.3", "a", "s3", "a");
    assertThat(moves()).containsExactly("[10.0.0.1, fd00::1] a b");
  }

  @ParameterizedTest
  @CsvSource({
    "2, 0, b, true",
    "1, 0, b, false",
    "4, 2, b, false",
    "5, 2, b, true",
    "5, 0, a, false"
  })
  void hint_needsVeryUnevenNumbers_andAMove(int onA, int onB, String alsoEligible, boolean hinted) {
    for (int i = 1; i <= onA + onB; i++) {
      has(
          "10.0.0." + i,
          i <= onA ? "a" : "b",
          "s" + i,
          Stream.of("a", alsoEligible).distinct().toArray(String[]::new));
    }
    assertThat(
            Rebalancer.hint(Plan.of(new PlanVersion(1, 1), assignments, List.of()), bestRanked)
                .isPresent())
        .isEqualTo(hinted);
  }
}
