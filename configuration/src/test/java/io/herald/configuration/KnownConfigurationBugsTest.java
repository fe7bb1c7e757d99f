package io.herald.configuration;

import static io.herald.configuration.BadObjects.source;
import static io.herald.configuration.Configurations.active;
import static io.herald.configuration.Configurations.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.junit.jupiter.api.Test;

/**
 * Tests classes of configuration bugs that are common in this kind of software, each with the
 * MetalLB release or issue that describes it.
 */
class KnownConfigurationBugsTest {

  private static final ObjectRef CONFIG_MAP =
      new ObjectRef("v1", "ConfigMap", BadObjects.NAMESPACE, "config", "");

  private static final ResourceSource PEER =
      source("BGPPeer/p", peer(Map.of("bfdProfile", "fast", "password", "hunter2")));
  private static final ResourceSource PROFILE = source("BFDProfile/fast", Map.of());
  private static final ResourceSource AD =
      source(
          "BGPAdvertisement/a",
          Map.of("communities", List.of("vpn"), "peers", List.of("p"), "localPref", 7));
  private static final ResourceSource COMMUNITY =
      source(
          "Community/c", Map.of("communities", List.of(Map.of("name", "vpn", "value", "65000:1"))));

  private long now;
  private final ActiveConfiguration state = new ActiveConfiguration(CONFIG_MAP, () -> now);

  private static Map<String, Object> peer(Map<String, Object> more) {
    Map<String, Object> spec = new java.util.HashMap<>(more);
    spec.putAll(Map.of("myASN", 1, "peerASN", 2, "peerAddress", "10.9.0.1"));
    return spec;
  }

  private static ConfigurationInput input(List<ResourceSource> resources) {
    return new ConfigurationInput(Optional.empty(), resources, Map.of());
  }

  private void quiet() {
    now += Duration.ofSeconds(5).toNanos();
    state.settle();
  }

  private static List<ResourceSource> everything() {
    List<ResourceSource> all = new ArrayList<>(BadObjects.GOOD);
    all.addAll(List.of(PEER, PROFILE, AD, COMMUNITY));
    return all;
  }

  // The result depended on the order in which files were applied (0.13: TransientError).

  @Property(tries = 100)
  void bug013_applyOrder_anyOrder_endsInTheSameConfiguration(
      @ForAll("orders") List<ResourceSource> order) {
    ActiveConfiguration applying = new ActiveConfiguration(CONFIG_MAP, () -> now);
    List<ResourceSource> applied = new ArrayList<>();
    for (ResourceSource next : order) {
      applied.add(next);
      applying.onInput(input(applied));
    }
    now += Duration.ofSeconds(5).toNanos();
    applying.settle();
    assertThat(applying.problems()).isEmpty();
    ParseResult whole = parse(input(everything()));
    assertThat(active(applying)).isEqualTo(whole.configuration());
  }

  @Provide
  static Arbitrary<List<ResourceSource>> orders() {
    return Arbitraries.shuffle(everything());
  }

  // FRR was reloaded, and sessions flapped, when nothing about BGP had changed (#1715, #1990).

  @Test
  void bug1715_1990_changeUnrelatedToBgp_leavesTheBgpPartUnchanged() {
    List<ResourceSource> resources = everything();
    state.onInput(input(resources));
    Configuration before = active(state).orElseThrow();
    resources.add(source("IPAddressPool/more", Map.of("addresses", List.of("10.1.0.0/24"))));
    Collections.reverse(resources);
    state.onInput(input(resources));
    quiet();
    assertThat(active(state).orElseThrow().pools()).hasSize(before.pools().size() + 1);
    assertThat(active(state).orElseThrow().bgp()).isEqualTo(before.bgp());
  }

  // Services stayed on an old configuration without any indication (#462, #2245, #2449, #2887).

  @Test
  void bug2449_staleConfiguration_isReportedUntilItIsFixed() {
    state.onInput(input(everything()));
    Configuration before = active(state).orElseThrow();
    List<ResourceSource> broken = new ArrayList<>(everything());
    broken.add(source("IPAddressPool/bad", Map.of("addresses", List.of("10.0.0.0/8"))));
    for (int i = 0; i < 3; i++) {
      state.onInput(input(broken));
      quiet();
      assertThat(active(state)).contains(before);
      assertThat(state.problems())
          .singleElement()
          .asString()
          .contains("IPAddressPool herald-system/bad")
          .contains("IPAddressPool herald-system/good");
    }
    state.onInput(input(everything()));
    assertThat(state.problems()).isEmpty();
  }

  // One invalid object was overlooked, or invalidated other objects (0.13.9 #1431).

