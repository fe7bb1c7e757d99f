package io.herald.model.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.google.gson.Gson;
import com.google.gson.JsonIOException;
import io.herald.model.problem.Problem;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class RestrictedGsonTest {
  private final Gson gson = RestrictedGson.builder().create();

  interface Part {}

  record Leaf(long count, Problem.Severity severity, @Nullable String absent) implements Part {}

  record Root(Part part, List<Leaf> leaves, Map<Integer, Set<String>> sets, Object anything) {}

  static final class Plain {
    final int count = 1;
  }

  @Test
  void recordsEnumsAndContainers_areWrittenAsGsonWritesThem() {
    var leaf = new Leaf(3, Problem.Severity.DEGRADED, null);
    var root =
        new Root(
            leaf,
            List.of(leaf),
            new TreeMap<>(Map.of(1, Set.of("a"), 2, Set.of())),
            Arrays.asList(1.5, true, null, Map.of("leaf", leaf)));

    assertThat(gson.toJson(root)).isEqualTo(new Gson().toJson(root)).contains("\"degraded\"");
  }

  static Stream<Object> unregistered() {
    return Stream.of(
        new Plain(),
        TimeUnit.DAYS,
        List.of(new Plain()),
        Map.of("unit", TimeUnit.DAYS),
        new Root(new Leaf(0, Problem.Severity.ERROR, ""), List.of(), Map.of(), new Plain()));
  }

  @ParameterizedTest
  @MethodSource("unregistered")
  void otherClasses_areRefused_atAnyDepth(Object value) {
    assertThatExceptionOfType(JsonIOException.class).isThrownBy(() -> gson.toJson(value));
  }
}
