package io.herald.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.herald.configuration.ConfigMapSource;
import io.herald.configuration.ResourceKind;
import io.herald.configuration.ResourceSource;
import io.herald.kubernetes.Objects;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests recurring classes of watch bugs in this kind of software, each with the MetalLB release or
 * issue that describes it.
 */
class KnownWatchBugsTest {

  private static final Kind<Stored<String, ConfigMapSource>> CONFIG_MAP =
      Kind.configMap(Objects.NAMESPACE, "config");
  private static final Kind<Stored<String, ResourceSource>> POOL =
      Kind.customResource(Objects.NAMESPACE, ResourceKind.POOLS);

  private final ClusterStore store = new ClusterStore(false);
  private int version = 1;

  @BeforeEach
  void list() throws Exception {
    store.services.replaceAll(List.of());
    store.slices.replaceAll(List.of());
    store.nodes.replaceAll(List.of(read(Kind.NODES, Objects.node("n1"))));
    store.namespaces.replaceAll(List.of());
    store.configMaps.replaceAll(List.of(read(CONFIG_MAP, Objects.configMap(Objects.SAMPLE))));
    store.resources.values().forEach(kind -> kind.replaceAll(List.of()));
    assertThat(store.await(0)).isTrue();
    store.take();
  }

  private <T> T read(Kind<T> kind, String json) {
    JsonObject object = JsonParser.parseString(json).getAsJsonObject();
    object.getAsJsonObject("metadata").addProperty("resourceVersion", String.valueOf(++version));
    return kind.read().apply(object);
  }

  private boolean somethingChanged() throws InterruptedException {
    return store.await(0);
  }

  @Test
  void kindRemoved_afterItsObjects_changesInputAtEachStep() throws Exception {
    var pools = store.resources.get(ResourceKind.POOLS);
    var pool = read(POOL, Objects.pool("p", "10.9.0.0/24"));
    pools.put(pool);
    store.take();

    pools.remove(pool);
    assertThat(store.take())
        .satisfies(
            contents -> {
              assertThat(contents.inputChanged()).isTrue();
              assertThat(contents.input().kindsWithoutCrd()).isEmpty();
            });
    pools.absent();
    assertThat(somethingChanged()).isTrue();
    assertThat(store.take())
        .satisfies(
            contents -> {
              assertThat(contents.inputChanged()).isTrue();
              assertThat(contents.input().kindsWithoutCrd()).containsExactly("IPAddressPool");
            });
    pools.absent();
    pools.absent();
    store.take();
    pools.absent();
    assertThat(somethingChanged()).as("nothing new").isFalse();

    pools.replaceAll(List.of());
    assertThat(store.take().input().kindsWithoutCrd())
        .as("the kind is there again, and nobody has deleted a pool")
        .containsExactly("IPAddressPool");
    pools.put(pool);
    pools.remove(pool);
    assertThat(store.take().input().kindsWithoutCrd()).as("somebody has").isEmpty();
  }

  // Endless or needless reprocessing.

  @Test
  void bug2452_nodeHeartbeat_reprocessesNothing() throws Exception {
    store.nodes.put(read(Kind.NODES, Objects.node("n1").replace("10:00:00Z", "10:00:10Z")));
    assertThat(somethingChanged()).isFalse();
  }

  @Test
  void bug1639_irrelevantServiceChange_isSeenOncePerVersion() throws Exception {
    var service = read(Kind.SERVICES, Objects.service("s"));
    store.services.put(service);
    assertThat(somethingChanged()).isTrue();
    store.take();
    store.services.put(service);
    assertThat(somethingChanged()).as("a resync").isFalse();
  }

  @Test
  void bug1770_configurationSeenAgain_isNotReadAgain() throws Exception {
    store.configMaps.put(read(CONFIG_MAP, Objects.configMap(Objects.SAMPLE)));
    store.services.put(read(Kind.SERVICES, Objects.service("s")));
    assertThat(store.take().inputChanged()).isFalse();
  }

  @Test
  void bug1951_poolsStatusWritten_isNoChangeOfConfiguration() throws Exception {
    var pools = store.resources.get(ResourceKind.POOLS);
    String pool = Objects.pool("p", "10.9.0.0/24");
    pools.put(read(POOL, pool));
    assertThat(store.take().inputChanged()).isTrue();
    pools.put(
        read(POOL, pool.replaceFirst("\\{", "{\"status\":{\"assignedIPv4\":" + version + "},")));
    assertThat(somethingChanged()).as("our own status write").isFalse();
  }