  @Test
  void bug1431_severalInvalidObjects_areAllReportedAtOnce() {
    List<ResourceSource> broken = new ArrayList<>(BadObjects.GOOD);
    broken.add(source("IPAddressPool/x", Map.of("addresses", List.of("nonsense"))));
    broken.add(source("L2Advertisement/y", Map.of("interfaces", "eth0")));
    broken.add(source("BGPPeer/z", Map.of()));
    assertThat(parse(input(broken)).errors())
        .extracting(problem -> problem.object().name())
        .contains("x", "y", "z");
  }

  // An unchanged configuration was processed again (#1770, and #2889, where reading it changed it).

  @Test
  void bug2889_sameObjectsAgainInAnotherOrder_areTheSameConfiguration() {
    List<ResourceSource> resources = everything();
    state.onInput(input(resources));
    Configuration first = active(state).orElseThrow();
    List<ResourceSource> copy = List.copyOf(resources);
    Collections.reverse(resources);
    state.onInput(input(resources));
    assertThat(active(state).orElseThrow()).isSameAs(first);
    assertThat(state.millisUntilDue()).as("nothing waits").isEmpty();
    Collections.reverse(resources);
    assertThat(resources).as("reading leaves its input alone").isEqualTo(copy);
  }

  // Secrets appeared in logs (#1721, #1692).

  @Test
  void bug1721_password_neverAppearsInProblemsOrText() {
    List<ResourceSource> resources = everything();
    resources.add(
        source(
            "BGPPeer/q",
            peer(Map.of("password", "hunter2", "passwordSecret", Map.of("name", "s")))));
    ParseResult reading = parse(input(resources));
    assertThat(reading.errors()).isNotEmpty();
    assertThat(reading.toString()).doesNotContain("hunter2");
    state.onInput(input(everything()));
    assertThat(active(state).orElseThrow().toString()).doesNotContain("hunter2");
  }

  // A deprecated switch turned validation off: disableMP (webhook of 0.13 to 0.16).

  @Test
  void disableMp_doesNotTurnOffTheOtherRules() {
    List<ResourceSource> resources = new ArrayList<>(BadObjects.GOOD);
    resources.add(source("BGPPeer/q", Map.of("disableMP", true, "myASN", 0)));
    assertThat(parse(input(resources)).errors())
        .extracting(ConfigurationProblem::field)
        .contains("spec.myASN", "spec.peerASN", "spec.peerAddress");
  }

  // A webhook refused the deletion of a profile in use, and thereby blocked the deletion of the
  // namespace.

  @Test
  void bfdProfile_deletedWhileInUse_isReportedAndThePeersAreUnchanged() {
    state.onInput(input(everything()));
    List<ResourceSource> rest = everything();
    rest.remove(PROFILE);
    state.onInput(input(rest));
    quiet();
    assertThat(active(state).orElseThrow().bgp().peers()).hasSize(1);
    assertThat(active(state).orElseThrow().bgp().bfdProfiles()).hasSize(1);
    assertThat(state.problems()).hasSize(2);
    assertThat(state.problems().get(0))
        .asString()
        .contains("BGPPeer herald-system/p", "spec.bfdProfile", "no BFDProfile \"fast\"");
    assertThat(state.problems().get(1))
        .asString()
        .startsWith("BFDProfile herald-system/fast: its deletion is not in force");
  }

  // The last BFD profile's removal was not noticed (FRR mode).

  @Test
  void lastBfdProfileRemoved_isNoticed() {
    state.onInput(input(everything()));
    List<ResourceSource> rest = everything();
    rest.remove(PROFILE);
    rest.remove(PEER);
    rest.add(source("BGPPeer/p", peer(Map.of())));
    state.onInput(input(rest));
    quiet();
    assertThat(active(state).orElseThrow().bgp().bfdProfiles()).isEmpty();
  }

  // When all pools were deleted, every Service was cleared, or the deletion was ignored (#462).

  @Test
  void bug462_lastPoolDeleted_appliesAfterADelay_butARemovedKindNeverDoes() {
    state.onInput(input(BadObjects.GOOD));
    state.onInput(
        new ConfigurationInput(Optional.empty(), List.of(), Map.of(), Set.of("IPAddressPool")));
    quiet();
    assertThat(active(state).orElseThrow().pools()).hasSize(1);
    state.onInput(input(BadObjects.GOOD));
    state.onInput(input(List.of()));
    quiet();
    assertThat(active(state).orElseThrow().pools()).isEmpty();
  }

  // A node that joins changes which objects can overlap, but a node's heartbeat does not.

  @Test
  void nodesChange_sameLabels_keepTheActiveConfiguration() {
    state.onInput(input(everything()));
    Configuration first = active(state).orElseThrow();
    state.onInput(
        new ConfigurationInput(Optional.empty(), everything(), Map.of("n1", Map.of("rack", "1"))));
    assertThat(active(state).orElseThrow()).isSameAs(first);
    assertThat(state.problems()).isEmpty();
  }
}
