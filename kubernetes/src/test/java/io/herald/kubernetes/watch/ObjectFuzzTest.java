package io.herald.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.herald.configuration.ActiveConfiguration;
import io.herald.configuration.ResourceKind;
import io.herald.kubernetes.Objects;
import io.herald.model.meta.ObjectRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Tests that a watched object with any value in any field is still read, the other objects are
 * unaffected, and a snapshot is produced.
 */
@Tag("slow")
class ObjectFuzzTest {

  private static final String SERVICE =
      """
      {"metadata":{"name":"web","namespace":"shop","uid":"u1","resourceVersion":"17",
        "creationTimestamp":"2026-11-23T10:00:00Z","labels":{"a":"b"},
        "annotations":{"metallb.io/address-pool":"p","metallb.io/loadBalancerIPs":"10.0.0.9",
          "metallb.universe.tf/allow-shared-ip":"k"}},
       "spec":{"type":"LoadBalancer","loadBalancerClass":"herald","loadBalancerIP":"10.0.0.9",
        "externalTrafficPolicy":"Local","healthCheckNodePort":31000,
        "ipFamilyPolicy":"PreferDualStack","ipFamilies":["IPv6","IPv4"],
        "clusterIP":"fd00::1","clusterIPs":["fd00::1","10.96.0.1"],
        "ports":[{"port":80},{"port":53,"protocol":"UDP"}],"selector":{"app":"web"}},
       "status":{"loadBalancer":{"ingress":[{"ip":"192.168.1.1"},{"hostname":"x"}]},
        "conditions":[{"type":"Allocated","status":"True","reason":"r","message":"m"}]}}
      """;

  /** A valid object of each kind, paired with its kind. */
  private static final List<Map.Entry<Kind<?>, String>> GOOD =
      List.of(
          Map.entry(Kind.SERVICES, SERVICE),
          Map.entry(Kind.ENDPOINT_SLICES, Objects.slice("web-1", "web", "n1")),
          Map.entry(
              Kind.NODES,
              """
              {"metadata":{"name":"n1","labels":{"rack":"1"}},
               "spec":{"taints":[{"key":"node.kubernetes.io/out-of-service"}]},
               "status":{"conditions":[{"type":"NetworkUnavailable","status":"True"}],
                "addresses":[{"type":"InternalIP","address":"192.168.1.11"}]}}
              """),
          Map.entry(Kind.NAMESPACES, Objects.namespace("shop")),
          Map.entry(Kind.configMap(Objects.NAMESPACE, "config"), Objects.configMap(Objects.SAMPLE)),
          Map.entry(
              Kind.customResource(Objects.NAMESPACE, ResourceKind.POOLS),
              Objects.pool("p", "10.9.0.0/24")),
          Map.entry(
              Kind.customResource(Objects.NAMESPACE, ResourceKind.L2_ADVERTISEMENTS),
              Objects.advertisement("ad")));

  private static final List<String> TEXTS =
      List.of(
          "",
          " ",
          "-1",
          "0.0.0.0",
          "::",
          "None",
          "99999999999999999999",
          "1e999",
          "\u0000",
          "\ud800",
          "\\UFFFFFFFF",
          "\"\\UFFFFFFFF\"",
          "&a [*a]",
          "---\n---",
          "\u202e",
          "x".repeat(5000),
          "2026-13-45T99:99:99Z",
          "+1000000000-01-01T00:00:00Z",
          "fe80::1%eth0",
          "1.2.3.4/33");

  /** Returns an unexpected value. */
  private static JsonElement odd(Random random, int depth) {
    return switch (random.nextInt(depth > 3 ? 5 : 7)) {
      case 0 -> JsonNull.INSTANCE;
      case 1 -> new JsonPrimitive(random.nextBoolean());
      case 2 -> new JsonPrimitive(random.nextLong());
      case 3 -> new JsonPrimitive(random.nextGaussian() * Double.MAX_VALUE / 4);
      case 4 -> new JsonPrimitive(TEXTS.get(random.nextInt(TEXTS.size())));
      case 5 -> {
        JsonArray list = new JsonArray();
        for (int i = random.nextInt(3); i >= 0; i--) {
          list.add(odd(random, depth + 1));
        }
        yield list;
      }
      default -> {
        JsonObject object = new JsonObject();
        for (int i = random.nextInt(3); i >= 0; i--) {
          object.add(TEXTS.get(random.nextInt(TEXTS.size())), odd(random, depth + 1));
        }
        yield object;
      }
    };
  }

  /** Replaces one value at any depth, except the object's name. */
  private static void spoil(JsonObject object, Random random) {
    List<Runnable> places = new ArrayList<>();
    collect(object, "", places, random);
    places.get(random.nextInt(places.size())).run();
  }

  private static void collect(
      JsonElement element, String path, List<Runnable> places, Random random) {
    if (element instanceof JsonObject object) {
      for (String key : List.copyOf(object.keySet())) {
        String field = path + "/" + key;
        if (!field.matches("/metadata(/name(space)?)?")) {
          places.add(() -> object.add(key, odd(random, 0)));
        }
        collect(object.get(key), field, places, random);
      }
    } else if (element instanceof JsonArray list) {
      for (int i = 0; i < list.size(); i++) {
        int at = i;
        places.add(() -> list.set(at, odd(random, 0)));
        collect(list.get(i), path, places, random);
      }
    }
  }

  @Property(tries = 5000)
  void anyKind_anyFieldCorrupted_isReadUnderItsName(@ForAll long seed) {
    Random random = new Random(seed);
    var good = GOOD.get(random.nextInt(GOOD.size()));
    JsonObject object = JsonParser.parseString(good.getValue()).getAsJsonObject();
    for (int i = random.nextInt(3); i >= 0; i--) {
      spoil(object, random);
    }
    Object read = good.getKey().read().apply(object);
    String name = object.getAsJsonObject("metadata").get("name").getAsString();
    assertThat(read)
        .isInstanceOfSatisfying(
            Stored.class, stored -> assertThat(stored.key().toString()).endsWith(name));
  }

  /**
   * The cluster has one object of each kind, and one of them is corrupted. The others appear in the
   * snapshot unchanged.
   */
  @Property(tries = 1000)
  void cluster_oneObjectCorrupted_hasTheOthersInItsSnapshot(@ForAll long seed) {
    Random random = new Random(seed);
    ClusterStore store = new ClusterStore(false);
    JsonObject service = JsonParser.parseString(SERVICE).getAsJsonObject();
    store.services.put(Kind.SERVICES.read().apply(service));
    boolean configMap = random.nextBoolean();
    JsonObject spoilt =
        JsonParser.parseString(
                configMap
                    ? Objects.configMap(Objects.SAMPLE)
                    : Objects.pool("spoilt", "10.9.0.0/24"))
            .getAsJsonObject();
    spoil(spoilt, random);
    if (configMap) {
      store.configMaps.put(ObjectReader.named(spoilt, ObjectReader.configMap(spoilt)));
    } else {
      store
          .resources
          .get(ResourceKind.POOLS)
          .put(
              ObjectReader.named(
                  spoilt, ObjectReader.resource(ResourceKind.POOLS, spoilt, random.nextBoolean())));
    }
    ClusterStore.Contents contents = store.take();
    ActiveConfiguration configuration =
        new ActiveConfiguration(
            new ObjectRef("v1", "ConfigMap", Objects.NAMESPACE, "config", ""), () -> 0);
    configuration.onInput(contents.input());
    assertThat(contents.services()).hasSize(1);
    assertThat(configuration.problems())
        .allSatisfy(problem -> assertThat(problem.message()).isNotBlank());
  }
}
