package io.herald.kubernetes.endpoints;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.herald.kubernetes.FakeApiServer;
import io.herald.kubernetes.FakeApiServer.Answer;
import io.herald.kubernetes.client.KubernetesSettings;
import io.herald.model.api.PodWithdrawal.Outcome;
import io.herald.model.meta.ObjectRef;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests speakers that withdraw the pods of different dead nodes at the same time, without contact
 * with each other and while the EndpointSlices lag behind.
 */
@Tag("io")
class SimultaneousWithdrawalsTest {

  private static final String SLICES =
      "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/";
  private static final String LEASE =
      "/apis/coordination.k8s.io/v1/namespaces/herald-system/leases/herald-dead-nodes";
  private static final int NODES = 5;

  private final Set<String> marked = ConcurrentHashMap.newKeySet();
  private final List<DeadEndpoints> opened = new ArrayList<>();
  private volatile Optional<Answer> leaseAnswer = Optional.empty();
  private FakeApiServer server;
  private Path kubeconfig;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    server = new FakeApiServer();
    kubeconfig = server.kubeconfig(directory);
    server.interceptor =
        request -> {
          if (!request.path().contains("/pods/")) {
            return request.path().contains("/leases") ? leaseAnswer.orElse(null) : null;
          }
          if (request.query().containsKey("dryRun")) {
            return DeadEndpointsTest.REFUSED;
          }
          String pod = request.path().replaceAll(".*/pods/|/status", "");
          if (request.body().contains(ReadyPatch.REASON)) {
            marked.add(pod);
          } else {
            marked.remove(pod);
          }
          return new Answer(200, "{}", Map.of());
        };
    put("web", List.of("a@one", "b@two"));
  }

  @AfterEach
  void stop() {
    opened.forEach(DeadEndpoints::close);
    server.close();
  }

  private void put(String service, List<String> pods) {
    String text = EndpointSurveyTest.slice(service, 80, pods.toArray(String[]::new));
    JsonObject slice = JsonParser.parseString(text).getAsJsonObject();
    slice.getAsJsonObject("metadata").addProperty("name", service);
    server.put(SLICES + service, slice);
  }

  private DeadEndpoints open(String speaker, String node) throws IOException {
    var settings = KubernetesSettings.of("herald-system", speaker).withKubeconfig(kubeconfig);
    DeadEndpoints endpoints = DeadEndpoints.open(settings, node);
    opened.add(endpoints);
    return endpoints;
  }

  private Outcome judge(String speaker, String node) throws IOException {
    return open(speaker, node).survey().withdraw(Set.of(node), Set.of(), List.of());
  }

  @Test
  void anyCombinationOfWithdrawals_leavesEachServiceAnEndpoint() throws Exception {
    Map<String, DeadEndpoints> judges = new HashMap<>();
    for (int i = 0; i < NODES; i++) {
      judges.put("n" + i, open("n" + (i + 1) % NODES, "n" + i));
    }
    for (int seed = 0; seed < 25; seed++) {
      Random random = new Random(seed);
      List<List<String>> services = randomServices(random);
      List<String> dead = judges.keySet().stream().filter(node -> random.nextInt(4) > 0).toList();
      List<CompletableFuture<Outcome>> withdrawals = new ArrayList<>();
      for (String node : dead) {
        DeadEndpoints.Survey survey = judges.get(node).survey();
        withdrawals.add(
            CompletableFuture.supplyAsync(
                () -> survey.withdraw(Set.of(node), Set.of(), List.of()),
                task -> new Thread(task).start()));
      }
      List<List<ObjectRef>> withdrawn = new ArrayList<>();
      for (var withdrawal : withdrawals) {
        withdrawn.add(withdrawal.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).withdrawn());
      }

      for (List<String> pods : services) {
        assertThat(pods)
            .as("seed %d, dead %s, marked %s", seed, dead, marked)
            .anyMatch(pod -> !marked.contains(pod.split("@", -1)[0]));
      }
      for (int i = 0; i < dead.size(); i++) {
        judges.get(dead.get(i)).release(withdrawn.get(i));
      }
      assertThat(marked).as("seed %d", seed).isEmpty();
    }
    assertThat(server.count("PATCH", "/pods/")).isGreaterThan(100);
  }

  /** Four Services of up to four pods, some of which they share. */
  private List<List<String>> randomServices(Random random) {
    List<String> pods =
        IntStream.range(0, 12).mapToObj(i -> "p" + i + "@n" + random.nextInt(NODES)).toList();
    List<List<String>> services = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      services.add(random.ints(4, 0, pods.size()).distinct().mapToObj(pods::get).toList());
      put("service" + i, services.get(i));
    }
    return services;
  }

  @Test
  void twoNodesJudgeEachOther_onlyTheFirstMarks() throws Exception {
    assertThat(judge("one", "two").withdrawn()).hasSize(1);
    assertThat(judge("two", "one")).isEqualTo(new Outcome(List.of(), 1, "", false));
    assertThat(marked).containsExactly("b");
  }

  @Test
  void nodeIsBack_itsPodsCountAgain() throws Exception {
    open("one", "two").release(judge("one", "two").withdrawn());
    judge("two", "one");
    assertThat(marked).containsExactly("a");
  }

  @Test
  void expiredAndMalformedEntries_doNotCount_andAreRemoved() throws Exception {
    String lease =
        """
        {"metadata": {"name": "herald-dead-nodes", "annotations": {
          "dead-nodes.herald.io/old": "%s one", "dead-nodes.herald.io/odd": "yesterday one",
          "example.com/other": "stays"}}}
        """
            .formatted(Instant.now().minusSeconds(120));
    server.put(LEASE, JsonParser.parseString(lease).getAsJsonObject());

    judge("one", "two");

    assertThat(marked).containsExactly("b");
    assertThat(server.all(LEASE).toString()).contains("stays").doesNotContain("/old", "/odd");
  }

  @Test
  void leaseCannotBeWrittenNow_nothingIsMarked_andTheAttemptIsRepeated() throws Exception {
    leaseAnswer = Optional.of(Answer.status(503, "later"));
    assertThat(judge("one", "two").retryable()).isTrue();
    assertThat(marked).isEmpty();
  }

  @Test
  void roleFromAnEarlierRelease_podsAreStillMarked() throws Exception {
    leaseAnswer = Optional.of(Answer.status(403, "forbidden"));
    judge("one", "two");
    assertThat(marked).containsExactly("b");
  }
}
