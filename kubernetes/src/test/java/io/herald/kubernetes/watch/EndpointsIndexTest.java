package io.herald.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Endpoints;
import io.herald.model.snapshot.PodState;
import io.herald.model.snapshot.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EndpointsIndexTest {

  private static final ServiceKey WEB = new ServiceKey("n", "web");
  private static final ServiceKey API = new ServiceKey("n", "api");
  private static final ServiceKey ONE = new ServiceKey("n", "one");
  private static final ServiceKey TWO = new ServiceKey("n", "two");

  private final EndpointsIndex index = new EndpointsIndex();

  @BeforeEach
  void addNodes() {
    index.onNode("a", true);
    index.onNode("b", true);
  }

  private static Slice slice(ServiceKey service, String... nodes) {
    NodeNames names = NodeNames.of(Stream.of(nodes));
    return new Slice(
        Optional.of(service),
        nodes.length > 0,
        names,
        names,
        NodeNames.of(Stream.of()),
        names,
        Optional.empty(),
        List.of(),
        List.of(),
        false);
  }

  @Test
  void view_twoSlices_areMergedForOneService() {
    index.onChange(ONE, null, slice(WEB, "a"));
    index.onChange(TWO, null, slice(WEB, "b"));
    assertThat(index.view().get(WEB).servingNodes()).containsExactly("a", "b");
  }

  @Test
  void view_countsReadyPods_andKnowsANodeWhosePodsDoNotServe() {
    NodeNames twice = NodeNames.of(Stream.of("a", "a"));
    index.onChange(
        ONE,
        null,
        new Slice(
            Optional.of(WEB),
            true,
            twice,
            twice,
            NodeNames.of(Stream.of("a", "b")),
            NodeNames.of(Stream.of("a", "b")),
            Optional.empty(),
            List.of(),
            List.of(),
            false));
    index.onChange(TWO, null, slice(WEB, "a"));

    Endpoints endpoints = index.view().get(WEB);
    assertThat(List.of(endpoints.readyOn("a"), endpoints.readyOn("b"))).containsExactly(3, 0);
    assertThat(List.of(endpoints.anyOn("b"), endpoints.anyOn("c"))).containsExactly(true, false);
  }

  @Test
  void view_readyInOneSliceOnly_isReadyOnItsNode() {
    TreeSet<String> nodes = new TreeSet<>(List.of("a", "b"));
    Slice terminating =
        new Slice(
            Optional.of(WEB),
            true,
            NodeNames.of(nodes.stream()),
            NodeNames.of(Stream.of()),
            NodeNames.of(Stream.of()),
            NodeNames.of(Stream.of()),
            Optional.empty(),
            List.of(),
            List.of(),
            false);
    index.onChange(ONE, null, terminating);
    index.onChange(TWO, null, slice(WEB, "a"));
    assertThat(index.view().get(WEB))
        .isEqualTo(
            new Endpoints(
                true,
                nodes,
                new TreeSet<>(List.of("a")),
                Map.of(),
                List.of(),
                List.of(),
                Optional.of("a"),
                List.of(),
                false,
                Set.of(),
                Set.of()));
  }

  /** The first pod is ready on node a. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a | {"ready": true}                                        | a | READY
          b | {"ready": true}                                        |   | READY
          a | {"ready": false}                                       | a | PRESENT
          b | {"ready": false}                                       |   | PRESENT
          b | {"ready": false, "serving": true, "terminating": true} | a | PRESENT
          b | {"ready": true, "serving": true, "terminating": true}  | a | READY
          """)
  void view_knowsTheNodeWithAllPods_andEachPodsState(
      String node, String conditions, String podNode, PodState state) {
    var slice =
        """
        {"metadata": {"namespace": "%s", "labels": {"kubernetes.io/service-name": "%s"}},
         "ports": [{"port": 80}],
         "endpoints": [{"addresses": ["10.0.0.1"], "nodeName": "a"},
                       {"addresses": ["10.0.0.2"], "nodeName": "%s", "conditions": %s}]}
        """
            .formatted(WEB.namespace(), WEB.name(), node, conditions);
    index.onChange(ONE, null, ObjectReader.slice(JsonParser.parseString(slice).getAsJsonObject()));

    Endpoints endpoints = index.view().get(WEB);
    assertThat(endpoints.podNode()).isEqualTo(Optional.ofNullable(podNode));
    assertThat(endpoints.podStates()).containsEntry(IpAddress.parse("10.0.0.2"), state).hasSize(2);
    assertThat(endpoints.terminatingPods()).hasSize(conditions.contains("terminating") ? 1 : 0);
  }

  /** The application has the ports "http" and "metrics" on node a, and a job runs on node b. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "the job has no port,                    true,  '',           a,   a,   a",
    "the same while the application starts,  false, '',           '',  '',  a",
    "the job has one of the ports,           true,  metrics,      a b, a,",
    "that port is served nowhere else,       false, metrics,      b,   b,",
    "the job has another port,               true,  admin,        a b, a b,",
    "the job has both ports,                 true,  http metrics, a b, a b,",
  })
  void view_prefersThePodsThatServeThePorts(
      String what,
      boolean applicationReady,
      String jobPorts,
      String serving,
      String ready,
      String podNode) {
    index.onChange(ONE, null, controllersSlice("a", "10.0.0.1", applicationReady, "http metrics"));
    index.onChange(TWO, null, controllersSlice("b", "10.0.0.2", true, jobPorts));

    Endpoints endpoints = index.view().get(WEB);

    assertThat(String.join(" ", endpoints.servingNodes())).isEqualTo(serving);
    assertThat(String.join(" ", endpoints.readyNodes())).isEqualTo(ready);
    assertThat(endpoints.podNode()).isEqualTo(Optional.ofNullable(podNode));
    assertThat(endpoints.podStates()).hasSize(jobPorts.isEmpty() ? 1 : 2);
    assertThat(endpoints.forAnnouncers(Set.of("a", "b")).readyNodes())
        .isEqualTo(endpoints.servingNodes());
    assertThat(endpoints.unreadyNodes()).isEqualTo(applicationReady ? Set.of() : Set.of("a"));
    assertThat(endpoints.selectsPodsWithoutPorts()).isEqualTo(jobPorts.isEmpty());
  }

  private static Slice controllersSlice(String node, String pod, boolean ready, String ports) {
    String listed =
        Stream.of(ports.split(" "))
            .filter(name -> !name.isEmpty())
            .map("{\"name\": \"%s\", \"port\": 80}"::formatted)
            .collect(Collectors.joining(","));
    var slice =
        """
        {"metadata": {"namespace": "n", "labels": {"kubernetes.io/service-name": "web",
           "endpointslice.kubernetes.io/managed-by": "endpointslice-controller.k8s.io"}},
         "ports": [%s],
         "endpoints": [{"addresses": ["%s"], "nodeName": "%s", "conditions": {"ready": %s}}]}
        """
            .formatted(listed, pod, node, ready);
    return ObjectReader.slice(JsonParser.parseString(slice).getAsJsonObject());
  }

  @Test
  void onChange_sliceMovesToAnotherService_leavesTheFirst() {
    index.onChange(ONE, null, slice(WEB, "a"));
    index.onChange(ONE, slice(WEB, "a"), slice(API, "a"));
    assertThat(index.view()).containsOnlyKeys(API);
  }

  @Test
  void onChange_lastSliceGone_serviceIsAbsent() {
    index.onChange(ONE, null, slice(WEB, "a"));
    index.onChange(TWO, null, slice(WEB));
    index.onChange(ONE, slice(WEB, "a"), null);
    assertThat(index.view().get(WEB).anyServing()).isFalse();
    index.onChange(TWO, slice(WEB), null);
    assertThat(index.view()).isEmpty();
  }

  @Test
  void view_withoutAChange_isUnchanged() {
    index.onChange(ONE, null, slice(WEB, "a"));
    assertThat(index.view()).isSameAs(index.view());
  }

  /**
   * A manually written slice may name any node, and a Node may also be observed after its slice.
   */
  @Test
  void view_unknownNode_countsOnceItExists() {
    index.onChange(ONE, null, slice(WEB, "a", "c"));
    assertThat(index.view().get(WEB).servingNodes()).containsExactly("a");
    index.onNode("c", true);
    assertThat(index.view().get(WEB).servingNodes()).containsExactly("a", "c");
    index.onNode("a", false);
    assertThat(index.view().get(WEB).servingNodes()).containsExactly("c");
  }

  private static Slice withoutNode(boolean serving) {
    NodeNames none = NodeNames.of(Stream.of());
    return new Slice(
        Optional.of(WEB),
        serving,
        none,
        none,
        none,
        none,
        Optional.empty(),
        List.of(),
        List.of(),
        false);
  }

  /** This applies to Cilium gateways and to most manually created slices. */
  @Test
  void view_noServingEndpointNamesANode_everyNodeServes() {
    index.onChange(ONE, null, withoutNode(true));
    assertThat(index.view().get(WEB).servingNodes()).containsExactly("a", "b");
    assertThat(index.view().get(WEB).readyNodes()).containsExactly("a", "b");
    index.onNode("c", true);
    assertThat(index.view().get(WEB).servingNodes()).containsExactly("a", "b", "c");
  }

  @Test
  void view_oneServingEndpointNamesANode_onlyThatNodeServes() {
    index.onChange(ONE, null, withoutNode(true));
    index.onChange(TWO, null, slice(WEB, "b"));
    assertThat(index.view().get(WEB).servingNodes()).containsExactly("b");
  }

  /** A pod on a deleted Node must not count as serving on every node. */
  @Test
  void view_onlyNodesThatDoNotExist_noNodeServes() {
    index.onChange(ONE, null, withoutNode(true));
    index.onChange(TWO, null, slice(WEB, "gone"));
    assertThat(index.view().get(WEB)).isEqualTo(new Endpoints(true, new TreeSet<>()));
  }

  @Test
  void view_noneServesAndNoneNamesANode_noNodeServes() {
    index.onChange(ONE, null, withoutNode(false));
    assertThat(index.view().get(WEB)).isEqualTo(Endpoints.NONE);
  }
}