  @Test
  void bug1607_nodeBecomesUnavailable_isAChangeButNotOfConfiguration() throws Exception {
    store.nodes.put(
        read(
            Kind.NODES,
            Objects.node("n1").replace("\"type\":\"Ready\"", "\"type\":\"NetworkUnavailable\"")));
    assertThat(somethingChanged()).isTrue();
    assertThat(store.take().inputChanged()).isFalse();
  }

  @Test
  void nodeLabelsChange_isAChangeOfConfiguration() throws Exception {
    store.nodes.put(
        read(
            Kind.NODES, Objects.node("n1").replace("\"labels\":{", "\"labels\":{\"rack\":\"1\",")));
    assertThat(somethingChanged()).isTrue();
    assertThat(store.take().inputChanged()).isTrue();
  }

  // Nodes that disagree about the endpoints.

  @Test
  void bug474_readyInOneSliceAndNotInAnother_isServingOnItsNode() {
    store.services.put(read(Kind.SERVICES, Objects.service("s")));
    store.slices.put(read(Kind.ENDPOINT_SLICES, Objects.slice("s-http", "s", "n1")));
    String other = Objects.slice("s-https", "s", "n1");
    store.slices.put(
        read(Kind.ENDPOINT_SLICES, other.replace("\"ready\":true", "\"ready\":false")));
    assertThat(servingNodes()).containsExactly("n1");
  }

  @Test
  void bug2337_readyOverridesServing_andServingCountsWhenNotReady() {
    String slice = Objects.slice("s-x", "s", "n1");
    store.services.put(read(Kind.SERVICES, Objects.service("s")));
    store.slices.put(
        read(
            Kind.ENDPOINT_SLICES,
            slice.replace("\"ready\":true", "\"ready\":true,\"serving\":false")));
    assertThat(servingNodes()).containsExactly("n1");
    store.slices.put(
        read(
            Kind.ENDPOINT_SLICES,
            slice.replace("\"ready\":true", "\"ready\":false,\"serving\":true")));
    assertThat(servingNodes()).containsExactly("n1");
    store.slices.put(
        read(
            Kind.ENDPOINT_SLICES,
            slice.replace("\"ready\":true", "\"ready\":false,\"serving\":false")));
    assertThat(servingNodes()).isEmpty();
  }

  private Set<String> servingNodes() {
    return store.take().endpoints().values().iterator().next().servingNodes();
  }

  // MetalLB withdraws from cordoned nodes in 0.14.9, but no longer in 0.15.0.

  @Test
  void cordonedNode_isNotLeaving() throws Exception {
    store.nodes.put(
        read(
            Kind.NODES,
            Objects.node("n1")
                .replace(
                    "\"futureSpec\":1",
                    "\"unschedulable\":true,\"taints\":"
                        + "[{\"key\":\"node.kubernetes.io/unschedulable\",\"effect\":\"NoSchedule\"}]")));

    var node = store.take().nodes().get("n1");

    assertThat(node.unschedulable()).isTrue();
    assertThat(node.leaving()).isFalse();
  }

  // Memory leaks (0.13.5 #1570, 0.13.6 #1581).

  @Test
  void bug1570_deletedObjects_leaveNothingBehind() {
    for (int i = 0; i < 100; i++) {
      var service = read(Kind.SERVICES, Objects.service("s" + i));
      var slice = read(Kind.ENDPOINT_SLICES, Objects.slice("s" + i + "-x", "s" + i, "n1"));
      store.services.put(service);
      store.slices.put(slice);
      store.take();
      store.services.remove(service);
      store.slices.remove(slice);
    }
    ClusterStore.Contents contents = store.take();
    assertThat(contents.services()).isEmpty();
    assertThat(contents.endpoints()).isEmpty();
  }

  // A Service whose Endpoints object is missing counted as deleted (0.9).

  @Test
  void serviceWithoutSlices_isPresent() {
    store.services.put(read(Kind.SERVICES, Objects.service("s")));
    assertThat(store.take().services()).hasSize(1);
  }
}
