package io.herald.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.herald.kubernetes.Objects;
import io.herald.model.json.Json;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the budgets with real Services and EndpointSlices, and a heap of one megabyte. */
class BudgetedSinkTest {
  private final HeapShares heap = new HeapShares(1 << 20);
  private final ServiceBudget budget = new ServiceBudget(heap);

  private final ClusterStore store = new ClusterStore(false);
  private long now;
  private Set<String> overBudget = Set.of();
  private final BudgetedSink<ServiceKey, Service> services =
      new BudgetedSink<>(budget, store.services, names -> overBudget = names, () -> now);

  private static JsonObject object(String json, String namespace) {
    JsonObject object = JsonParser.parseString(json).getAsJsonObject();
    Json.child(object, "metadata").addProperty("namespace", namespace);
    Json.child(object, "metadata").addProperty("resourceVersion", "1");
    return object;
  }

  private static Stored<ServiceKey, Service> service(
      String namespace, String name, int labels, String address) {
    JsonObject object = object(Objects.service(name), namespace);
    JsonObject metadata = Json.child(object, "metadata");
    IntStream.range(0, labels)
        .forEach(i -> Json.child(metadata, "labels").addProperty("l" + i, "v"));
    Json.child(metadata, "annotations").addProperty("metallb.io/allow-shared-ip", "key");
    Json.child(metadata, "annotations").addProperty("metallb.io/address-pool", "pool");
    if (!address.isEmpty()) {
      object.add("status", Json.parse("{loadBalancer: {ingress: [{ip: '" + address + "'}]}}"));
    }
    return Kind.SERVICES.read().apply(object);
  }

  private static List<Stored<ServiceKey, Service>> pending(String namespace, int count) {
    return IntStream.range(0, count).mapToObj(i -> service(namespace, "p" + i, 0, "")).toList();
  }

  private static List<Stored<ServiceKey, Service>> assigned(
      String namespace, int count, int labels) {
    return IntStream.range(0, count)
        .mapToObj(i -> service(namespace, "a" + i, labels, "10.0.0." + i))
        .toList();
  }

  private List<Service> kept(String namespace) {
    return store.services.view().values().stream()
        .filter(service -> service.key().namespace().equals(namespace))
        .toList();
  }

