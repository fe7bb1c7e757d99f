package io.herald.kubernetes.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Node;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObjectReaderTest {

  private static JsonObject parse(String json) {
    return JsonParser.parseString(json.replace('\'', '"')).getAsJsonObject();
  }

  @ParameterizedTest
  @CsvSource({
    "{}, true, true",
    "{'ready':true}, true, true",
    "{'ready':true;'serving':false}, true, true",
    "{'ready':false}, false, false",
    "{'ready':false;'terminating':true}, true, false",
    "{'ready':false;'serving':true}, true, false",
    "{'ready':false;'serving':true;'terminating':true}, true, false",
    "{'ready':false;'serving':false;'terminating':true}, false, false",
    "{'serving':false}, true, true"
  })
  void slice_conditions_readyOverridesServing(String conditions, boolean serves, boolean ready) {
    String json =
        "{'metadata':{'name':'s-1','namespace':'n','labels':{'kubernetes.io/service-name':'s'}},"
            + "'endpoints':[{'nodeName':'node-a','conditions':"
            + conditions.replace(';', ',')
            + "}]}";
    var slice = ObjectReader.slice(parse(json));
    assertThat(slice.service().orElseThrow()).hasToString("n/s");
    assertThat(slice.anyServing()).isEqualTo(serves);
    assertThat(slice.serving()).isEqualTo(NodeNames.of(serves ? Stream.of("node-a") : Stream.of()));
    assertThat(slice.ready()).isEqualTo(NodeNames.of(ready ? Stream.of("node-a") : Stream.of()));
  }

  @Test
  void slice_endpointWithoutNode_servesOnNoSpecificNode() {
    var slice =
        ObjectReader.slice(
            parse(
                "{'metadata':{'name':'s-1','namespace':'n','labels':{'kubernetes.io/service-name':'s'}},"
                    + "'endpoints':[{'addresses':['192.192.192.192']}]}"));
    assertThat(slice.anyServing()).isTrue();
    assertThat(slice.serving().isEmpty()).isTrue();
  }

  @Test
  void slice_withoutService_countsForNoService() {
    var slice = ObjectReader.slice(parse("{'metadata':{'name':'x','namespace':'n'}}"));
    assertThat(slice.service()).isEmpty();
  }

  private static Node node(String json) {
    return ObjectReader.node(parse(json));
  }

  @ParameterizedTest
  @CsvSource({"True, true", "False, false", "Unknown, false"})
  void node_networkUnavailable_onlyWhenTrue(String status, boolean unavailable) {
    Node node =
        node(
            "{'metadata':{'name':'n'},'status':{'conditions':"
                + "[{'type':'NetworkUnavailable','status':'"
                + status
                + "'}]}}");
    assertThat(node.networkUnavailable()).isEqualTo(unavailable);
  }

  @ParameterizedTest
  @CsvSource({
    "node.kubernetes.io/out-of-service, true",
    "node.cloudprovider.kubernetes.io/shutdown, true",
    "node.kubernetes.io/unschedulable, false",
    "node.kubernetes.io/not-ready, false"
  })
  void node_taints_onlyOutOfServiceAndShutdownMeanLeaving(String taint, boolean leaving) {
    Node node =
        node(
            "{'metadata':{'name':'n'},'spec':{'taints':[{'key':'"
                + taint
                + "','effect':'NoExecute'}]}}");
    assertThat(node.leaving()).isEqualTo(leaving);
  }

  @Test
  void node_addresses_areThoseOnTheNodesNetwork() {
    Node node =
        node(
            """
            {'metadata':{'name':'n'},'status':{'addresses':[
              {'type':'InternalIP','address':'192.168.1.11'},
              {'type':'InternalIP','address':'fd00::11'},
              {'type':'ExternalIP','address':'203.0.113.1'},
              {'type':'Hostname','address':'n'}]}}
            """);
    assertThat(node.addresses())
        .containsExactlyInAnyOrder(IpAddress.parse("192.168.1.11"), IpAddress.parse("fd00::11"));
    assertThat(node("{'metadata':{'name':'n'}}").addresses()).isEmpty();
  }

  /**
   * Hardware discovery tools put hundreds of labels on a node. Beyond the limit, all ordinary
   * labels are ignored.
   */
  @ParameterizedTest
  @CsvSource({"900, 902", "12000, 3"})
  void node_manyLabels_areKeptUpToALimit(int labels, int kept) {
    String more =
        IntStream.range(0, labels).mapToObj(i -> "'l" + i + "':'x',").collect(Collectors.joining());
    Node node =
        node(
            "{'metadata':{'name':'n','labels':{%s'%s':'','%s':''}}}"
                .formatted(more, Node.EXCLUDE_LABEL, Node.RETIRING_LABEL));
    assertThat(node.labels()).hasSize(kept);
    assertThat(node.isExcluded()).isTrue();
    assertThat(node.isRetiring()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "Ready, True, false",
    "Ready, False, false",
    "Ready, Unknown, true",
    "DiskPressure, Unknown, false"
  })
  void node_readyCondition_countsOnlyWhenUnknown(String type, String status, boolean unknown) {
    String json = "{'metadata':{'name':'a'},'status':{'conditions':[{'type':'%s','status':'%s'}]}}";

    assertThat(ObjectReader.node(parse(json.formatted(type, status))).readyUnknown())
        .isEqualTo(unknown);
  }

  @ParameterizedTest
  @CsvSource({"{}, false", "'{\"unschedulable\": true}', true"})
  void node_isCordoned_ifItIsUnschedulable(String spec, boolean cordoned) {
    String json = "{\"metadata\": {\"name\": \"a\"}, \"spec\": " + spec + "}";

    assertThat(ObjectReader.node(parse(json)).unschedulable()).isEqualTo(cordoned);
  }
}
