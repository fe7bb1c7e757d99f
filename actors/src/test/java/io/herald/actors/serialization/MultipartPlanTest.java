package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.replication.PlanAssembly;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MultipartPlan;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.testing.FrameSize;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MultipartPlanTest {
  private static final int FRAME = FrameSize.BYTES;

  private static final List<String> TEAMS = List.of("payments", "search", "web-shop", "logistics");
  private static final List<String> APPS =
      List.of("gateway", "inventory-api", "auth-proxy", "ledger", "recommendations", "mail-relay");

  /** Returns a name of typical length. Such names have less in common than numbered ones. */
  private static ServiceKey service(int number) {
    Random random = new Random(number);
    String id = Integer.toString(random.nextInt(1 << 20), 36);
    return new ServiceKey(
        TEAMS.get(random.nextInt(TEAMS.size())) + "-" + random.nextInt(40),
        APPS.get(random.nextInt(APPS.size())) + "-" + id);
  }

  private static Assignment assignment(IpAddress address, int nodes, long epoch) {
    List<Integer> order = new ArrayList<>(IntStream.range(0, nodes).boxed().toList());
    Collections.shuffle(order, new Random(address.low()));
    return new Assignment(
        address,
        new TreeSet<>(List.of(service((int) address.low()))),
        order.stream()
            .limit(6)
            .map(n -> new Candidate("worker-%02d.example.net".formatted(n), links()))
            .toList(),
        epoch);
  }

  private static LinkSelection links() {
    return LinkSelection.of(List.of("enp1s0f0"));
  }

  private static Plan plan(long sequence, int addresses, int nodes, long epochOfFirst) {
    List<Assignment> assignments = new ArrayList<>();
    IpAddress address = IpAddress.parse("10.0.0.0");
    for (int i = 0; i < addresses; i++, address = address.next()) {
      assignments.add(assignment(address, nodes, i == 0 ? epochOfFirst : 1));
    }
    return Plan.of(new PlanVersion(1, sequence), assignments, List.of());
  }

  @ParameterizedTest
  @CsvSource({"10000, 3", "10000, 12", "100000, 12"})
  @Tag("scale")
  void of_thousandsOfServices_noMessageIsLarge_andAChangeCostsOnePart(int addresses, int nodes) {
    MultipartPlan first = MultipartPlan.of(plan(1, addresses, nodes, 1), Optional.empty());
    assertThat(first.parts())
        .allSatisfy(
            part ->
                assertThat(ReplicatedCodecs.PLAN_PART.write(part).length).isLessThan(FRAME / 4));
    assertThat(ReplicatedCodecs.PLAN_HEAD.write(first.head()).length).isLessThan(FRAME / 4);
    assertThat(first.changed()).hasSameSizeAs(first.parts());

    MultipartPlan second = MultipartPlan.of(plan(2, addresses, nodes, 2), Optional.of(first));
    assertThat(second.changed()).hasSize(1);
  }

  /**
   * If a message were too large, one user's Services on one address could keep the plan from
   * reaching any speaker.
   */
  @ParameterizedTest
  @CsvSource({"1, 10000", "200, 100"})
  void of_thousandsOfServicesThatShareAddresses_noMessageIsTooLarge(int addresses, int services) {
    Random random = new Random(1);
    List<Assignment> assignments = new ArrayList<>();
    IpAddress address = IpAddress.parse("10.0.0.0");
    for (int i = 0; i < addresses; i++, address = address.next()) {
      TreeSet<ServiceKey> keys = new TreeSet<>();
      for (int j = 0; j < services; j++) {
        keys.add(new ServiceKey(name(random), name(random)));
      }
      assignments.add(new Assignment(address, keys, assignment(address, 3, 1).candidates(), 1));
    }
    MultipartPlan multipart =
        MultipartPlan.of(Plan.of(new PlanVersion(1, 1), assignments, List.of()), Optional.empty());

    assertThat(multipart.parts())
        .allSatisfy(
            part ->
                assertThat(ReplicatedCodecs.PLAN_PART.write(part).length)
                    .isLessThan(FRAME * 4 / 5));
    assertThat(multipart.parts().stream().flatMap(part -> part.assignments().stream()))
        .hasSize(addresses)
        .allSatisfy(assignment -> assertThat(assignment.services()).isNotEmpty());
  }

  /** Returns an incompressible name of maximum length. */
  private static String name(Random random) {
    return random
        .ints(63, 0, 36)
        .mapToObj(digit -> Integer.toString(digit, 36))
        .collect(Collectors.joining());
  }

  @Test
  void of_hundredNewServices_costsFewParts() {
    MultipartPlan first = MultipartPlan.of(plan(1, 5000, 3, 1), Optional.empty());
    MultipartPlan second = MultipartPlan.of(plan(2, 5100, 3, 1), Optional.of(first));
    assertThat(first.parts()).hasSize(32);
    assertThat(second.changed()).hasSizeLessThan(6);
  }

  @Test
  void of_nextTerm_rewritesEveryPart() {
    Plan plan = plan(1, 1000, 3, 1);
    Plan next = Plan.of(new PlanVersion(2, 1), plan.assignments().values(), plan.pools());
    assertThat(MultipartPlan.of(next, Optional.empty()).changed()).hasSizeGreaterThan(1);
  }

  /** Parts arrive in any order, mixed with parts of the previous or the next plan. */
  @Test
  void assembly_partsInAnyOrder_givesTheSamePlanOnlyWhenComplete() throws Exception {
    PlanAssembly assembly = new PlanAssembly();
    Optional<MultipartPlan> before = Optional.empty();
    int sequence = 0;
    for (int addresses : new int[] {3, 700, 5000, 5001, 300, 0, 9000}) {
      Plan plan = plan(++sequence, addresses, 5, sequence);
      MultipartPlan multipart = MultipartPlan.of(plan, before);
      List<Integer> parts = new ArrayList<>(multipart.changed());
      Collections.shuffle(parts, new Random(sequence));
      boolean headFirst = sequence % 2 == 0;
      if (headFirst) {
        assembly.add(
            ReplicatedCodecs.PLAN_HEAD.read(ReplicatedCodecs.PLAN_HEAD.write(multipart.head())));
      }
      for (int part : parts) {
        assertThat(assembly.planAfter(new PlanVersion(1, sequence - 1))).isEmpty();
        assembly.add(
            part,
            ReplicatedCodecs.PLAN_PART.read(
                ReplicatedCodecs.PLAN_PART.write(multipart.parts().get(part))));
      }
      if (!headFirst) {
        assembly.add(
            ReplicatedCodecs.PLAN_HEAD.read(ReplicatedCodecs.PLAN_HEAD.write(multipart.head())));
      }
      assertThat(assembly.planAfter(new PlanVersion(1, sequence - 1))).contains(plan);
      before = Optional.of(multipart);
    }
  }

  /**
   * The allocator died while writing, so its successor starts from what is known about each
   * address.
   */
  @Test
  void assembly_partIsMissing_keepsThePreviousData() {
    MultipartPlan first = MultipartPlan.of(plan(1, 1000, 3, 1), Optional.empty());
    MultipartPlan second = MultipartPlan.of(plan(2, 1000, 3, 7), Optional.of(first));
    PlanAssembly assembly = new PlanAssembly();
    assembly.add(first.head());
    IntStream.range(0, first.parts().size()).forEach(i -> assembly.add(i, first.parts().get(i)));
    assembly.add(second.head());

    assertThat(assembly.missing()).isEqualTo(second.changed());
    assertThat(assembly.planAfter(PlanVersion.NONE)).isEmpty();
    Plan remains = assembly.partialAfter(PlanVersion.NONE).orElseThrow();
    assertThat(remains.version()).isEqualTo(new PlanVersion(1, 2));
    assertThat(remains.assignments()).isEqualTo(plan(1, 1000, 3, 1).assignments());
  }

  /** With thousands of addresses, several copies of each assignment would use too much memory. */
  @Test
  void take_laterPart_reusesUnchangedObjects() {
    PlanAssembly assembly = new PlanAssembly();
    take(assembly, plan(1, 3, 3, 1));
    Plan first = assembly.planAfter(PlanVersion.NONE).orElseThrow();
    take(assembly, plan(2, 3, 3, 2));
    Plan second = assembly.planAfter(first.version()).orElseThrow();

    List<Assignment> before = List.copyOf(first.assignments().values());
    List<Assignment> after = List.copyOf(second.assignments().values());
    assertThat(after.get(0).epoch()).isEqualTo(2);
    assertThat(after.get(1)).isSameAs(before.get(1));
    assertThat(after.get(0).candidates().get(0)).isSameAs(before.get(0).candidates().get(0));
  }

  private static void take(PlanAssembly assembly, Plan plan) {
    MultipartPlan multipart = MultipartPlan.of(plan, Optional.empty());
    assembly.add(multipart.head());
    for (int i = 0; i < multipart.parts().size(); i++) {
      assembly.add(i, multipart.parts().get(i));
    }
  }

  @Test
  void part_keepsTheFallbacksAndFormerOwnersOfEachAddress() throws IOException {
    List<Assignment> assignments = new ArrayList<>();
    for (Assignment plain : plan(1, 6, 12, 1).assignments().values()) {
      int length = assignments.size() % 3;
      assignments.add(
          new Assignment(
              plain.address(),
              plain.services(),
              plain.candidates(),
              plain.epoch(),
              false,
              plain.candidates().subList(0, 2 * length),
              List.of("a", "b").subList(0, length)));
    }
    var part = new MultipartPlan.Part(new PlanVersion(1, 1), 1, assignments);

    assertThat(ReplicatedCodecs.PLAN_PART.read(ReplicatedCodecs.PLAN_PART.write(part)))
        .isEqualTo(part);
  }

  @Test
  void of_afterRandomChanges_hasThePartsOfAFreshDivision_andSendsThoseThatDiffer() {
    Random random = new Random(1);
    var assignments = new TreeMap<>(plan(1, 900, 3, 1).assignments());
    MultipartPlan last = MultipartPlan.of(plan(1, 900, 3, 1), Optional.empty());
    for (int sequence = 2; sequence < 60; sequence++) {
      for (int i = random.nextInt(3); i > 0; i--) {
        IpAddress address =
            IpAddress.parse("10.0." + random.nextInt(5) + "." + random.nextInt(256));
        assignments.compute(
            address,
            (key, old) -> random.nextBoolean() ? null : assignment(key, 3, 1 + random.nextInt(2)));
      }
      Plan plan = new Plan(new PlanVersion(1, sequence), assignments, List.of());

      MultipartPlan next = MultipartPlan.of(plan, Optional.of(last));

      List<MultipartPlan.Part> fresh = MultipartPlan.of(plan, Optional.empty()).parts();
      for (int i = 0; i < fresh.size(); i++) {
        List<Assignment> expected = fresh.get(i).assignments();
        assertThat(next.parts().get(i).assignments()).isEqualTo(expected);
        assertThat(next.changed().contains(i))
            .isEqualTo(!expected.equals(last.parts().get(i).assignments()));
      }
      last = next;
    }
  }
}
