package io.herald.commands.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the mistakes that {@code doctor} finds by comparing objects with each other. */
class OverlookedEditsTest {

  private static JsonObject tree(String json) {
    return Json.parse(json.replace('\'', '"'));
  }

  private static JsonObject daemonSet(String tolerations) {
    return tree(
        "{'metadata':{'namespace':'herald-system','name':'speaker'},'spec':{'template':{'spec':{'tolerations':[%s],'containers':[{'name':'speaker','env':[{'name':'HERALD_NODE_NAME'}],'envFrom':[{'configMapRef':{'name':'herald-settings'}}]}]}}}}"
            .formatted(tolerations));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'key':'other','operator':'Exists'}                 | true
          {'key':'dedicated','value':'web'}                   | true
          {'key':'dedicated','value':'db','effect':'NoExecute'} | true
          {'key':'dedicated','value':'db'}                    | false
          {'operator':'Exists'}                               | false
          """)
  void untoleratedTaint_isNamedWithItsFix(String toleration, boolean named) {
    JsonObject node =
        tree(
            "{'spec':{'taints':[{'key':'dedicated','value':'db','effect':'NoSchedule'},{'key':'node.kubernetes.io/unschedulable','effect':'NoSchedule'}]}}");
    Problem problem =
        Problem.warning(ProblemCode.NODE_WITHOUT_SPEAKER, "a", "it has no speaker", "check");

    Problem explained = new UntoleratedTaints(List.of(node), daemonSet(toleration)).addTo(problem);

    assertThat(explained.fix().startsWith("run bin/install --tolerate dedicated, or"))
        .isEqualTo(named);
  }

  @Test
  void annotationOnAWorkloadOrItsPods_isReported() {
    var workloads =
        List.of(
            tree(
                "{'metadata':{'namespace':'a','name':'one','annotations':{'metallb.io/loadBalancerIPs':'10.0.0.1'}}}"),
            tree(
                "{'metadata':{'namespace':'a','name':'two'},'spec':{'template':{'metadata':{'annotations':{'herald.io/spread':'true'}}}}}"),
            tree(
                "{'metadata':{'namespace':'a','name':'speaker','annotations':{'herald.io/bin-install':'base'}}}"));

    assertThat(MisplacedAnnotationsCheck.findings(workloads))
        .map(Problem::subject)
        .containsExactly("workload a/one", "workload a/two");
  }

  @Test
  void changedSetting_isReportedUntilTheSpeakersRestart() {
    JsonObject configMap = tree("{'data':{'HERALD_LOG_LEVEL':'debug'}}");

    assertThat(
            SettingsCheck.notApplied(
                    daemonSet(""),
                    configMap,
                    Json.parse("{\"HERALD_LOG_LEVEL\":null,\"HERALD_NODE_NAME\":\"a\"}"))
                .orElseThrow()
                .line())
        .contains(
            "the change of HERALD_LOG_LEVEL has no effect yet",
            "rollout restart daemonset/speaker");
    assertThat(
            SettingsCheck.notApplied(
                daemonSet(""),
                configMap,
                Json.parse("{\"HERALD_LOG_LEVEL\":\"debug\",\"HERALD_NODE_NAME\":\"a\"}")))
        .isEmpty();
  }
}
