package io.herald.commands.preview;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.commands.documents.DocumentReader;
import io.herald.configuration.ActiveConfiguration;
import io.herald.kubernetes.watch.StoredCluster;
import io.herald.model.api.ConfigurationMemory;
import io.herald.model.config.BgpConfiguration;
import io.herald.model.json.Json;
import io.herald.model.meta.ObjectRef;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ServiceKey;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** One invalid object in a generated configuration, from the objects to the announcements. */
@Tag("slow")
class InvalidObjectTest {

  private static final ObjectRef CONFIG =
      new ObjectRef("v1", "ConfigMap", "herald-system", "config", "");

  /**
   * The specs of the custom resources, by kind and name. Group i has a pool, a Service and
   * advertisements.
   */
  private final Map<String, String> specs = new TreeMap<>();

  private final List<String> others = new ArrayList<>();
  private final Memory memory = new Memory();
  private long now;

  private static final class Memory implements ConfigurationMemory {
    private Optional<String> text = Optional.empty();

    @Override
    public Optional<JsonObject> recall() {
      return text.map(Json::parse);
    }

    @Override
    public void remember(JsonObject objects) {
      text = Optional.of(objects.toString());
    }
  }

  /**
   * A change, in which "#" stands for the group and "@" for another one.
   *
   * @param spec an empty one deletes the object
   * @param needsMemory whether the group's Service depends on what the change has destroyed
   */
  private record Mistake(String object, String spec, boolean needsMemory) {}

  private static final String PEER = "myASN: 1, peerASN: 2, peerAddress: 10.9.0.#";

  private static final List<Mistake> MISTAKES =
      List.of(
          new Mistake("IPAddressPool/a", "addresses: [10.0.#.0/25]", false),
          new Mistake("IPAddressPool/z", "addresses: [10.0.#.0/24, 10.0.@.0/24]", false),
          new Mistake("IPAddressPool/a", "addresses: [nonsense]", false),
          new Mistake("IPAddressPool/g#", "addresses: [10.0.@.0/24]", false),
          new Mistake("IPAddressPool/g#", "addresses: [10.0.#.0/33]", false),
          new Mistake("IPAddressPool/g#", "addresses: [10.0.#.0/24, 10.0.#.0/26]", false),
          new Mistake(
              "IPAddressPool/g#",
              "addresses: [10.0.#.0/24], serviceAllocation: {namespaces: [a, a]}",
              false),
          new Mistake("L2Advertisement/a", "interfaces: eth0", false),
          new Mistake("L2Advertisement/g#", "ipAddressPools: [g#, g#]", true),
          new Mistake("BGPAdvertisement/a", "ipAddressPools: [g#], aggregationLength: 8", false),
          new Mistake("BGPAdvertisement/g#", "ipAddressPools: [g#], communities: [unknown]", true),
          new Mistake("BGPPeer/z", PEER, false),
          new Mistake("BGPPeer/g#", PEER + ", holdTime: soon", true),
          new Mistake("BFDProfile/g#", "", false),
          new Mistake("BFDProfile/g#", "detectMultiplier: 1", false),
          new Mistake("Community/g#", "communities: [{name: c#, value: x}]", true),
          new Mistake("Community/g#", "", true),
          new Mistake("Community/a", "communities: [{name: c#, value: '1:1'}]", true));

