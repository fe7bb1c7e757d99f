package io.herald.health.forwarding;

import static io.herald.health.forwarding.SimulatedLan.API;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.ProbeTarget;
import io.herald.model.plan.ProbeTarget.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/**
 * Random clusters in which tenants misbehave all the time, while speakers, kubelets and the API
 * server restart and nodes break.
 */
@Tag("simulation")
@Tag("slow")
class ForwardingPropertiesTest {

  private static final int EPISODES = 6;

  @Property(tries = 20, shrinking = ShrinkingMode.OFF)
  void nodeThatForwards_neverFails(@ForAll long seed) {
    World world = new World(seed);

    for (int i = 0; i < EPISODES; i++) {
      world.harmlessEpisode();
    }

    assertThat(world.lan.everFailed).as("%s", world).isEmpty();
  }

  @Property(tries = 20, shrinking = ShrinkingMode.OFF)
  void brokenNode_isFound_ifItsProbesWereAnsweredAndAnotherNodesAre(@ForAll long seed) {
    World world = new World(seed);
    world.harmlessEpisode();
    world.run(15);

    String node = world.breakANode();
    world.run(5);

    assertThat(world.lan.failures().keySet())
        .as("%s", world)
        .isEqualTo(world.isCheckable(node) ? Set.of(node) : Set.of());
  }

  @Property(tries = 20, shrinking = ShrinkingMode.OFF)
  void verdicts_endAfterTheirFaults(@ForAll long seed) {
    World world = new World(seed);
    String node = world.breakANode();
    world.harmlessEpisode();
    world.run(10);

    world.withoutRules.clear();
    world.deadPorts.clear();
    world.run(10);
    assertThat(world.lan.failures()).as("%s", world).isEmpty();
    assertThat(world.lan.everFailed).as("%s", world).isSubsetOf(node);

    world.troubles.clear();
    assertThat(world.lan.run(20).servedElsewhere()).as("%s", world).isEmpty();
  }

  @Property(tries = 8, shrinking = ShrinkingMode.OFF)
  void tenants_moveOnlyTheirOwnAddresses_andCannotDoubleTheProbes(@ForAll long seed) {
    World world = new World(seed);
    double resting = world.lan.rate(20);

    for (int i = 0; i < 20; i++) {
      world.changeATenant();
      assertThat(world.lan.rate(10)).as("%s", world).isLessThanOrEqualTo(2 * resting);
      assertThat(world.everTroubled)
          .as("%s", world)
          .containsAll(world.lan.servedElsewhere().keySet());
    }
  }

  /** A cluster and its current faults. Its string form is the event history. */
  private static final class World {
    final SimulatedLan lan;
    final Set<String> withoutRules = new HashSet<>();
    final Set<String> deadPorts = new HashSet<>();
    final Set<IpAddress> everTroubled = new HashSet<>();

    /** For each faulty Service, whether a probe through a node is lost. */
    final Map<IpAddress, Predicate<String>> troubles = new HashMap<>();

    private final Random random;
    private final List<ProbeTarget> services = new ArrayList<>();
    private final Set<String> firewalled = new HashSet<>();
    private final Set<String> withoutApiEndpoints = new HashSet<>();
    private final List<String> story = new ArrayList<>();

    World(long seed) {
      random = new Random(seed);
      lan = new SimulatedLan(2 + random.nextInt(5), seed);
      for (int i = random.nextInt(7); i > 0; i--) {
        IpAddress address =
            IpAddress.parse((random.nextInt(3) == 0 ? "2001:db8::20" : "192.0.2.20") + i);
        Role role = random.nextBoolean() ? Role.WITNESS : Role.EXAMINED;
        services.add(
            new ProbeTarget(address, 80, random.nextBoolean() ? Set.of() : someNodes(), role));
      }
      if (random.nextInt(4) == 0) {
        firewalled.add(any(lan.names));
      }
      story.add(lan.names + " with " + services + " and a firewall on " + firewalled);
      lan.network = this::replier;
      lan.services(services.toArray(ProbeTarget[]::new)).run(15);
    }

