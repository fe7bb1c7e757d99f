package io.herald.commands.preview;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import io.herald.commands.documents.DocumentReader;
import io.herald.commands.documents.Documents;
import io.herald.commands.documents.SnapshotReader;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.ClusterSnapshot;
import io.herald.model.snapshot.ServiceKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/**
 * Applies each invalid object and ConfigMap to a running cluster. The allocator continues with the
 * previous configuration, and assigns an address to a new Service.
 */
class BadObjectsTest {

  private static final Path TABLES = Path.of("../configuration/src/test/resources");
  private static final String NAMESPACE = "herald-system";

  private static final String SERVICES =
      """
      - {apiVersion: v1, kind: Node, metadata: {name: n1}}
      - apiVersion: v1
        kind: Service
        metadata: {name: held, namespace: default, uid: u1}
        spec: {type: LoadBalancer, clusterIP: 10.96.0.1, clusterIPs: [10.96.0.1], ports: [{port: 80}]}
        status: {loadBalancer: {ingress: [{ip: 10.0.0.5}]}}
      """;

  private static final String RESOURCES =
      """
      - apiVersion: metallb.io/v1beta1
        kind: IPAddressPool
        metadata: {name: good, namespace: herald-system}
        spec: {addresses: [10.0.0.0/24, "fd00::/64"]}
      - apiVersion: metallb.io/v1beta1
        kind: L2Advertisement
        metadata: {name: good, namespace: herald-system}
        spec: {}
      """;

  private static final String NEWCOMER =
      """
      - apiVersion: v1
        kind: Service
        metadata: {name: newcomer, namespace: default, uid: u2}
        spec: {type: LoadBalancer, clusterIP: 10.96.0.2, clusterIPs: [10.96.0.2], ports: [{port: 80}]}
      """;

  private record Bad(int number, Map<?, ?> fields) {
    @Override
    public String toString() {
      return number
          + " "
          + java.util.Objects.toString(fields.get("object"), "")
          + " "
          + fields.get("field");
    }
  }

  static Stream<Bad> objects() throws IOException {
    return rows("bad-objects.yaml");
  }

  static Stream<Bad> configMaps() throws IOException {
    return rows("bad-config-maps.yaml");
  }

  private static Stream<Bad> rows(String table) throws IOException {
    String text = Files.readString(TABLES.resolve(table));
    List<?> entries = (List<?>) new Yaml(new SafeConstructor(new LoaderOptions())).load(text);
    return IntStream.range(0, entries.size())
        .mapToObj(i -> new Bad(i + 1, (Map<?, ?>) entries.get(i)));
  }

  /** Returns the invalid object and its accompanying objects, as items of a list. */
  private static String items(Bad bad) {
    StringBuilder items = new StringBuilder();
    items.append(item(String.valueOf(bad.fields.get("object")), bad.fields.get("spec")));
    if (bad.fields.get("beside") instanceof Map<?, ?> beside) {
      beside.forEach((name, spec) -> items.append(item(String.valueOf(name), spec)));
    }
    return items.toString();
  }

  private static String item(String name, Object spec) {
    String kind = name.substring(0, name.indexOf('/'));
    String version = kind.equals("BGPPeer") ? "v1beta2" : "v1beta1";
    return "- %s\n"
        .formatted(
            flow(
                Map.of(
                    "apiVersion",
                    "metallb.io/" + version,
                    "kind",
                    kind,
                    "metadata",
                    Map.of("name", name.substring(name.indexOf('/') + 1), "namespace", NAMESPACE),
                    "spec",
                    spec)));
  }

  private static String flow(Object tree) {
    return new Gson().toJson(tree);
  }

  private static String configMap(String text) {
    return "- "
        + flow(
            Map.of(
                "apiVersion",
                "v1",
                "kind",
                "ConfigMap",
                "metadata",
                Map.of("name", "config", "namespace", NAMESPACE),
                "data",
                Map.of("config", text)))
        + "\n";
  }

  @ParameterizedTest
  @MethodSource("objects")
  void badObject_allocationContinuesWithThePreviousConfiguration(Bad bad) throws Exception {
    goesOn(bad, RESOURCES, RESOURCES + items(bad));
  }

  @ParameterizedTest
  @MethodSource("configMaps")
  void badConfigMap_allocationContinuesWithThePreviousConfiguration(Bad bad) throws Exception {
    String good = "address-pools: [{name: good, protocol: layer2, addresses: [10.0.0.0/24]}]";
    goesOn(bad, configMap(good), configMap(String.valueOf(bad.fields.get("text"))));
  }

  /** A new Service is created together with the invalid configuration. */
  private static void goesOn(Bad bad, String good, String broken) throws Exception {
    SnapshotReader reading = new SnapshotReader(NAMESPACE, "config");
    Documents before = list(SERVICES + good);
    assertThat(reading.read(before).snapshot().problems()).isEmpty();

    ClusterSnapshot snapshot = reading.read(list(SERVICES + NEWCOMER + broken)).snapshot();
    assertThat(snapshot.problems())
        .anySatisfy(
            problem -> {
              assertThat(problem.isError()).isTrue();
              assertThat(problem.field()).isEqualTo(bad.fields.get("field"));
            });

    AllocatorDecisions decisions =
        new Preview(new PreviewSettings(Optional.empty(), false, false), Map.of())
            .decisions(snapshot);
    IpAddress held = IpAddress.parse("10.0.0.5");
    IpAddress given = IpAddress.parse("10.0.0.0");
    assertThat(decisions.allocated(new ServiceKey("default", "held"))).containsExactly(held);
    assertThat(decisions.allocated(new ServiceKey("default", "newcomer"))).containsExactly(given);
    assertThat(decisions.owner(held)).contains("n1");
    assertThat(decisions.owner(given)).contains("n1");

    ClusterSnapshot healed = reading.read(list(SERVICES + NEWCOMER + good)).snapshot();
    assertThat(healed.problems()).noneMatch(ConfigurationProblem::isError);
    assertThat(healed.configuration().orElseThrow().pools())
        .isEqualTo(snapshot.configuration().orElseThrow().pools());
  }

  private static Documents list(String items) throws Exception {
    return Documents.of(
        DocumentReader.read("test", "apiVersion: v1\nkind: List\nitems:\n" + items));
  }
}
