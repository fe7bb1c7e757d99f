package io.herald.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.commands.FakeCluster.Answer;
import io.herald.model.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code status} and {@code doctor} while the speakers' pods are replaced, killed or refused.
 */
@Tag("io")
@Tag("slow")
class SpeakerPodsOutputTest {

  private static final String ALLOCATES = "\"allocator\": {\"holding\": true}, \"problems\": []";
  private static final String STANDS_IN = ALLOCATES + ", \"standsInFor\": [\"n2\"]";
  private static final String HEARS = ", \"peers\": [{\"node\": \"n2\", \"status\": \"alive\"}]";
  private static final String RUNNING = "state: {running: {}}";

  private final Map<String, String> states = new ConcurrentHashMap<>();
  private final Queue<Answer> decisions = new ConcurrentLinkedQueue<>();
  private final AtomicInteger requests = new AtomicInteger();
  @TempDir private Path folder;
  private FakeCluster cluster;
  private String namespace = "herald-system";
  private String out = "";
  private String err = "";

  @BeforeEach
  void start() throws IOException {
    cluster = new FakeCluster((pod, token) -> answer(pod));
    cluster.put("nodes/n1", "metadata: {name: n1}");
    cluster.put("nodes/n2", "metadata: {name: n2}");
  }

  /** The first request asks for the state. If there are decisions, they answer the next ones. */
  private Answer answer(String pod) {
    if (requests.getAndIncrement() > 0 && !decisions.isEmpty()) {
      return decisions.remove();
    }
    return states.containsKey(pod)
        ? new Answer(200, "{" + states.get(pod) + "}")
        : new Answer(503, "connection refused");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private static Instant ago(int seconds) {
    return Instant.now().minusSeconds(seconds).truncatedTo(ChronoUnit.SECONDS);
  }

  private void pod(String node, String version, int age, boolean ready, String container)
      throws IOException {
    cluster.put(
        "pods/" + node,
        """
        metadata: {name: %1$s, namespace: herald-system, creationTimestamp: '%2$s'}
        spec: {nodeName: %1$s, containers: [{name: speaker, image: 'herald:%3$s', resources: {limits: {memory: 100Mi}}}]}
        status: {conditions: [{type: Ready, status: '%4$s'}], containerStatuses: [{name: speaker, %5$s}]}
        """
            .formatted(node, ago(age), version, ready ? "True" : "False", container));
  }

  private void firstSpeaker(String state) throws IOException {
    pod("n1", "1", 9000, true, RUNNING);
    states.put("n1", state);
  }

  private void daemonSet(int desired) throws IOException {
    cluster.put(
        "daemonsets/speaker",
        "{metadata: {name: speaker, namespace: %s, uid: u1}, status: {desiredNumberScheduled: %d}}"
            .formatted(namespace, desired));
  }

  private void event(String reason, String uid, int age, String message) throws IOException {
    cluster.put(
        "events/" + reason,
        "{reason: %s, involvedObject: {uid: %s}, lastTimestamp: '%s', eventTime: null, message: '%s'}"
            .formatted(reason, uid, ago(age), message));
  }

  private int herald(String line) throws IOException {
    Commands commands = new Commands(folder);
    int status = commands.herald((line + " " + cluster.option(folder)).split(" "));
    out = commands.out();
    err = commands.err();
    return status;
  }

  private void assertNoProblem() throws IOException {
    for (String command : List.of("status", "doctor")) {
      assertThat(herald(command + " --strict")).as(out + err).isZero();
    }
  }

  @Test
  void upgrade_isNoProblemAtAnyStep_untilItStops() throws IOException {
    daemonSet(2);
    firstSpeaker(STANDS_IN + ", \"replacedSpeakers\": [\"n2\"]");
    assertNoProblem();
    assertThat(out).contains("Note: a speaker is starting or stopping on n2.");

    // The young pod alone shows the update, even if no speaker reports it.
    firstSpeaker(STANDS_IN);
    pod("n2", "2", 5, false, "state: {waiting: {reason: ContainerCreating}}");
    assertNoProblem();

    // The new speaker sends heartbeats before it opens its management port.
    firstSpeaker(ALLOCATES + HEARS);
    pod("n2", "2", 10, false, RUNNING);
    assertNoProblem();

    // The stand-in lasts a few seconds longer than the absence.
    firstSpeaker(STANDS_IN + HEARS);
    pod("n2", "2", 20, true, RUNNING);
    states.put("n2", "");
    assertNoProblem();

    firstSpeaker(ALLOCATES + HEARS);
    pod("n2", "2", 600, true, RUNNING);
    assertThat(herald("doctor")).isZero();
    assertThat(herald("doctor --strict")).isEqualTo(1);
    assertThat(out).contains("MixedVersions");
  }

  @ParameterizedTest
  @CsvSource({"false, 20, 1", "true, 20, 1", "true, 3600, 0"})
  void speakerRanOutOfMemory_isAnErrorWithTheLimit_forAWhile(boolean running, int age, int exit)
      throws IOException {
    firstSpeaker(running ? ALLOCATES : STANDS_IN);
    states.put("n2", "");
    pod(
        "n2",
        "1",
        9000,
        running,
        "restartCount: 1, lastState: {terminated: {reason: OOMKilled, finishedAt: '%s'}}, %s"
            .formatted(
                ago(age), running ? RUNNING : "state: {waiting: {reason: CrashLoopBackOff}}"));

    for (String command : List.of("status", "doctor")) {
      assertThat(herald(command)).as(out).isEqualTo(exit);
      assertThat(Stream.of("OOMKilled", "limit of 100Mi", "resources.limits.memory"))
          .allMatch(text -> out.contains(text) == (exit == 1), out);
    }
  }

  @Test
  void allSpeakersRestartWithALowLimit_theAdviceNamesTheLimit_andNoPort() throws IOException {
    pod("n1", "1", 200, false, "restartCount: 2, " + RUNNING);
    pod("n2", "1", 200, false, "restartCount: 1, " + RUNNING);

    for (String command : List.of("status", "doctor")) {
      assertThat(herald(command)).as(out + err).isEqualTo(1);
      assertThat(out).contains("restarted 2 times", "limit of only 100Mi").doesNotContain("TCP");
      assertThat(out.lines().filter(line -> line.contains("Fix: ")).findFirst().orElseThrow())
          .contains("resources.limits.memory");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ValidatingAdmissionPolicy no-host-network denied request | exempt the namespace lb",
        "violates PodSecurity baseline:latest: host namespaces | label --overwrite namespace lb",
        "spec.containers[0].resources.requests: must be less than or equal to cpu limit | LimitRange"
      })
  void allPodsAreRefused_inAnyNamespace_quotesTheEvent(String message, String fix)
      throws IOException {
    namespace = "lb";
    daemonSet(2);
    event("FailedCreate", "u1", 5, message);

    for (String command : List.of("status", "doctor")) {
      assertThat(herald(command)).as(out).isEqualTo(1);
      assertThat(out).contains("DaemonSet lb/speaker", message, "[PodsRefused]", fix);
    }
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: the desired pods, the event's owner and age, the age of the last creation, the
    // result.
    "2, u1,    5,    9000, true",
    "1, u1,    5,    9000, false",
    "2, other, 5,    9000, false",
    "2, u1,    3000, 9000, false",
    "2, u1,    60,   30,   false"
  })
  void onePodIsMissing_onlyACurrentRefusalIsReported(
      int desired, String uid, int age, int creation, boolean reported) throws IOException {
    firstSpeaker(STANDS_IN);
    daemonSet(desired);
    event("FailedCreate", uid, age, "exceeded quota");
    event("SuccessfulCreate", "u1", creation, "Created pod");

    assertThat(herald("doctor")).as(out).isEqualTo(reported ? 1 : 0);
    assertThat(out.contains("exceeded quota")).as(out).isEqualTo(reported);
    assertThat(out.contains("NodeWithoutSpeaker")).as(out).isEqualTo(!reported);
  }

