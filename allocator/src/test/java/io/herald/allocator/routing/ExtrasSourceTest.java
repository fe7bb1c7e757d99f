package io.herald.allocator.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.api.ExtrasAnswer;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import io.herald.model.routing.Neighbors;
import io.herald.model.routing.RouterReport;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Extra FRR lines survive problems with their ConfigMap, and an invalid line is reported to its
 * author.
 */
class ExtrasSourceTest {
  private static final ObjectRef OBJECT =
      new ObjectRef("v1", "ConfigMap", "herald", "bgpextras", "1");
  private static final ConfigurationProblem FORBIDDEN =
      ConfigurationProblem.warning(OBJECT, "", "Herald may not read it", "grant it");

  private final ExtrasSource extras = new ExtrasSource();

  private static ExtrasAnswer found(String text) {
    return new ExtrasAnswer(OBJECT, Optional.of(text), Optional.empty());
  }

  private static ExtrasAnswer notRead(ConfigurationProblem... why) {
    return new ExtrasAnswer(OBJECT, Optional.empty(), List.of(why).stream().findFirst());
  }

  private static Neighbors told(String text) {
    return new Neighbors(List.of(), List.of(), text);
  }

  private static RouterReport report(String node, String... refused) {
    return new RouterReport(node, "", List.of(refused), List.of());
  }

  @Test
  void lines_stayWhileTheServerIsSilentOrRefuses_andAreRemovedWithTheConfigMap() {
    assertThat(extras.wasRead()).isFalse();
    assertThat(extras.update(found("a"))).isTrue();
    assertThat(extras.update(found("a"))).as("no news").isFalse();
    extras.update(notRead());
    assertThat(extras.text()).isEqualTo("a");
    assertThat(extras.update(notRead(FORBIDDEN))).isTrue();
    assertThat(extras.text()).isEqualTo("a");
    assertThat(extras.problems(List.of())).containsExactly(FORBIDDEN);
    extras.update(found(""));
    assertThat(extras.text()).isEmpty();
    assertThat(extras.problems(List.of())).isEmpty();
  }

  @Test
  void nextTerm_usesTheSpeakersLines_untilItHasReadTheConfigMap() {
    extras.update(notRead());
    extras.inherit(told("old"));
    assertThat(extras.text()).isEqualTo("old");
    extras.update(found("new"));
    extras.inherit(told("old"));
    assertThat(extras.text()).isEqualTo("new");
  }

  @Test
  void refusedLine_isNamedOnTheConfigMap_onceForAllNodes() {
    extras.update(found("no such thing"));
    assertThat(
            extras.problems(
                List.of(
                    report("n1", "FRR refuses x"), report("n2", "FRR refuses x"), report("n3"))))
        .singleElement()
        .satisfies(
            problem -> {
              assertThat(problem.severity()).isEqualTo(ConfigurationProblem.Severity.REFUSED);
              assertThat(problem)
                  .hasToString(
                      OBJECT + ": data.extras: FRR refuses x; correct the line or remove it");
            });
  }
}
