package io.herald.kubernetes.endpoints;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.gson.JsonParser;
import io.herald.kubernetes.FakeApiServer;
import io.herald.kubernetes.FakeApiServer.Answer;
import io.herald.kubernetes.FakeApiServer.Request;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.model.api.Event;
import io.herald.model.api.PodWithdrawal.Outcome;
import io.herald.model.meta.ObjectRef;
import io.herald.model.snapshot.ServiceKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("io")
class DeadEndpointsTest {

  private static final String SLICES =
      "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/";
  private static final Answer OK = new Answer(200, "{\"kind\": \"Pod\"}", Map.of());
  static final Answer REFUSED =
      Answer.status(
          422,
          "ValidatingAdmissionPolicy 'herald-dead-endpoints' with binding 'herald-dead-endpoints' denied request: no");
  private static final Set<String> SILENT = Set.of("dead");

  private FakeApiServer server;
  private DeadEndpoints endpoints;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    server = new FakeApiServer();
    endpoints =
        DeadEndpoints.open(
            KubernetesSettings.of("herald-system", "one")
                .withKubeconfig(server.kubeconfig(directory)),
            "dead");
    put("web", "a@dead", "b@one");
    put("api", "c@dead", "b@one");
    put("single", "d@dead");
  }

  private void put(String service, String... pods) {
    var slice =
        JsonParser.parseString(EndpointSurveyTest.slice(service, 80, pods)).getAsJsonObject();
    slice.getAsJsonObject("metadata").addProperty("name", service);
    server.put(SLICES + service, slice);
  }

  @AfterEach
  void stop() {
    endpoints.close();
    server.close();
  }

  /** The policy refuses the dry run. All other writes get this response. */
  private void answer(Function<Request, Answer> writes) {
    server.interceptor =
        request ->
            !request.path().contains("/pods/")
                ? null
                : request.query().containsKey("dryRun") ? REFUSED : writes.apply(request);
  }

  private List<Request> writes() {
    return server.requests.stream()
        .filter(request -> request.path().contains("/pods/") && request.query().isEmpty())
        .toList();
  }

  @Test
  void withdraw_marksEachPodNotReady_exceptTheLastEndpoints() throws Exception {
    answer(request -> OK);
    Outcome outcome =
        endpoints.survey().withdraw(SILENT, Set.of(new ServiceKey("default", "web")), List.of());
    assertThat(outcome.withdrawn()).extracting(ObjectRef::name).containsExactly("a", "c");
    assertThat(outcome.skippedPods()).isEqualTo(1);
    assertThat(outcome.problem()).isEmpty();
    assertThat(writes())
        .extracting(Request::path)
        .containsExactlyInAnyOrder(
            "/api/v1/namespaces/default/pods/a/status", "/api/v1/namespaces/default/pods/c/status");
    assertThat(writes().get(0).body())
        .contains("\"uid\":\"uid-")
        .contains("\"type\":\"Ready\",\"status\":\"False\"")
        .contains("\"reason\":\"HeraldNodeIsSilent\"")
        .contains("lastTransitionTime");
  }

  @Test
  void withdraw_podWithADnsNameOfItsOwn_stays() throws Exception {
    answer(request -> OK);
    String peers =
        """
        {"metadata": {"namespace": "default", "name": "peers", "labels":
           {"kubernetes.io/service-name": "peers", "service.kubernetes.io/headless": ""}},
         "endpoints": [{"nodeName": "one"}, {"nodeName": "dead", "hostname": "a", "targetRef":
           {"kind": "Pod", "namespace": "default", "name": "a", "uid": "uid-a"}}]}
        """;
    server.put(SLICES + "peers", JsonParser.parseString(peers).getAsJsonObject());

    Outcome outcome = endpoints.survey().withdraw(SILENT, Set.of(), List.of());

    assertThat(outcome.withdrawn()).extracting(ObjectRef::name).containsExactly("c");
  }

  @Test
  void withdraw_cancelledAfterTheSurvey_marksNothing() throws Exception {
    answer(request -> OK);
    DeadEndpoints.Survey survey = endpoints.survey();

    endpoints.cancel();

    assertThat(survey.withdraw(SILENT, Set.of(), List.of()).withdrawn()).isEmpty();
    assertThat(writes()).isEmpty();
  }

  @Test
  void withdraw_policyMissing_writesNothing() throws Exception {
    server.interceptor = request -> request.method().equals("PATCH") ? OK : null;
    Outcome outcome = endpoints.survey().withdraw(SILENT, Set.of(), List.of());
    assertThat(outcome.withdrawn()).isEmpty();
    assertThat(outcome.problem())
        .contains("herald-dead-endpoints is not active")
        .contains("apply manifests/dead-endpoints");
    assertThat(outcome.retryable()).isFalse();
    assertThat(writes()).isEmpty();
  }

  @Test
  void withdraw_withoutThePermission_reportsIt() throws Exception {
    server.interceptor =
        request ->
            request.method().equals("PATCH")
                ? Answer.status(403, "User \"speaker\" cannot patch resource \"pods/status\"")
                : null;
    Outcome outcome = endpoints.survey().withdraw(SILENT, Set.of(), List.of());
    assertThat(outcome.problem()).contains("may not patch pods/status");
    assertThat(writes()).isEmpty();
  }

  @Test
  void withdraw_podThatIsGoneOrAlreadyNotReady_isNotAProblem() throws Exception {
    answer(request -> request.path().contains("/a/") ? Answer.status(404, "not found") : REFUSED);
    assertThat(endpoints.survey().withdraw(SILENT, Set.of(), List.of()))
        .isEqualTo(new Outcome(List.of(), 1, "", false));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "400 | admission webhook \"pods.example.com\" denied the request",
        "403 | admission webhook \"pods.example.com\" denied the request",
        "422 | ValidatingAdmissionPolicy 'other' with binding 'other' denied request"
      })
  void withdraw_dryRunRefusedBySomethingElse_doesNotProveThePolicy(int code, String message)
      throws Exception {
    server.interceptor =
        request -> request.query().containsKey("dryRun") ? Answer.status(code, message) : null;
    assertThat(endpoints.survey().withdraw(SILENT, Set.of(), List.of()))
        .isEqualTo(new Outcome(List.of(), 1, code + " " + message, false));
    assertThat(writes()).isEmpty();
  }

  @Test
  void withdraw_writeRefusedByAWebhook_isReported() throws Exception {
    answer(
        request -> request.path().contains("/a/") ? Answer.status(400, "a webhook says no") : OK);
    Outcome outcome = endpoints.survey().withdraw(SILENT, Set.of(), List.of());
    assertThat(outcome.withdrawn()).hasSize(1);
    assertThat(outcome.problem()).contains("Pod default/a").contains("a webhook says no");
    assertThat(outcome.retryable()).isFalse();
  }

  @Test
  void withdraw_podThatWasReplaced_isNotAProblem() throws Exception {
    answer(request -> Answer.status(422, "Pod is invalid: metadata.uid: field is immutable"));
    assertThat(endpoints.survey().withdraw(SILENT, Set.of(), List.of()).problem()).isEmpty();
  }

  @Test
  void withdraw_etcdElectsALeader_repeatsTheWriteAtOnce() throws Exception {
    Set<String> tried = ConcurrentHashMap.newKeySet();
    answer(
        request ->
            tried.add(request.path()) ? Answer.status(500, "etcdserver: leader changed") : OK);
    Outcome outcome = endpoints.survey().withdraw(SILENT, Set.of(), List.of());
    assertThat(outcome.withdrawn()).hasSize(2);
    assertThat(outcome.problem()).isEmpty();
  }

  @Test
  void withdraw_slowWrites_areSentAgainWithMoreTime() throws Exception {
    answer(
        request -> {
          FakeApiServer.delay(Duration.ofMillis(3300));
          return OK;
        });
    Outcome outcome = endpoints.survey().withdraw(SILENT, Set.of(), List.of());
    assertThat(outcome.problem()).isEmpty();
    assertThat(outcome.withdrawn()).hasSize(2);
  }

  @Test
  void withdraw_serverThatThrottles_isWaitedFor() throws Exception {
    Set<String> tried = ConcurrentHashMap.newKeySet();
    answer(request -> tried.add(request.path()) ? Answer.throttled(0) : OK);
    Outcome outcome = endpoints.survey().withdraw(SILENT, Set.of(), List.of());
    assertThat(outcome.problem()).isEmpty();
    assertThat(outcome.withdrawn()).hasSize(2);
  }

  @Test
  void withdraw_serverThatFails_mayBeRetried() throws Exception {
    answer(request -> request.path().contains("/a/") ? Answer.status(503, "later") : OK);
    Outcome outcome = endpoints.survey().withdraw(SILENT, Set.of(), List.of());
    assertThat(outcome.withdrawn()).hasSize(1);
    assertThat(outcome.problem()).contains("Pod default/a").contains("503");
    assertThat(outcome.retryable()).isTrue();
  }

  @Test
  void withdraw_podThatIsReadyAgain_showsThatTheNodeIsAlive() throws Exception {
    answer(request -> OK);
    List<ObjectRef> before = endpoints.survey().withdraw(SILENT, Set.of(), List.of()).withdrawn();
    server.requests.clear();
    Outcome outcome = endpoints.survey().withdraw(SILENT, Set.of(), before);
    assertThat(outcome.problem()).isEqualTo("its kubelet declares its pods ready again");
    assertThat(writes()).isEmpty();
  }

  @Test
  void survey_serverIsUnavailable_failsWithTheStatus() {
    server.interceptor = request -> Answer.status(503, "starting");
    assertThatIOException()
        .isThrownBy(endpoints::survey)
        .withMessageContaining("EndpointSlices: 503");
  }

  @Test
  void revertMarks_countsTheWritesThatThePolicyAllows() throws Exception {
    put("web", "a@dead-", "e@dead-", "b@one");
    answer(request -> request.path().contains("/a/") ? OK : REFUSED);
    assertThat(endpoints.revertMarks()).isEqualTo(1);
    assertThat(writes().get(0).body()).contains("\"status\":\"True\"").contains("\"reason\":null");
  }

  @Test
  void release_restoresTheGivenPods_althoughTheSlicesDoNotShowTheMarksYet() throws Exception {
    answer(request -> OK);
    List<ObjectRef> marked = endpoints.survey().withdraw(SILENT, Set.of(), List.of()).withdrawn();
    server.requests.clear();

    assertThat(endpoints.release(marked)).isEqualTo(2);

    assertThat(writes()).allMatch(write -> write.body().contains("\"status\":\"True\""));
  }

  @Test
  void tell_writesAnEventAboutTheNode() {
    endpoints.publish(
        new Event(
            new ObjectRef("v1", "Node", "", "dead", "dead"),
            Event.Type.WARNING,
            "EndpointsWithdrawn",
            "why",
            Event.SPEAKER,
            "one"));
    assertThat(server.all("/api/v1/namespaces/default/events/"))
        .singleElement()
        .satisfies(
            event ->
                assertThat(event.toString())
                    .contains("\"kind\":\"Node\"")
                    .contains("EndpointsWithdrawn"));
  }
}