  static IntStream seeds() {
    return IntStream.range(0, 6 * MISTAKES.size());
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void oneInvalidObject_stopsNoService(int seed) throws IOException {
    Random random = new Random(31L * seed);
    int groups = 3 + random.nextInt(3);
    IntStream.rangeClosed(1, groups)
        .forEach(group -> addGroup(group, random.nextBoolean(), random));
    ActiveConfiguration first = allocator(memory);
    AllocatorDecisions before = decide(first);
    assertThat(announcements(before)).hasSize(groups);

    Mistake mistake = MISTAKES.get(seed % MISTAKES.size());
    int group = 1 + random.nextInt(groups);
    put(mistake.object(), mistake.spec().replace("@", String.valueOf(group % groups + 1)), group);
    put("IPAddressPool/unrelated", "addresses: [10.1.0.0/24]", 0);
    addService("new", "metallb.io/address-pool: unrelated", "");

    for (ActiveConfiguration allocator : List.of(first, allocator(memory))) {
      AllocatorDecisions after = decide(allocator);
      assertThat(announcements(after)).as("%s", mistake).isEqualTo(announcements(before));
      assertThat(bgp(after).peers()).isEqualTo(bgp(before).peers());
      assertThat(bgp(after).advertisements()).isEqualTo(bgp(before).advertisements());
      assertThat(after.allocated(key("new"))).hasSize(1);
    }

    AllocatorDecisions cold = decide(allocator(ConfigurationMemory.NONE));
    Map<ServiceKey, String> expected = announcements(before);
    expected
        .keySet()
        .forEach(key -> assertThat(cold.allocated(key)).isEqualTo(before.allocated(key)));
    if (mistake.needsMemory() && cold.unannounced(key("g" + group)).isPresent()) {
      expected.remove(key("g" + group));
      assertThat(cold.unannounced(key("g" + group)).orElseThrow().message()).contains("is invalid");
    }
    assertThat(announcements(cold)).as("%s", mistake).isEqualTo(expected);
    assertThat(bgp(before).advertisements())
        .as("no route loses its community")
        .containsAll(bgp(cold).advertisements());
    assertThat(cold.allocated(key("new"))).hasSize(1);
  }

  @Test
  void poolIsSplit_butNotDeleted_itsAdvertisementWaits() throws IOException {
    addGroup(1, false, new Random(1));
    ActiveConfiguration allocator = allocator(memory);
    Map<ServiceKey, String> before = announcements(decide(allocator));

    put("IPAddressPool/low", "addresses: [10.0.1.0/25]", 1);
    put("IPAddressPool/high", "addresses: [10.0.1.128/25]", 1);
    put("L2Advertisement/g1", "ipAddressPools: [low, high]", 1);

    assertThat(announcements(decide(allocator))).isEqualTo(before);
    assertThat(announcements(decide(allocator(memory)))).isEqualTo(before);
    assertThat(allocator.problems().toString())
        .contains("L2Advertisement herald-system/g1: its last change is not in force");
    assertThat(announcements(decide(allocator(ConfigurationMemory.NONE)))).isEqualTo(before);
  }

  @Test
  void overlappingPools_withoutMemory_assignWhatOnlyOneHas_andRequestedAddresses()
      throws IOException {
    put("IPAddressPool/default", "addresses: [10.0.0.10-10.0.0.40]", 0);
    put("IPAddressPool/reserved", "addresses: [10.0.0.10-10.0.0.25], autoAssign: false", 0);
    put(
        "IPAddressPool/team",
        "addresses: [10.0.0.39-10.0.0.45], serviceAllocation: {namespaces: [team]}",
        0);
    put("IPAddressPool/upper", "addresses: [10.0.0.44-10.0.0.50], autoAssign: false", 0);
    put("L2Advertisement/all", "ipAddressPools: []", 0);
    addService("auto", "", "");
    addService("upper", "metallb.io/address-pool: upper", "");
    addService("fixed", "metallb.io/loadBalancerIPs: 10.0.0.22", "");
    addService(
        "both", "metallb.io/loadBalancerIPs: 10.0.0.23, metallb.io/address-pool: default", "");
    addService("named", "metallb.io/address-pool: reserved", "");
    addService("forbidden", "metallb.io/loadBalancerIPs: 10.0.0.44", "");

    AllocatorDecisions cold = decide(allocator(ConfigurationMemory.NONE));

    Map.of("auto", "10.0.0.26", "upper", "10.0.0.46", "fixed", "10.0.0.22", "both", "10.0.0.23")
        .forEach(
            (name, address) ->
                assertThat(cold.allocated(key(name)))
                    .as(name)
                    .containsExactly(IpAddress.parse(address)));
    assertThat(cold.unassigned(key("named")).orElseThrow().toString()).contains("overlaps");
    assertThat(cold.allocated(key("forbidden"))).as("one of its pools forbids it").isEmpty();
  }

  private void addGroup(int group, boolean routed, Random random) {
    put("IPAddressPool/g#", "addresses: [10.0.#.0/24]", group);
    put("BFDProfile/g#", "receiveInterval: 100, passiveMode: true", group);
    put("Community/g#", "communities: [{name: c#, value: '65535:65281'}]", group);
    put("BGPPeer/g#", PEER + ", bfdProfile: g#", group);
    put(
        routed ? "BGPAdvertisement/g#" : "L2Advertisement/g#",
        "ipAddressPools: [g#]" + (routed ? ", peers: [g#], communities: [c#]" : ""),
        group);
    addService(
        "g" + group,
        "metallb.io/ip-allocated-from-pool: g"
            + group
            + (routed ? ", metallb.io/address-pool: g" + group : ""),
        "{ip: 10.0.%d.%d}".formatted(group, random.nextInt(256)));
    others.add("{apiVersion: v1, kind: Node, metadata: {name: n%d}}".formatted(group));
  }

  private void put(String object, String spec, int group) {
    specs.put(object.replace("#", String.valueOf(group)), spec.replace("#", String.valueOf(group)));
    specs.values().remove("");
  }

  private void addService(String name, String annotations, String ingress) {
    others.add(
        """
        apiVersion: v1
        kind: Service
        metadata: {name: %s, namespace: default, annotations: {%s}}
        spec: {type: LoadBalancer, clusterIP: 10.96.0.1}
        status: {loadBalancer: {ingress: [%s]}}
        """
            .formatted(name, annotations, ingress));
  }

  private ActiveConfiguration allocator(ConfigurationMemory known) {
    return new ActiveConfiguration(CONFIG, () -> now, true, () -> false, unused -> {}, known);
  }

  private AllocatorDecisions decide(ActiveConfiguration allocator) throws IOException {
    List<String> all = new ArrayList<>(others);
    specs.forEach(
        (object, spec) ->
            all.add(
                "apiVersion: metallb.io/v1beta%d\nkind: %s\nmetadata: {name: %s, namespace: herald-system}\nspec: {%s}"
                    .formatted(
                        object.startsWith("BGPPeer") ? 2 : 1,
                        object.split("/", 2)[0],
                        object.split("/", 2)[1],
                        spec)));
    StoredCluster cluster = new StoredCluster();
    DocumentReader.read("test", String.join("\n---\n", all))
        .forEach(document -> cluster.put(document.content(), false));
    return new Preview(new PreviewSettings(Optional.empty(), false, false), Map.of())
        .decisions(cluster.snapshot(allocator, () -> now += Duration.ofMinutes(1).toNanos()));
  }

  private static Map<ServiceKey, String> announcements(AllocatorDecisions decisions) {
    Map<ServiceKey, String> all = new TreeMap<>();
    decisions.facts().snapshot().services().keySet().stream()
        .filter(key -> !decisions.allocated(key).isEmpty() && decisions.unannounced(key).isEmpty())
        .forEach(
            key ->
                all.put(
                    key,
                    decisions.allocated(key)
                        + (decisions.isRouted(decisions.allocated(key).get(0))
                            ? " over BGP"
                            : "")));
    return all;
  }

  private static BgpConfiguration bgp(AllocatorDecisions decisions) {
    return decisions.facts().snapshot().configuration().orElseThrow().bgp();
  }

  private static ServiceKey key(String name) {
    return new ServiceKey("default", name);
  }
}
