package io.herald.placement.owners;

import static io.herald.model.testing.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.Plan;
import io.herald.model.testing.ServiceBuilder;
import io.herald.placement.incremental.PassCheck;
import io.herald.placement.noderules.IncrementalAddressTable;
import io.herald.placement.plan.Planner;
import io.herald.placement.spread.SpreadInput;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/** Holds the small passes of placement against the full pass. */
@Tag("slow")
class SmallPassTest {
  private static final List<String> NODES = List.of("n1", "n2", "n3", "n4");

  @Property(tries = 30)
  void anyHistory_smallPasses_equalTheFullPass(@ForAll long seed) {
    Random random = new Random(seed);
    List<String> differences = new ArrayList<>();
    Site site = Site.with(NODES.toArray(String[]::new));
    site.check = new PassCheck(differences::add);
    NODES.forEach(node -> site.ring(node, NODES.toArray(String[]::new)));
    Planner planner = site.planner(random.nextBoolean());
    var table = new IncrementalAddressTable(site.check);
    long second = 0;
    for (int step = 0; step < 100; step++) {
      site.claims.clear();
      IntStream.range(0, random.nextInt(3)).forEach(unused -> change(site, random));
      site.check.setDue(random.nextInt(4) == 0);
      second += random.nextInt(8);
      site.place(planner, second);
      table.update(
          new SpreadInput(
              site.snapshot(),
              Map.copyOf(site.speakers),
              Set.of(),
              planner.observedPlan(),
              List.of()),
          Set.of());
      assertThat(differences).as("step %d", step).isEmpty();
    }
  }

  private static void change(Site site, Random random) {
    String name = "s" + random.nextInt(12);
    String node = NODES.get(random.nextInt(NODES.size()));
    String address = "192.168.1." + (100 + random.nextInt(16));
    String other = (random.nextBoolean() ? "192.168.1." : "fd01::") + (120 + random.nextInt(4));
    ServiceBuilder builder = service(name).ports(80).created(random.nextInt(5));
    switch (random.nextInt(20)) {
      case 0, 1, 2 -> site.service(builder.assigned("p", address), address);
      case 3, 4 -> site.service(builder.local().assigned("p", address), address);
      case 5 ->
          site.service(
              builder.annotation("herald.io/addresses", "2").assigned("p", address, other),
              address,
              other);
      case 6 -> site.service(builder.preferringSameNode().assigned("p", address), address);
      case 7 ->
          site.service(
              builder.annotation("herald.io/preferred-node", node).assigned("p", address), address);
      case 8 -> {
        site.services.remove(builder.build().key());
        site.held.remove(builder.build().key());
      }
      case 9 -> site.servingOn(name);
      case 10 -> site.terminatingOn(name, node);
      case 11 -> site.claim(address, node, 1 + random.nextInt(6));
      case 12 -> site.cordon(node, random.nextInt(3) == 0);
      case 13 ->
          site.servedElsewhere(
              node, random.nextBoolean() ? Map.of() : Map.of(IpAddress.parse(address), "n1"));
      case 14 -> {
        site.missing.forEach(site::node);
        site.missing.clear();
        site.speakersDown.clear();
        if (random.nextBoolean()) {
          site.dies(node).missing.add(node);
        }
        if (random.nextBoolean()) {
          site.replacedSpeaker(NODES.get(random.nextInt(NODES.size())));
        }
      }
      case 15, 16 -> site.servingOn(name, node, "n1");
      default -> site.servingOn(name, node);
    }
  }

  @Example
  void newService_smallPass_goesToTheLeastLoadedNodeAndKeepsTheOtherExplanations() {
    Site site = Site.with("n1", "n2", "n3").services(8);
    Planner planner = site.planner(false);
    site.place(planner, 0);
    site.place(planner, 1);
    String explanation = site.explanation("192.168.1.0");

    site.services(9).place(planner, 2);

    assertThat(site.load().values()).containsOnly(3L);
    assertThat(site.explanation("192.168.1.0")).isSameAs(explanation);
  }

  @Example
  void ownersSpeakerIsReplaced_passesStaySmall() {
    Site site = Site.with("n1", "n2", "n3").services(8).place();
    String address = "192.168.1.0";
    Planner planner = site.planner(false);
    site.replacedSpeaker(site.owner(address)).place(planner, 0);
    site.place(planner, 1);
    String explanation = site.explanation(address);

    site.services(9).place(planner, 2);

    assertThat(site.explanation(address)).endsWith("unreachable").isSameAs(explanation);
  }

  /**
   * The omission is planted by editing the list of speakers, which the last input also refers to.
   */
  @Example
  void smallPassOmitsAChange_check_countsAndCorrectsIt() {
    Site site = Site.with("n1", "n2").services(4).place();
    List<String> differences = new ArrayList<>();
    PassCheck check = new PassCheck(differences::add);
    var placement = new IncrementalPlacement(site.settings, check);
    PlacementInput input = site.input();
    placement.place(input, site.plan.version().next());
    input.speakers().removeIf(report -> report.node().equals("n2"));
    assertThat(placement.place(input, site.plan.version().next()).plan().nodes()).contains("n2");

    check.setDue(true);
    Plan corrected = placement.place(input, site.plan.version().next()).plan();

    assertThat(corrected.nodes()).containsExactly("n1");
    assertThat(check.differences()).isPositive();
    assertThat(differences).singleElement().asString().startsWith("owners: the small pass has");
  }
}