    private Optional<String> replier(String from, String via, IpAddress address) {
      if (firewalled.contains(via) || deadPorts.contains(via) || deadPorts.contains(from)) {
        return Optional.empty();
      }
      if (address.equals(API)) {
        return Optional.of(via)
            .filter(node -> !withoutRules.contains(node) && !withoutApiEndpoints.contains(node));
      }
      // A node without rules routes the probe on to the node that announces the address.
      return Optional.of(withoutRules.contains(via) ? owner(address) : via)
          .filter(node -> !withoutRules.contains(node))
          .filter(node -> !troubles.getOrDefault(address, through -> false).test(node));
    }

    private String owner(IpAddress address) {
      return SimulatedLan.owner(
          services.stream()
              .filter(target -> target.address().equals(address))
              .findAny()
              .orElseThrow());
    }

    /** Advances time, while tenants make arbitrary changes. */
    void run(int seconds) {
      for (int i = 0; i < seconds; i++) {
        if (random.nextInt(4) == 0) {
          changeATenant();
        }
        lan.run(1);
      }
    }

    void changeATenant() {
      if (services.isEmpty()) {
        return;
      }
      IpAddress address = any(services).address();
      String node = any(lan.names);
      everTroubled.add(address);
      switch (random.nextInt(5)) {
        case 0 -> trouble(address, "refuses all probes", via -> true);
        case 1 ->
            trouble(address, "has a policy that admits only " + node, via -> !via.equals(node));
        case 2 -> trouble(address, "has a stalled pod on " + node, node::equals);
        case 3 -> trouble(address, "has broken pods", via -> random.nextBoolean());
        default -> trouble(address, "is well", via -> false);
      }
    }

    private void trouble(IpAddress address, String what, Predicate<String> lostThrough) {
      story.add(address + " " + what);
      troubles.put(address, lostThrough);
    }

    void harmlessEpisode() {
      switch (random.nextInt(4)) {
        case 0 -> restartSpeaker(0);
        case 1 -> restartSpeaker(1 + random.nextInt(20));
        case 2 -> restartApiServer();
        default -> run(20);
      }
      run(random.nextInt(15));
    }

    /** Without any answered probe, a kubelet has only five seconds. */
    private void restartSpeaker(int kubeletSeconds) {
      String node = any(lan.names);
      story.add("the speaker of %s restarts, its kubelet for %d s".formatted(node, kubeletSeconds));
      lan.stopSpeaker(node);
      lan.kubeletsDown.add(node);
      boolean answers = !firewalled.contains(node) && deadPorts.isEmpty();
      run(answers ? kubeletSeconds : 0);
      lan.kubeletsDown.clear();
      run(1 + random.nextInt(10));
      lan.startSpeaker(node);
      run(1);
    }

    private void restartApiServer() {
      story.add("the API server restarts, and the kube-proxies reconnect one by one");
      withoutApiEndpoints.addAll(lan.names);
      run(4 + random.nextInt(20));
      for (String node : lan.names) {
        withoutApiEndpoints.remove(node);
        run(random.nextInt(60 / lan.names.size()));
      }
      run(2);
    }

    /**
     * With two nodes it is impossible to tell which one has the dead port, so that fault needs
     * three nodes.
     */
    String breakANode() {
      String node = any(lan.names);
      boolean port = lan.names.size() - firewalled.size() > 2 && random.nextBoolean();
      story.add(node + (port ? " has a dead port" : " loses its rules"));
      (port ? deadPorts : withoutRules).add(node);
      return node;
    }

    boolean isCheckable(String node) {
      return !firewalled.contains(node) && lan.names.size() - firewalled.size() > 1;
    }

    private Set<String> someNodes() {
      String one = any(lan.names);
      return lan.names.stream()
          .filter(node -> node.equals(one) || random.nextBoolean())
          .collect(Collectors.toSet());
    }

    private <T> T any(List<T> values) {
      return values.get(random.nextInt(values.size()));
    }

    @Override
    public String toString() {
      return String.join("\n", story);
    }
  }
}
