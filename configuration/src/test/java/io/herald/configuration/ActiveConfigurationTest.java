package io.herald.configuration;

import static io.herald.configuration.Configurations.active;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.ConfigurationMemory;
import io.herald.model.config.AddressPool;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.config.ConfigurationProblem.Severity;
import io.herald.model.config.PendingConfiguration;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ActiveConfigurationTest {

  private static final String LAYER2 =
      "address-pools: [{name: old, protocol: layer2, addresses: [10.0.0.0/24]}]";

  private static final ObjectRef EXPECTED =
      new ObjectRef("v1", "ConfigMap", "herald-system", "config", "");

  private long now;
  private final ActiveConfiguration state = new ActiveConfiguration(EXPECTED, () -> now);

  private void pass(Duration time) {
    now += time.toNanos();
    state.settle();
  }

  private static ConfigurationInput input(
      String configMap, List<ResourceSource> pools, List<ResourceSource> ads) {
    return new ConfigurationInput(
        Optional.ofNullable(configMap)
            .map(text -> new ConfigMapSource(ConfigMapReaderTest.REF, Optional.of(text))),
        Stream.concat(pools.stream(), ads.stream()).toList(),
        Map.of());
  }

  private static ResourceSource pool(String name, String range) {
    return CustomResourceReaderTest.pool(name, "{'addresses':['" + range + "']}");
  }

  private static ResourceSource announcesAll() {
    return CustomResourceReaderTest.advertisement("all", null);
  }

  private List<String> pools() {
    return active(state).orElseThrow().pools().stream().map(pool -> pool.name()).toList();
  }

  @Test
  void noConfiguration_isAProblemAndNothingIsActive() {
    state.onInput(input(null, List.of(), List.of()));
    assertThat(active(state)).isEmpty();
    assertThat(state.problems().toString())
        .contains("there is no configuration")
        .contains("create an IPAddressPool");
  }

  @Test
  void noConfiguration_afterCustomResources_meansThatTheLastPoolWasDeleted() {
    List<Boolean> sources = new ArrayList<>();
    ActiveConfiguration next =
        new ActiveConfiguration(
            EXPECTED, () -> now, true, () -> false, sources::add, ConfigurationMemory.NONE);
    next.onInput(input(null, List.of(), List.of(announcesAll())));
    now += Duration.ofMillis(4900).toNanos();
    next.settle();
    assertThat(active(next)).as("not at once").isEmpty();
    now += Duration.ofMillis(100).toNanos();
    next.settle();
    assertThat(active(next).orElseThrow().pools()).isEmpty();
    assertThat(next.problems()).noneMatch(problem -> problem.severity() == Severity.ERROR);
    assertThat(sources).containsExactly(true);
  }

  @Test
  void noConfiguration_withNewDefinitions_isNotTreatedAsADeletion() {
    List<Boolean> sources = new ArrayList<>();
    ActiveConfiguration next =
        new ActiveConfiguration(
            EXPECTED, () -> now, true, () -> true, sources::add, ConfigurationMemory.NONE);
    next.onInput(input(null, List.of(), List.of()));
    now += Duration.ofMinutes(1).toNanos();
    next.settle();
    assertThat(active(next)).isEmpty();
    assertThat(sources).containsExactly(false);
  }

  @Test
  void poolsThatArriveLate_afterCustomResources_areActiveAndNothingIsLost() {
    ActiveConfiguration next =
        new ActiveConfiguration(
            EXPECTED, () -> now, true, () -> false, unused -> {}, ConfigurationMemory.NONE);
    next.onInput(input(null, List.of(), List.of()));
    now += Duration.ofSeconds(3).toNanos();
    next.onInput(input(null, List.of(pool("a", "10.0.0.0/24")), List.of(announcesAll())));
    assertThat(active(next).orElseThrow().pools()).hasSize(1);
    now += Duration.ofMinutes(1).toNanos();
    next.settle();
    assertThat(active(next).orElseThrow().pools()).hasSize(1);
  }

  @Test
  void kindsUnknown_afterCustomResources_changesNothing() {
    ActiveConfiguration next =
        new ActiveConfiguration(
            EXPECTED, () -> now, true, () -> false, unused -> {}, ConfigurationMemory.NONE);
    next.onInput(
        new ConfigurationInput(Optional.empty(), List.of(), Map.of(), Set.of("IPAddressPool")));
    now += Duration.ofMinutes(1).toNanos();
    next.settle();
    assertThat(active(next)).isEmpty();
    assertThat(next.problems().toString()).contains("there is no configuration");
  }

  @Test
  void source_isReportedWithEachConfiguration() {
    List<Boolean> sources = new ArrayList<>();
    ActiveConfiguration next =
        new ActiveConfiguration(
            EXPECTED, () -> now, false, () -> false, sources::add, ConfigurationMemory.NONE);
    next.onInput(input(null, List.of(), List.of()));
    assertThat(sources).isEmpty();
    next.onInput(input(LAYER2, List.of(), List.of()));
    next.onInput(input(null, List.of(pool("old", "10.0.0.0/24")), List.of(announcesAll())));
    now += Duration.ofMinutes(1).toNanos();
    next.settle();
    assertThat(sources).containsExactly(false, true);
  }

  @Test
  void firstConfiguration_appliesAtOnce() {
    state.onInput(input(LAYER2, List.of(), List.of()));
    assertThat(pools()).containsExactly("old");
    assertThat(state.problems()).isEmpty();
  }

  @Test
  void invalidConfiguration_changesNothingAndRecoversAutomatically() {
    state.onInput(input(LAYER2, List.of(), List.of()));
    state.onInput(input("nonsense: 1", List.of(), List.of()));
    pass(Duration.ofMinutes(1));
    assertThat(pools()).containsExactly("old");
    assertThat(state.problems()).isNotEmpty();
    state.onInput(input(LAYER2, List.of(), List.of()));
    assertThat(state.problems()).isEmpty();
  }

  @Test
  void growth_appliesAtOnceAndShrinkingWhenTheSourcesAreQuiet() {
    state.onInput(input(null, List.of(pool("a", "10.0.0.0/24")), List.of(announcesAll())));
    state.onInput(
        input(
            null,
            List.of(pool("a", "10.0.0.0/24"), pool("b", "10.0.1.0/24")),
            List.of(announcesAll())));
    assertThat(pools()).containsExactly("a", "b");
    state.onInput(input(null, List.of(pool("b", "10.0.1.0/24")), List.of(announcesAll())));
    assertThat(pools()).containsExactly("a", "b");
    assertThat(state.millisUntilDue().orElseThrow()).isBetween(900L, 1001L);
    pass(ActiveConfiguration.DEBOUNCE);
    assertThat(pools()).containsExactly("b");
    assertThat(state.millisUntilDue()).isEmpty();
  }

  @Test
  void poolBeforeItsAdvertisement_appliesWithIt_orWhenTheSourcesAreQuiet() {
    state.onInput(input(null, List.of(pool("a", "10.0.0.0/24")), List.of()));
    assertThat(active(state)).isEmpty();
    state.onInput(input(null, List.of(pool("a", "10.0.0.0/24")), List.of(announcesAll())));
    assertThat(pools()).containsExactly("a");

    ResourceSource onlyA = CustomResourceReaderTest.advertisement("a", "{'ipAddressPools':['a']}");
    List<ResourceSource> both = List.of(pool("a", "10.0.0.0/24"), pool("b", "10.1.0.0/24"));
    state.onInput(input(null, both.subList(0, 1), List.of(onlyA)));
    state.onInput(input(null, both, List.of(onlyA)));
    assertThat(pools()).containsExactly("a");
    pass(Duration.ofSeconds(1));
    assertThat(pools()).containsExactly("a", "b");
  }

  @Test
  void applyingManyFiles_replacingTheConfigMap_neverTakesAnAddressAway() {
    state.onInput(input(LAYER2, List.of(), List.of()));
    // kubectl apply, object by object: another pool first, then the one with our addresses.
    ResourceSource other = pool("other", "10.9.0.0/24");
    ResourceSource same = pool("same", "10.0.0.0/24");
    state.onInput(input(LAYER2, List.of(other), List.of()));
    assertThat(pools()).containsExactly("old");
    pass(Duration.ofMillis(300));
    state.onInput(input(LAYER2, List.of(other, same), List.of()));
    assertThat(pools()).as("the pool is not announced yet").containsExactly("old");
    pass(Duration.ofMillis(300));
    state.onInput(input(LAYER2, List.of(other, same), List.of(announcesAll())));
    pass(ActiveConfiguration.DEBOUNCE);
    assertThat(pools()).containsExactly("other", "same");
  }

  @Test
  void sourcesThatAreNeverQuiet_cannotDelayAChangeForever() {
    state.onInput(input(null, List.of(pool("a", "10.0.0.0/24")), List.of()));
    for (int i = 0; i < 100; i++) {
      pass(Duration.ofMillis(100));
      state.onInput(input(null, List.of(pool("b", "10.1." + i + ".0/24")), List.of()));
    }
    assertThat(pools()).containsExactly("b");
  }

  @Test
  void bothSources_resourcesWinAndThatIsReported() {
    state.onInput(input(LAYER2, List.of(pool("cr", "10.5.0.0/24")), List.of(announcesAll())));
    assertThat(pools()).containsExactly("cr");
    assertThat(state.problems()).as("not while files are being applied").isEmpty();
    pass(ActiveConfiguration.DEBOUNCE);
    assertThat(state.problems())
        .singleElement()
        .satisfies(
            problem -> {
              assertThat(problem.severity()).isEqualTo(Severity.IGNORED);
              assertThat(problem.object()).isEqualTo(ConfigMapReaderTest.REF);
              assertThat(problem.message()).contains("is ignored");
            });
    state.onInput(input(null, List.of(pool("cr", "10.5.0.0/24")), List.of(announcesAll())));
    assertThat(state.problems()).as("mended at once").isEmpty();
  }

  @Test
  void bothSources_anyConfigMapContent_isHarmless() {
    state.onInput(
        input("nonsense: [", List.of(pool("cr", "10.5.0.0/24")), List.of(announcesAll())));
    assertThat(pools()).containsExactly("cr");
    assertThat(state.problems()).isEmpty();
  }

  @Test
  void advertisementsWithoutPools_besideAConfigMap_areIgnoredAndReported() {
    state.onInput(input(LAYER2, List.of(), List.of(announcesAll())));
    assertThat(pools()).containsExactly("old");
    pass(ActiveConfiguration.DEBOUNCE);
    assertThat(state.problems())
        .singleElement()
        .asString()
        .contains("the custom resources are ignored");
  }

  // ---- configuration that is not active

  private List<String> ranges(Optional<Configuration> configuration) {
    return configuration.orElseThrow().pools().stream()
        .flatMap(pool -> pool.ranges().stream())
        .map(IpRange::toString)
        .toList();
  }

  @Test
  void rangeThatMoves_isExposedWhileItIsPending() {
    state.onInput(input(null, List.of(pool("a", "10.0.0.0/31")), List.of(announcesAll())));
    assertThat(state.pending()).isEqualTo(PendingConfiguration.NONE);
    state.onInput(input(null, List.of(pool("a", "10.0.1.0/31")), List.of(announcesAll())));

    assertThat(ranges(active(state))).containsExactly("10.0.0.0-10.0.0.1");
    assertThat(state.pending().activatesSoon()).isTrue();
    assertThat(ranges(state.pending().successor())).containsExactly("10.0.1.0-10.0.1.1");

    pass(ActiveConfiguration.DEBOUNCE);
    assertThat(ranges(active(state))).containsExactly("10.0.1.0-10.0.1.1");
    assertThat(state.pending()).isEqualTo(PendingConfiguration.NONE);
  }

  /** The assigned addresses are kept, but no new ones are assigned. */
  @Test
  void configMapDeleted_itsPoolsServeNoNewServices() {
    state.onInput(input(LAYER2, List.of(), List.of()));
    state.onInput(input(null, List.of(), List.of()));
    pass(Duration.ofMinutes(1));

    assertThat(state.pending().activatesSoon()).isFalse();
    assertThat(ranges(state.pending().successor())).isEmpty();
  }

  @Test
  void poolDeleted_besideAnInvalidOne_servesNoNewServices() {
    state.onInput(
        input(
            null,
            List.of(pool("a", "10.0.0.0/31"), pool("b", "10.0.1.0/31")),
            List.of(announcesAll())));
    state.onInput(input(null, List.of(pool("b", "10.0.1.0/33")), List.of(announcesAll())));
    pass(Duration.ofMinutes(1));

    assertThat(pools()).containsExactly("a", "b");
    assertThat(ranges(state.pending().successor())).containsExactly("10.0.1.0-10.0.1.1");
  }

  @Test
  void invalidPools_areExposed() {
    state.onInput(input(null, List.of(pool("a", "10.0.0.0/31")), List.of()));
    state.onInput(
        input(
            null,
            List.of(pool("a", "10.0.0.0/31"), pool("b", "10.0.0.0/24"), pool("c", "10.9.0.0/24")),
            List.of()));

    assertThat(state.pending().invalidPools())
        .extracting(AddressPool::name)
        .containsExactly("a", "b");
  }

  // ---- one invalid object among valid ones

  private void given(ResourceSource... resources) {
    state.onInput(input(null, List.of(resources), List.of()));
    pass(Duration.ofSeconds(5));
  }

  private static ResourceSource advertisement(String name, String spec) {
    return CustomResourceReaderTest.advertisement(name, spec);
  }

  /** Returns a BGP peer that references a profile that does not exist. */
  private static ResourceSource badPeer() {
    return CustomResourceReaderTest.source(
        "BGPPeer", "bad", "{'myASN':1,'peerASN':2,'peerAddress':'10.9.0.1','bfdProfile':'gone'}");
  }

  @Test
  void badPeer_newPoolAndAdvertisementStillApply() {
    ResourceSource a = pool("a", "10.0.0.0/24");
    given(a);
    given(a, badPeer(), pool("b", "10.0.1.0/24"), announcesAll());
    assertThat(pools()).containsExactly("a", "b");
    assertThat(active(state).orElseThrow().l2Advertisements()).hasSize(1);
    assertThat(active(state).orElseThrow().bgp().peers()).isEmpty();
    assertThat(state.problems()).singleElement().asString().contains("BGPPeer herald-system/bad");
  }

  @Test
  void badPeer_fromTheStart_doesNotStopThePools() {
    given(pool("a", "10.0.0.0/24"), badPeer());
    assertThat(pools()).containsExactly("a");
  }

  @Test
  void badPeer_leavesTheOtherPeersAsTheyWere() {
    ResourceSource a = pool("a", "10.0.0.0/24");
    ResourceSource peer =
        CustomResourceReaderTest.source(
            "BGPPeer", "good", "{'myASN':1,'peerASN':2,'peerAddress':'10.9.0.2'}");
    given(a, peer);
    given(a, badPeer());
    assertThat(active(state).orElseThrow().bgp().peers())
        .extracting("name")
        .containsExactly("good");
  }

  @Test
  void badAdvertisement_newPoolAppliesAndTheOldAdvertisementsStay() {
    ResourceSource a = pool("a", "10.0.0.0/24");
    given(a, announcesAll());
    given(a, pool("b", "10.0.1.0/24"), advertisement("all", "{'interfaces':'eth0'}"));
    assertThat(pools()).containsExactly("a", "b");
    assertThat(active(state).orElseThrow().l2Advertisements())
        .extracting("name")
        .containsExactly("all");
  }

  @Test
  void badPool_newAdvertisementAppliesAndTheOldPoolsStay() {
    given(pool("a", "10.0.0.0/24"));
    given(pool("a", "10.0.0.0/24"), pool("b", "10.0.0.0/25"), announcesAll());
    assertThat(pools()).containsExactly("a");
    assertThat(active(state).orElseThrow().l2Advertisements()).hasSize(1);
  }

  @Test
  void renamedPool_withAMistakeInItsAdvertisement_isStillAnnounced() {
    given(pool("old", "10.0.0.0/24"), advertisement("ad", "{'ipAddressPools':['old']}"));
    given(
        pool("new", "10.0.0.0/24"),
        advertisement("ad", "{'ipAddressPools':['new'],'interfaces':'eth0'}"));
    assertThat(pools()).as("nobody would announce the new one").containsExactly("old");
    given(pool("new", "10.0.0.0/24"), advertisement("ad", "{'ipAddressPools':['new']}"));
    assertThat(pools()).containsExactly("new");
  }

  @Test
  void badAdvertisement_fromTheStart_isLeftOut() {
    given(pool("a", "10.0.0.0/24"), advertisement("all", "{'interfaces':'eth0'}"));
    assertThat(pools()).containsExactly("a");
    assertThat(active(state).orElseThrow().l2Advertisements()).isEmpty();
  }

  @Test
  void otherSource_withAMistakeAnywhere_doesNotTakeOver() {
    state.onInput(input(LAYER2, List.of(), List.of()));
    ResourceSource same = pool("same", "10.0.0.0/24");
    state.onInput(input(LAYER2, List.of(same, badPeer()), List.of(announcesAll())));
    pass(Duration.ofMinutes(1));
    assertThat(pools()).containsExactly("old");
    state.onInput(input(LAYER2, List.of(same), List.of(announcesAll())));
    pass(Duration.ofMinutes(1));
    assertThat(pools()).containsExactly("same");
  }

  @Test
  void configMap_withAMistakeAboutBgp_isInvalidAsAWhole() {
    state.onInput(input(LAYER2, List.of(), List.of()));
    state.onInput(
        input(LAYER2.replace("old", "new") + "\npeers: [{my-asn: 0}]", List.of(), List.of()));
    pass(Duration.ofMinutes(1));
    assertThat(pools()).containsExactly("old");
  }

  @Test
  void lastPoolDeleted_isIntentionalAndApplies() {
    state.onInput(input(null, List.of(pool("a", "10.0.0.0/24")), List.of(announcesAll())));
    state.onInput(input(null, List.of(), List.of()));
    pass(ActiveConfiguration.MAX_DEBOUNCE);
    assertThat(active(state).orElseThrow().pools()).isEmpty();
    assertThat(state.problems()).isEmpty();
  }

  @Test
  void definitionsRemoved_keepsTheLastConfiguration() {
    state.onInput(input(null, List.of(pool("a", "10.0.0.0/24")), List.of(announcesAll())));
    state.onInput(
        new ConfigurationInput(Optional.empty(), List.of(), Map.of(), Set.of("IPAddressPool")));
    pass(Duration.ofMinutes(1));
    assertThat(pools()).containsExactly("a");
    assertThat(state.problems()).hasSize(1);
  }

  private void givenAfterDefinitionsWereGone(Set<String> withoutCrd, ResourceSource... resources) {
    state.onInput(
        new ConfigurationInput(Optional.empty(), List.of(resources), Map.of(), withoutCrd));
    pass(Duration.ofMinutes(1));
  }

  /** The server deletes the objects first, one by one, then the definition. */
  @Test
  void definitionsThatComeBackEmpty_keepTheLastConfiguration_untilThereIsAnObject() {
    List<Boolean> sources = new ArrayList<>();
    ActiveConfiguration state =
        new ActiveConfiguration(
            EXPECTED, () -> now, true, () -> false, sources::add, ConfigurationMemory.NONE);
    ResourceSource a = pool("a", "10.0.0.0/24");
    state.onInput(input(null, List.of(a), List.of(announcesAll())));
    state.onInput(input(null, List.of(a), List.of()));
    state.onInput(input(null, List.of(), List.of()));
    now += Duration.ofSeconds(4).toNanos();
    state.settle();
    Set<String> withoutCrd = Set.of("IPAddressPool", "L2Advertisement");
    state.onInput(new ConfigurationInput(Optional.empty(), List.of(), Map.of(), withoutCrd));
    now += Duration.ofMinutes(1).toNanos();
    state.settle();
    assertThat(active(state).orElseThrow().pools()).hasSize(1);
    assertThat(state.problems()).singleElement().asString().contains("create an IPAddressPool");
    assertThat(sources).as("the next allocator takes nothing away either").endsWith(false);

    state.onInput(
        new ConfigurationInput(Optional.empty(), List.of(a), Map.of(), Set.of("L2Advertisement")));
    now += Duration.ofMinutes(1).toNanos();
    state.settle();
    assertThat(active(state).orElseThrow().l2Advertisements()).as("announced").hasSize(1);
    assertThat(state.problems().toString()).contains("create each L2Advertisement again");
    assertThat(sources).endsWith(true);

    state.onInput(input(null, List.of(a), List.of(announcesAll())));
    assertThat(state.problems()).isEmpty();
  }

  @Test
  void definitionsOfBgpThatComeBackEmpty_keepPeersAndAdvertisements() {
    ResourceSource a = pool("a", "10.0.0.0/24");
    ResourceSource peer =
        CustomResourceReaderTest.source(
            "BGPPeer", "good", "{'myASN':1,'peerASN':2,'peerAddress':'10.9.0.2'}");
    ResourceSource routes = CustomResourceReaderTest.source("BGPAdvertisement", "all", "{}");
    given(a, peer, routes);

    givenAfterDefinitionsWereGone(Set.of("BGPPeer"), a, routes);
    assertThat(active(state).orElseThrow().bgp().peers()).hasSize(1);
    givenAfterDefinitionsWereGone(Set.of("BGPAdvertisement"), a, peer);
    assertThat(active(state).orElseThrow().bgp().advertisements()).hasSize(1);

    given(a, peer);
    assertThat(active(state).orElseThrow().bgp().advertisements()).as("deleted").isEmpty();
  }

  /** The server deletes the objects first, and Herald learns of the missing CRD a little later. */
  @ParameterizedTest
  @ValueSource(strings = {"BGPPeer", "BGPAdvertisement"})
  void bgpDefinitionIsDeleted_nothingIsWithdrawnMeanwhile(String kind) {
    ResourceSource a = pool("a", "10.0.0.0/24");
    ResourceSource peer =
        CustomResourceReaderTest.source(
            "BGPPeer", "good", "{'myASN':1,'peerASN':2,'peerAddress':'10.9.0.2'}");
    ResourceSource routes = CustomResourceReaderTest.source("BGPAdvertisement", "all", "{}");
    ResourceSource other = kind.equals("BGPPeer") ? routes : peer;
    given(a, announcesAll(), peer, routes);

    state.onInput(
        new ConfigurationInput(
            Optional.empty(), List.of(a, announcesAll(), other), Map.of(), Set.of()));
    pass(Duration.ofSeconds(4));
    givenAfterDefinitionsWereGone(Set.of(kind), a, announcesAll(), other);

    assertThat(active(state).orElseThrow().bgp().peers()).hasSize(1);
    assertThat(active(state).orElseThrow().bgp().advertisements()).hasSize(1);
  }

  /** A cluster can lack some of the definitions from the start. */
  @Test
  void definitionThatWasNeverThere_isNotWaitedFor() {
    ResourceSource a = pool("a", "10.0.0.0/24");
    givenAfterDefinitionsWereGone(Set.of("BGPPeer", "Community"), a);
    givenAfterDefinitionsWereGone(Set.of("BGPPeer", "Community"), a, announcesAll());
    assertThat(active(state).orElseThrow().l2Advertisements()).hasSize(1);
    assertThat(state.problems()).isEmpty();
  }

  @Test
  void configMapDeleted_keepsTheLastConfiguration() {
    state.onInput(input(LAYER2, List.of(), List.of()));
    state.onInput(input(null, List.of(), List.of()));
    pass(Duration.ofMinutes(1));
    assertThat(pools()).containsExactly("old");
    assertThat(state.problems()).hasSize(1);
  }

  // ---- changes that are withheld because of an invalid pool

  private static ResourceSource peer(String name, int host) {
    return CustomResourceReaderTest.source(
        "BGPPeer", name, "{'myASN':1,'peerASN':2,'peerAddress':'10.9.0." + host + "'}");
  }

  private List<String> waiting() {
    return state.problems().stream()
        .filter(ConfigurationProblem::waiting)
        .map(ConfigurationProblem::toString)
        .toList();
  }

  @Test
  void overlappingPool_holdsUpNoUnrelatedEditOrDeletion_andIsBlamed() {
    ResourceSource a = pool("a", "10.0.0.128/25");
    given(
        a,
        pool("grows", "10.0.1.0/25"),
        pool("shrinks", "10.0.2.0/24"),
        pool("gone", "10.0.3.0/24"),
        peer("p", 1),
        peer("q", 2),
        announcesAll());

    given(
        a,
        pool("new", "10.0.0.0/24"),
        pool("grows", "10.0.1.0/24"),
        pool("shrinks", "10.0.2.0/25"),
        peer("p", 1),
        announcesAll());

    assertThat(ranges(active(state)))
        .containsExactly("10.0.0.128-10.0.0.255", "10.0.1.0-10.0.1.255", "10.0.2.0-10.0.2.127");
    assertThat(active(state).orElseThrow().bgp().peers()).extracting("name").containsExactly("p");
    assertThat(state.problems())
        .singleElement()
        .asString()
        .startsWith("IPAddressPool herald-system/new: spec.addresses[0]");
  }

  @Test
  void poolIsDeleted_itsSuccessorOverlapsAnother_onlyThatDeletionWaitsAndIsReported() {
    ResourceSource a = pool("a", "10.0.0.0/24");
    given(a, pool("old", "10.0.1.0/24"), peer("p", 1), announcesAll());

    given(a, pool("new", "10.0.0.0/23"), announcesAll());

    assertThat(pools()).containsExactly("a", "old");
    assertThat(active(state).orElseThrow().bgp().peers()).isEmpty();
    assertThat(waiting())
        .singleElement()
        .asString()
        .startsWith(
            "IPAddressPool herald-system/old: its deletion is not in force, because it removes")
        .contains("correct the errors of IPAddressPool herald-system/new");
  }

  @Test
  void editWaits_soDoesTheDeletionOfAPoolWhoseAddressesItTakes() {
    ResourceSource a = pool("a", "10.0.0.0/24");
    given(a, pool("b", "10.0.1.0/24"), pool("c", "10.0.2.0/24"), announcesAll());

    given(a, pool("new", "10.0.0.0/23"), pool("b", "10.0.2.0/24"), announcesAll());

    assertThat(pools()).containsExactly("a", "b", "c");
    assertThat(waiting()).hasSize(2);
  }

  @Test
  void newPeerDuplicatesAnOldOne_theNewOneIsBlamed() {
    ResourceSource a = pool("a", "10.0.0.0/24");
    given(a, peer("old", 1), announcesAll());

    given(a, peer("new", 1), peer("old", 1), announcesAll());

    assertThat(state.problems())
        .singleElement()
        .asString()
        .startsWith("BGPPeer herald-system/new: spec: conflicts with BGPPeer herald-system/old");
  }
}
