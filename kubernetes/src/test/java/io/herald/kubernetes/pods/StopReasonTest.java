package io.herald.kubernetes.pods;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.json.Json;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a speaker interprets a SIGTERM. The first matching row applies. */
class StopReasonTest {

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          node deleted         | []                                | [{"metadata": {"deletionTimestamp": "t"}}]     | NODE_SHUTDOWN
          cordoned             | [{"spec": {"unschedulable": true}}] | [{"metadata": {"deletionTimestamp": "t"}}]   | NODE_SHUTDOWN
          out of service       | [{"spec": {"taints": [{"key": "node.kubernetes.io/out-of-service"}]}}] | [{"metadata": {"deletionTimestamp": "t"}}] | NODE_SHUTDOWN
          shut down            | [{"spec": {"taints": [{"key": "node.cloudprovider.kubernetes.io/shutdown"}]}}] | [{"metadata": {"deletionTimestamp": "t"}}] | NODE_SHUTDOWN
          another taint        | [{"spec": {"taints": [{"key": "mine"}]}}] | [{"metadata": {"deletionTimestamp": "t"}}] | POD_DELETED
          replaced             | [{"spec": {}}]                    | [{"metadata": {"deletionTimestamp": "t"}}]     | POD_DELETED
          uncordoned           | [{"spec": {"unschedulable": false}}] | [{"metadata": {"deletionTimestamp": "t"}}]  | POD_DELETED
          the kubelet's doing  | [{"spec": {}}]                    | [{"metadata": {}}]                             | NODE_SHUTDOWN
          no pod of a speaker  | [{}]                              | []                                             | NODE_SHUTDOWN
          """)
  void reason_dependsOnNodeAndPodsInApi(
      String what, String nodes, String pods, StopReason expected) {
    assertThat(
            StopReason.of(
                Json.objects(Json.parse("{\"items\": " + nodes + "}"), "items"),
                Json.objects(Json.parse("{\"items\": " + pods + "}"), "items")))
        .as(what)
        .isEqualTo(expected);
  }
}
