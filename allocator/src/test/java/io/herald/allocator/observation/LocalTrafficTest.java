package io.herald.allocator.observation;

import static io.herald.allocator.ServiceBuilder.service;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.actors.config.ComingConfiguration;
import io.herald.actors.plan.Lane;
import io.herald.actors.plan.SpeakerReport;
import io.herald.actors.snapshot.ClusterSnapshot;
import io.herald.actors.snapshot.Endpoints;
import io.herald.actors.snapshot.Service;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class LocalTrafficTest {
  private static final long SECOND = 1_000_000_000;
  private static final Service LOCAL = service("s").local().build();

  private final LocalTraffic traffic = new LocalTraffic();

  private static SpeakerReport speaker(String node, String host) {
    return new SpeakerReport(node, new Lane(host + ":7946#1"), List.of(), false);
  }

  private static final Map<String, SpeakerReport> SPEAKERS =
      Map.of("a", speaker("a", "192.0.2.1"), "b", speaker("b", "[2001:db8::2]"));

  private static ClusterSnapshot cluster(List<String> serving, List<String> ready) {
    var endpoints = new Endpoints(!serving.isEmpty(), new TreeSet<>(serving), new TreeSet<>(ready));
    return new ClusterSnapshot(
        Map.of(LOCAL.key(), LOCAL),
        Map.of(LOCAL.key(), endpoints),
        Map.of(),
        Map.of(),
        Optional.empty(),
        List.of(),
        ComingConfiguration.NONE);
  }

  private List<LocalTraffic.Question> see(ClusterSnapshot now) {
    return traffic.see(now, SPEAKERS, 0);
  }

  private Endpoints arriving(ClusterSnapshot now) {
    return traffic.arriving(now).endpointsOf(LOCAL.key());
  }

  @Test
  void atFirst_everythingServes() {
    var now = cluster(List.of("a", "b"), List.of("a", "b"));
    assertThat(see(now)).isEmpty();
    assertThat(traffic.arriving(now)).isEqualTo(now);
  }

  @Test
  void newPod_countsWhenItsKubeProxyHasSaidSo() {
    see(cluster(List.of("a"), List.of("a")));
    var rollout = cluster(List.of("a", "b"), List.of("b"));

    var questions = see(rollout);

    assertThat(questions)
        .singleElement()
        .returns("2001:db8::2", LocalTraffic.Question::host)
        .returns(LOCAL.healthCheckNodePort(), LocalTraffic.Question::port);
    assertThat(see(rollout)).as("asked once").isEmpty();
    assertThat(arriving(rollout).servingNodes()).containsExactly("a");
    assertThat(traffic.answered(questions.get(0), false, SECOND)).isFalse();
    assertThat(arriving(rollout).servingNodes()).containsExactly("a");
    assertThat(traffic.answered(questions.get(0), true, SECOND)).isTrue();
    assertThat(arriving(rollout)).isEqualTo(rollout.endpointsOf(LOCAL.key()));
  }

  @Test
  void kubeProxyThatSaysNothing_isTrustedAfterAWhile() {
    see(cluster(List.of("a"), List.of("a")));
    var rollout = cluster(List.of("a", "b"), List.of("a", "b"));
    var question = see(rollout).get(0);
    assertThat(traffic.answered(question, false, LocalTraffic.PROXY_TIMEOUT.toNanos())).isTrue();
    assertThat(arriving(rollout).servingNodes()).containsExactly("a", "b");
  }

  /** Behind a firewall each node's last answer comes at another moment. */
  @Test
  void kubeProxiesThatSayNothing_areTrustedTogether() {
    see(cluster(List.of(), List.of()));
    var first = cluster(List.of("a", "b"), List.of("a", "b"));
    var questions = see(first);
    assertThat(questions).hasSize(2);
    assertThat(arriving(first).servingNodes()).containsExactly("a", "b");

    assertThat(traffic.answered(questions.get(1), false, LocalTraffic.PROXY_TIMEOUT.toNanos()))
        .isTrue();

    assertThat(arriving(first).servingNodes()).containsExactly("a", "b");
    assertThat(traffic.answered(questions.get(0), false, LocalTraffic.PROXY_TIMEOUT.toNanos()))
        .isTrue();
  }

  @Test
  void nobodyElseServes_theNewNodeCountsAtOnce() {
    see(cluster(List.of(), List.of()));
    var first = cluster(List.of("b"), List.of("b"));
    assertThat(see(first)).hasSize(1);
    assertThat(arriving(first).servingNodes()).containsExactly("b");
  }

  @Test
  void nextPodOnTheSameNode_needsNoAnswer() {
    see(cluster(List.of("a"), List.of("a")));
    see(cluster(List.of("a"), List.of()));
    assertThat(see(cluster(List.of("a"), List.of("a")))).isEmpty();
  }

  @Test
  void podGoneMeanwhile_answerMeansNothing() {
    see(cluster(List.of("a"), List.of("a")));
    var question = see(cluster(List.of("a", "b"), List.of("a", "b"))).get(0);
    see(cluster(List.of("a"), List.of("a")));
    assertThat(traffic.answered(question, true, SECOND)).isTrue();
    assertThat(see(cluster(List.of("a", "b"), List.of("a", "b")))).hasSize(1);
  }
}