  @ParameterizedTest
  @ValueSource(strings = {"events", "daemonsets"})
  void reasonCannotBeRead_isANote_onlyIfAPodIsMissing(String forbidden) throws IOException {
    cluster.forbid(forbidden);
    firstSpeaker(ALLOCATES);
    daemonSet(1);
    assertThat(herald("status")).isZero();
    assertThat(err).isEmpty();

    firstSpeaker(STANDS_IN);
    daemonSet(2);
    assertThat(herald("status")).isZero();
    assertThat(err).contains("skipped the check of why speaker pods are missing");
  }

  @ParameterizedTest
  @CsvSource({"degraded, warning, 1, 0", "warning, warning, 0, 0", "error, error, 1, 1"})
  void severity_decidesTheExitStatus_unlessStrict(
      String level, String severity, int status, int doctor) throws IOException {
    firstSpeaker(ALLOCATES.replace("[]", "[{\"code\": \"Any\", \"severity\": \"" + level + "\"}]"));

    assertThat(
            List.of(
                herald("doctor"),
                herald("doctor --strict"),
                herald("status --strict"),
                herald("status -o json")))
        .containsExactly(doctor, 1, 1, status);
    JsonObject problem = Json.objects(Json.parse(out), "problems").get(0);
    assertThat(List.of(Json.text(problem, "level"), Json.text(problem, "severity")))
        .containsExactly(level, severity);
  }

  @Test
  void explain_allocatorHasNotSeenTheService_asksAgain() throws IOException {
    firstSpeaker(ALLOCATES);
    cluster.put(
        "services/web",
        "{metadata: {name: web, namespace: default, resourceVersion: '7'}, spec: {type: LoadBalancer}}");
    decisions.add(new Answer(404, "The requested resource could not be found."));
    decisions.add(new Answer(200, "{\"decision\": {\"version\": \"7\", \"ours\": true}}"));

    herald("explain default/web");

    assertThat(decisions).isEmpty();
    assertThat(err).doesNotContain("estimated");
  }

  @Test
  void doctor_nodeRulesAreOff_printsANoteThatIsNoProblem() throws IOException {
    firstSpeaker(ALLOCATES);
    pod("n2", "1", 9000, true, RUNNING);
    states.put("n2", "");
    assertNoProblem();
    assertThat(out).contains("No problems found", "Note: the node rules are off");

    states.put("n2", "\"rings\": {\"enabled\": true}");
    assertNoProblem();
    assertThat(out).doesNotContain("node rules");
  }

  @Test
  void status_addressesAreUneven_suggestsRebalance() throws IOException {
    String assignment =
        "{\"address\": \"10.0.0.%1$d\", \"epoch\": 1, \"services\": [\"a/s%1$d\"], \"candidates\": [{\"node\": \"n1\"}]}";
    firstSpeaker(
        """
        %s, "plan": {"version": {"term": 1}, "assignments": [%s, %s]},
        "decision": {"groups": [{"situation": {"owner": "n1", "best": ["n1", "n2"]}, "addresses": ["10.0.0.1", "10.0.0.2"]}]}
        """
            .formatted(ALLOCATES, assignment.formatted(1), assignment.formatted(2)));
    pod("n2", "1", 9000, true, RUNNING);
    states.put("n2", "");

    assertThat(herald("status --strict")).as(out).isZero();
    assertThat(out).contains("n1 announces 2 addresses, and n2 announces 0", "herald rebalance");
  }
}
