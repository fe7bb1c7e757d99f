package io.herald.configuration;

import static io.herald.configuration.Configurations.active;
import static io.herald.configuration.Configurations.parse;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.configuration.BadObjects.Case;
import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests every validation rule with an object that violates it. */
class BadObjectsTest {

  private static final ObjectRef CONFIG_MAP =
      new ObjectRef("v1", "ConfigMap", BadObjects.NAMESPACE, "config", "");

  private long now;

  static Stream<Case> cases() {
    return BadObjects.all().stream();
  }

  private static ConfigurationInput input(List<ResourceSource> resources) {
    return new ConfigurationInput(Optional.empty(), resources, Map.of());
  }

  @Test
  void goodConfiguration_hasNoProblem() {
    ParseResult reading = parse(input(BadObjects.GOOD));
    assertThat(reading.problems()).isEmpty();
    assertThat(reading.configuration()).isPresent();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void badObject_errorNamesObjectFieldAndFix(Case bad) {
    ParseResult reading = parse(input(bad.resources()));
    assertThat(reading.configuration()).isEmpty();
    assertThat(reading.errors())
        .as("%s", reading.errors())
        .anySatisfy(
            problem -> {
              assertThat(problem.object()).isEqualTo(bad.bad().ref());
              assertThat(problem.field()).isEqualTo(bad.field());
              assertThat(problem.message()).contains(bad.says());
              assertThat(problem.fix()).isNotBlank();
            });
    assertThat(reading.errors())
        .as("nobody else is blamed")
        .allSatisfy(problem -> assertThat(problem.object()).isEqualTo(bad.bad().ref()));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void badObject_hasNoEffect_andRecoversWhenItIsRemoved(Case bad) {
    ActiveConfiguration state = new ActiveConfiguration(CONFIG_MAP, () -> now);
    state.onInput(input(BadObjects.GOOD));
    Configuration before = active(state).orElseThrow();

    state.onInput(input(bad.resources()));
    now += ActiveConfiguration.MAX_DEBOUNCE.toNanos();
    state.settle();
    List<ResourceSource> others =
        bad.resources().stream().filter(source -> !source.equals(bad.bad())).toList();
    assertThat(active(state)).isEqualTo(CustomResourceReader.read(input(others)).configuration());
    assertThat(state.problems()).anyMatch(ConfigurationProblem::isError);

    state.onInput(input(BadObjects.GOOD));
    now += ActiveConfiguration.MAX_DEBOUNCE.toNanos();
    state.settle();
    assertThat(active(state)).contains(before);
    assertThat(state.problems()).isEmpty();
  }
}
