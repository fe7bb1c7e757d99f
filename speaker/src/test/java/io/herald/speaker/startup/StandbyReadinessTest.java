package io.herald.speaker.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import akka.actor.typed.ActorSystem;
import akka.cluster.ddata.typed.javadsl.Replicator;
import com.google.gson.JsonParser;
import io.herald.actors.replication.ClusterState;
import io.herald.actors.replication.PlanReplica;
import io.herald.model.net.IpAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.MemberId;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.report.SpeakerReport;
import io.herald.model.snapshot.ServiceKey;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.http.StateRegistry;
import io.herald.speaker.testing.Loopback;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("actors")
@Tag("slow")
class StandbyReadinessTest {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final MemberId SHARD = new MemberId("127.0.0.1:7946#2");

  private final Loopback network = new Loopback();

  @Test
  void speaker_isReady_onceItHasThePlanTheKeyAndItsOwnReport() {
    var state = new StateRegistry();
    var clusterState = new ClusterState();
    var readiness = new StandbyReadiness(clusterState, "node-1", () -> SHARD);
    readiness.register(state);
    assertThat(state.notReady()).containsOnlyKeys("lane", "plan", "hello");

    readiness.requirePlan(new PlanVersion(2, 5));
    clusterState.updatePlan(plan(new PlanVersion(2, 4)));
    assertThat(state.notReady()).containsOnlyKeys("lane", "plan", "hello");

    clusterState.updatePlan(plan(new PlanVersion(2, 5)));
    assertThat(state.notReady()).containsOnlyKeys("lane", "hello");

    readiness.markSecretKnown();
    assertThat(state.notReady()).containsOnlyKeys("lane");

    clusterState.updateSpeakers(Map.of("node-1", report(new MemberId("127.0.0.1:7946#1"))));
    assertThat(state.notReady()).as("the lane of the previous process").containsOnlyKeys("lane");

    clusterState.updateSpeakers(Map.of("node-1", report(SHARD)));
    assertThat(state.notReady()).isEmpty();
  }

  @Test
  void plan_knownNotToExist_countsAsKnown() {
    var state = new StateRegistry();
    var readiness = new StandbyReadiness(new ClusterState(), "node-1", () -> SHARD);
    readiness.register(state);

    readiness.requirePlan(PlanVersion.NONE);

    assertThat(state.notReady()).doesNotContainKey("plan");
  }

  @Test
  void joiningSpeaker_hasTheClustersPlan_whenItBecomesReady() {
    try (var one = new SpeakerThread(network.settings(1, 1, 2))) {
      await().until(() -> get(1, "ready").startsWith("200"));
      publish(one.system().orElseThrow(), new PlanVersion(1, 17));

      try (var two = new SpeakerThread(network.settings(2, 1, 2))) {
        await().pollInterval(Duration.ofMillis(2)).until(() -> get(2, "ready").startsWith("200"));

        assertThat(get(2, "state")).contains("\"sequence\":17").contains("127.0.0.2:");
        assertThat(two.process().context().state().notReady()).isEmpty();
      }
    }
  }

  /** Without the reports, the standby would not notice the owner's death. */
  @Test
  void joined_withoutAnyGossip_hasTheReportsOfThePlansNodes() {
    var noGossip = "akka.cluster.distributed-data.gossip-interval = 1h";
    try (var one = new SpeakerThread(network.settings(noGossip, 1, 1, 2))) {
      await().until(() -> get(1, "ready").startsWith("200"));
      var owned =
          new Assignment(
              IpAddress.parse("192.0.2.1"),
              new TreeSet<>(List.of(new ServiceKey("default", "web"))),
              List.of(new Candidate("node-1", LinkSelection.ALL)),
              2);
      var plan = Plan.of(new PlanVersion(1, 17), List.of(owned), List.of());
      PlanReplica.writeAll(one.system().orElseThrow(), plan, Replicator.writeLocal());

      try (var two = new SpeakerThread(network.settings(noGossip, 2, 1, 2))) {
        await().until(() -> get(2, "ready").startsWith("200"));

        // The timeout is less than the minute after which node 1 repeats its report.
        await().atMost(Duration.ofSeconds(45)).until(() -> reported(2).contains("node-1"));
      }
    }
  }

  private List<String> reported(int number) {
    var state = JsonParser.parseString(get(number, "state").substring("200 ".length()));
    return state.getAsJsonObject().getAsJsonArray("speakers").asList().stream()
        .map(report -> report.getAsJsonObject().get("node").getAsString())
        .toList();
  }

  private static SpeakerReport report(MemberId memberId) {
    return new SpeakerReport("node-1", memberId, List.of(), false);
  }

  private static Plan plan(PlanVersion version) {
    return new Plan(version, new TreeMap<>(), List.of());
  }

  private static void publish(ActorSystem<?> system, PlanVersion version) {
    PlanReplica.writeAll(system, plan(version), Replicator.writeLocal());
  }

  /** Returns the status and the body. */
  private String get(int number, String path) {
    var uri = "http://" + Loopback.host(number) + ":" + network.managementPort() + "/" + path;
    try {
      var answer =
          HTTP.send(HttpRequest.newBuilder(URI.create(uri)).build(), BodyHandlers.ofString());
      return answer.statusCode() + " " + answer.body();
    } catch (IOException e) {
      return "";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
    }
  }
}
