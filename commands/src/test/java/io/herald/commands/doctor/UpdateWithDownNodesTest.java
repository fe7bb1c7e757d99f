package io.herald.commands.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.commands.client.UpdateWithDownNodes;
import io.herald.kubernetes.pods.PodList;
import io.herald.model.json.Json;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests an update on the nodes a, b and c, whose pods were created in that order. A pod is written
 * as its revision, followed by "?" if it is not ready, by "!" if it is not scheduled, and by "x" if
 * it is being deleted. The revision "back" is the current one from an earlier generation, as after
 * a rollback.
 */
class UpdateWithDownNodesTest {

  private static final String UNSCHEDULED =
      "'affinity': {'nodeAffinity': {'requiredDuringSchedulingIgnoredDuringExecution':"
          + " {'nodeSelectorTerms': [{'matchFields': [{'values': ['%s']}]}]}}}";

  private static JsonObject tree(String format, Object... values) {
    return Json.parse(format.formatted(values).replace('\'', '"'));
  }

  /**
   * The status has the observed generation, and the numbers of desired, scheduled and ready pods.
   */
  private static UpdateWithDownNodes update(String pods, String down, String status, String limit) {
    List<JsonObject> objects = new ArrayList<>();
    String[] states = pods.split(" +", -1);
    for (int i = 0; i < states.length; i++) {
      String state = states[i];
      if (!state.equals("-")) {
        objects.add(
            tree(
                """
                {'metadata': {'name': 'pod-%1$s', 'creationTimestamp': '202%2$d-01-01T00:00:00Z', %3$s
                  'labels': {'controller-revision-hash': '%4$s', 'pod-template-generation': '%5$d'}},
                 'spec': {%7$s}, 'status': {'conditions': [{'type': 'Ready', 'status': '%6$s'}]}}
                """,
                "abc".charAt(i),
                i,
                state.contains("x") ? "'deletionTimestamp': '2026-01-01T00:00:00Z'," : "",
                state.startsWith("old") ? "old" : "new",
                state.startsWith("new") ? 2 : 1,
                state.contains("?") ? "False" : "True",
                (state.contains("!") ? UNSCHEDULED : "'nodeName': '%s'")
                    .replace("%s", "abc".substring(i, i + 1))));
      }
    }
    String[] numbers = status.split(" ", -1);
    JsonObject daemonSet =
        tree(
            """
            {'metadata': {'namespace': 'lb', 'generation': 2, 'annotations': {'deprecated.daemonset.template.generation': '2'}},
             'spec': {'updateStrategy': {'rollingUpdate': {'maxUnavailable': %s}}},
             'status': {'observedGeneration': %s, 'desiredNumberScheduled': %s, 'currentNumberScheduled': %s, 'numberReady': %s}}
            """,
            limit.endsWith("%") ? "'" + limit + "'" : limit,
            numbers[0],
            numbers[1],
            numbers[2],
            numbers[3]);
    String revision =
        "{'revision': %d, 'metadata': {'labels': {'controller-revision-hash': '%s'}}}";
    return new UpdateWithDownNodes(
        daemonSet,
        objects,
        Set.of(down.split(" ", -1)),
        List.of(tree(revision, 10, "new"), tree(revision, 9, "old")));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          the youngest pod is first       | old old old?x   | c     | 2 3 3 2 | 1   | b
          the absent node is not desired  | old old old?x   | c     | 2 2 2 2 | 1   | b
          its new pod is pending          | old old new?    | c     | 2 3 3 2 | 1   | b
          a pod is stopping               | old oldx old?x  | c     | 2 3 3 2 | 1   | wait
          a pod is missing                | old - old?x     | c     | 2 3 2 1 | 1   | wait
          the status hides a missing pod  | old - old?x     | c     | 2 2 2 2 | 1   | wait
          a pod is on trial               | old new? old?x  | c     | 2 3 3 1 | 1   | wait
          it has passed                   | old new old?x   | c     | 2 3 3 2 | 1   | a
          the last pod is missing         | - new old?x     | c     | 2 2 2 2 | 1   | wait
          the last pod is on trial        | new? new old?x  | c     | 2 3 3 1 | 1   | wait
          all have passed                 | new new old?x   | c     | 2 3 3 2 | 1   | done
          its new pod is not scheduled    | new new new?!   | c     | 2 3 3 2 | 1   | done
          the template is not observed    | new new old?x   | c     | 1 3 3 2 | 1   | wait
          Kubernetes has yet to act       | old old old?    | c     | 2 3 3 2 | 1   | wait
          the node has returned           | old new old?x   | none  | 2 3 3 2 | 1   | wait
          Kubernetes continues            | old new new     | none  | 2 3 3 3 | 1   | wait
          the absent pod counts as ready  | old new new     | c     | 2 3 3 3 | 1   | wait
          a node without a pod is down    | old new -       | c     | 2 2 2 2 | 1   | wait
          another node dies               | old new? old?x  | b c   | 2 3 3 1 | 1   | a
          all nodes are down              | new? new? old?x | a b c | 2 3 3 0 | 1   | wait
          two may be unavailable          | old old old?x   | c     | 2 3 3 2 | 2   | wait
          half may be unavailable         | old old old?x   | c     | 2 3 3 2 | 50% | wait
          a tenth may be unavailable      | old old old?x   | c     | 2 3 3 2 | 10% | b
          a rollback keeps a good pod     | old back back?x | c     | 2 3 3 2 | 1   | a
          a rollback has nothing to do    | back back old?x | c     | 2 3 3 2 | 1   | done
          """)
  void pod_isDeletedOnlyIfNoOtherSpeakerCanStop(
      String name, String pods, String down, String status, String limit, String expected) {
    var update = update(pods, down, status, limit);

    assertThat(update.next().map(PodList.Pod::node).orElse("none"))
        .as(name)
        .isEqualTo(expected.length() == 1 ? expected : "none");
    assertThat(update.isCompleteOnRunningNodes()).isEqualTo(expected.equals("done"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          old old old?x  | c    | true  | true  | waits for node c,.* on a, b / run install --force, or .*-n lb delete pod pod-b,.*
          old new old?x  | c    | false | false | waits for node c,.* on a / replace .* delete pod pod-a,.*
          new new new?   | c    | true  | true  | waits for node c, which is down / run install --force
          new new new?   | c    | true  | false | waits for node c, which is down / restart, and then .*doctor.*
          new new new    | none | true  | true  | changed / restart
          old new? old?x | c    | true  | true  | nothing
          new new old?x  | c    | false | true  | nothing
          """)
  void doctor_namesTheNode_andTheNextStep(
      String pods, String down, boolean changed, boolean installer, String expected) {
    Problem setting =
        Problem.warning(ProblemCode.INVALID_SETTING, "settings", "changed", "restart");

    Optional<Problem> finding =
        WaitingUpdateCheck.finding(
            update(pods, down, "2 3 3 1", "1"),
            Optional.of(setting).filter(unused -> changed),
            Optional.of("install --force").filter(unused -> installer));

    assertThat(finding.map(found -> found.message() + " / " + found.fix()).orElse("nothing"))
        .matches(".*" + expected);
  }

  @ParameterizedTest
  @CsvSource({"old new old?x, 1, 1", "back new old?x, 2, 0", "back back back?x, 3, 0"})
  void withoutThePermissionForRevisions_podsAndStatusShowWhatIsOutdated(
      String pods, int updated, int outdated) {
    var known = update(pods, "c", "2 3 3 2", "1");
    var daemonSet = known.daemonSet().deepCopy();
    daemonSet.getAsJsonObject("status").addProperty("updatedNumberScheduled", updated);

    var update = new UpdateWithDownNodes(daemonSet, known.pods(), known.down(), List.of());

    assertThat(update.outdated()).hasSize(outdated);
  }
}
