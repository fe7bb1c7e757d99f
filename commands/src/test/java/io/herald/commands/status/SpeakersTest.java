package io.herald.commands.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.commands.Scene;
import io.herald.model.plan.PlanVersion;
import io.herald.model.problem.Problem;
import io.herald.view.ClusterProblems;
import io.herald.view.SpeakerView;
import io.herald.view.Speakers;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The view of the cluster while speakers are missing or starting. */
class SpeakersTest {
  private static final String ALLOCATES = "\"allocator\": {\"holding\": true}, ";

  private static List<String> codes(SpeakerView... views) {
    return ClusterProblems.of(new Speakers(List.of(views))).stream().map(Problem::code).toList();
  }

  @Test
  void plan_isTheNewest_andIsConvertedOnce() {
    String plan = "\"plan\": {\"version\": {\"term\": %d, \"sequence\": %d}}";
    Speakers speakers =
        new Scene()
            .speaker("n1", plan.formatted(1, 9))
            .speaker("n2", plan.formatted(2, 3))
            .speaker("n3", plan.formatted(2, 1))
            .asked();

    assertThat(speakers.plan().version()).isEqualTo(new PlanVersion(2, 3));
    assertThat(speakers.plan()).isSameAs(speakers.plan());
  }

  @Test
  void nodesWithoutAPod_areListed_ifTheyAreDownOrHaveAStandIn() {
    Speakers speakers =
        new Scene().speaker("n2", "\"standsInFor\": [\"n1\"], \"downNodes\": [\"n3\"]").asked();

    assertThat(speakers.expected())
        .map(view -> view.node() + " " + speakers.statuses().status(view).label())
        .containsExactly("n1 silent", "n2 ready", "n3 down");
  }

  @ParameterizedTest
  @CsvSource({"false, false, 2", "true, false, 0", "false, true, 0"})
  void speakerThatHasJustStarted_isNoSignOfABlockedPort(boolean first, boolean second, int count) {
    String started = "\"speaker\": {\"justStarted\": %b}";
    String cutOff =
        """
        "unreachable": [{"node": "akka://herald@192.168.1.2:7946"}],
        "peers": [{"node": "n2", "status": "suspected", "watched": true, "listed": true}],
        """;

    assertThat(
            codes(
                Scene.view("n1", ALLOCATES + cutOff + started.formatted(first)),
                Scene.view("n2", started.formatted(second))))
        .filteredOn("PortBlocked"::equals)
        .hasSize(count);
  }

  @Test
  void speakerThatIsDown_isNotAlsoUnknown() {
    String state =
        "\"standsInFor\": [\"n2\"], \"peers\": [{\"node\": \"n2\", \"status\": \"leaving\"}]";

    assertThat(
            codes(
                Scene.view("n1", ALLOCATES + state),
                SpeakerView.failed(Scene.pod("n2", ""), "refused")))
        .containsExactly("SpeakerDown");
  }
}