  @Test
  void namespaceWithinItsBudget_isKeptWhole() {
    var all = assigned("a", 50, 0);

    services.replaceAll(all);

    assertThat(overBudget).isEmpty();
    assertThat(kept("a"))
        .containsExactlyInAnyOrderElementsOf(all.stream().map(Stored::value).toList());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void list_inAnyOrder_keepsTheAssignedServices_andThoseOfOtherNamespaces(int seed) {
    var all = new ArrayList<>(pending("flood", 1000));
    all.addAll(assigned("flood", 20, 0));
    all.addAll(pending("other", 20));
    Collections.shuffle(all, new Random(seed));

    services.replaceAll(all);

    assertThat(overBudget).containsExactly("flood");
    assertThat(kept("flood"))
        .hasSize(20)
        .noneMatch(each -> each.ingress().isEmpty() || each.omissions().overBudget());
    assertThat(kept("other")).hasSize(20).noneMatch(each -> each.omissions().overBudget());
  }

  /** The allocator may be writing the status of any Service that it has seen. */
  @Test
  void watch_beyondTheBudget_keepsEveryKnownLoadBalancer_andTakesOnNoMore() {
    services.replaceAll(List.of());
    int known = 0;
    for (var service : pending("flood", 1000)) {
      known += overBudget.isEmpty() ? 1 : 0;
      services.put(service);
    }
    assertThat(kept("flood")).hasSize(known).hasSizeLessThan(200);

    services.replaceAll(
        Stream.concat(Stream.of(service("flood", "new", 0, "")), pending("flood", 1000).stream())
            .toList());

    assertThat(kept("flood")).hasSize(known);
  }

  @Test
  void assignedServicesThatGrow_areReduced_butKeepWhatTheirAddressesNeed() {
    services.replaceAll(assigned("flood", 60, 0));

    assigned("flood", 60, 99).forEach(services::put);

    assertThat(overBudget).containsExactly("flood");
    assertThat(kept("flood").stream().mapToLong(budget::bytes).sum())
        .isLessThanOrEqualTo(budget.bytesPerNamespace());
    assertThat(kept("flood")).hasSize(60).anyMatch(each -> each.omissions().overBudget());
    assertThat(kept("flood"))
        .allSatisfy(
            service -> {
              String number = service.key().name().substring(1);
              assertThat(service.ingress()).containsExactly(IpAddress.parse("10.0.0." + number));
              assertThat(service.sharingKey()).isEqualTo("key");
            });
  }

  @Test
  void manyNamespacesBeyondTheTotal_theLargestAreOverBudget() {
    var all = new ArrayList<Stored<ServiceKey, Service>>();
    IntStream.range(0, 20).forEach(i -> all.addAll(pending("flood-" + i, 60)));
    all.addAll(pending("small", 5));

    services.replaceAll(all);

    assertThat(store.services.view().values().stream().mapToLong(budget::bytes).sum())
        .isLessThanOrEqualTo(budget.totalBytes());
    assertThat(overBudget).hasSizeGreaterThan(15).doesNotContain("small");
    assertThat(kept("small")).hasSize(5);
  }

  @Test
  void namespaceThatShrinks_isListedAgainAfterAPause_andThenServedInFull() {
    var all = pending("flood", 1000);
    services.replaceAll(all);
    now += BudgetedSink.MIN_LIST_INTERVAL.toNanos();
    assertThat(services.needsList()).as("without a change").isFalse();

    services.remove(all.get(0));
    assertThat(services.needsList()).isTrue();
    services.replaceAll(all.subList(1, 1000));
    services.remove(all.get(1));
    assertThat(services.needsList()).as("right after a list").isFalse();
    services.replaceAll(all.subList(990, 1000));

    assertThat(overBudget).isEmpty();
    assertThat(kept("flood")).hasSize(10);
  }

  @Test
  void slicesBeyondTheBudget_thoseOfLoadBalancersAreKept() {
    services.replaceAll(assigned("flood", 1, 0));
    var slices =
        new BudgetedSink<>(
            new SliceBudget(heap, store::mayBeAnnounced),
            store.slices,
            names -> store.setOverBudget("endpointslices", names),
            () -> now);

    slices.replaceAll(
        IntStream.rangeClosed(-1000, 0)
            .mapToObj(i -> object(Objects.slice("s" + i, "a" + i, "node"), "flood"))
            .map(Kind.ENDPOINT_SLICES.read())
            .toList());

    var contents = store.take();
    assertThat(contents.endpoints()).containsOnlyKeys(new ServiceKey("flood", "a0"));
    assertThat(contents.overBudget()).isEqualTo(Map.of("flood", "endpointslices"));
  }

  @ParameterizedTest(name = "every second, {0}")
  @CsvSource({
    "another namespace changes, 6",
    "the namespace grows, 6",
    "the namespace deletes a Service, 14"
  })
  void namespaceThatStaysOverBudget_causesFewListsInAnHour(String change, int expected) {
    var all = pending("flood", 300);
    var other = service("other", "web", 0, "");
    services.replaceAll(all);
    int lists = 0;
    for (int second = 0; second < 3600; second++) {
      now += Duration.ofSeconds(1).toNanos();
      services.put(change.contains("another") ? other : all.get(0));
      services.remove(change.contains("deletes") ? all.get(0) : other);
      if (services.needsList()) {
        lists++;
        services.replaceAll(all);
      }
    }

    assertThat(lists).isEqualTo(expected);
  }

  @Test
  void serviceThatGetsSmaller_causesAList() {
    services.replaceAll(assigned("flood", 60, 99));
    now += BudgetedSink.MIN_LIST_INTERVAL.toNanos();

    assigned("flood", 60, 0).forEach(services::put);

    assertThat(services.needsList()).isTrue();
  }
}
