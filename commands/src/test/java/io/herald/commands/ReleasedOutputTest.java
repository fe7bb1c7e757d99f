package io.herald.commands;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.herald.commands.FakeCluster.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the exit statuses and the JSON of {@code status} and {@code doctor} with what the
 * classes of version 0.8.0 produced. Scripts depend on them, so only new fields are allowed.
 */
@Tag("io")
@Tag("slow")
class ReleasedOutputTest {

  private static final Path RECORDED = Path.of("src/test/resources/released-output.txt");

  /** The wording of these fields can change. */
  private static final Set<String> PROSE = Set.of("reason", "fix", "problem", "replies");

  private static final String SPEAKER =
      """
      {"speaker": {"version": "0.8.0"}, "rings": {"enabled": true}, "speakers": [{"node": "n%1$d", "lane": "192.168.1.%1$d:7946#1",
        "forwarding": "works", "kubeProxy": "%2$s"}],
       "plan": {"version": {"term": 1}, "assignments": [{"address": "192.168.1.210", "epoch": 1,
        "services": ["default/web"], "candidates": [{"node": "n1"}]}]}%3$s}
      """;
  private static final String ALLOCATOR =
      """
      , "announced": [{"address": "192.168.1.210"}], "problems": [%s],
      "allocator": {"holding": true, "pools": [{"pool": "lan", "assignedIPv4": 1, "availableIPv4": 9}]}%s
      """;
  private static final String PROBLEM =
      "{\"code\": \"%s\", \"severity\": \"%s\", \"subject\": \"%s\"}";
  private static final String STANDS_IN = ", \"standsInFor\": [\"n2\"]";

  static List<String> states() {
    return List.of(
        "healthy",
        "no-endpoints",
        "no-address",
        "writes-slow",
        "kube-proxy-down",
        "node-down",
        "crash-loop",
        "pod-missing",
        "unreachable",
        "not-installed");
  }

  private static Answer answer(String state, String node) {
    if (node.equals("n2")) {
      return Set.of("node-down", "unreachable").contains(state)
          ? new Answer(503, "no route to host")
          : new Answer(
              200, SPEAKER.formatted(2, state.equals("kube-proxy-down") ? "down" : "healthy", ""));
    }
    String problem =
        switch (state) {
          case "no-endpoints" -> PROBLEM.formatted("NoEndpoints", "warning", "Service default/web");
          case "no-address" -> PROBLEM.formatted("NoAddress", "error", "Service default/new");
          case "writes-slow" -> PROBLEM.formatted("WritesSlow", "degraded", "n1");
          default -> "";
        };
    String others =
        switch (state) {
          case "node-down" -> ", \"downNodes\": [\"n2\"]";
          case "crash-loop", "pod-missing" -> STANDS_IN;
          default -> "";
        };
    return new Answer(200, SPEAKER.formatted(1, "healthy", ALLOCATOR.formatted(problem, others)));
  }

  private static void populate(FakeCluster cluster, String state) throws IOException {
    for (String node : List.of("n1", "n2")) {
      cluster.put("nodes/" + node, "metadata: {name: %s}".formatted(node));
      boolean second = node.equals("n2");
      if (!state.equals("not-installed") && !(second && state.equals("pod-missing"))) {
        boolean crashes = second && state.equals("crash-loop");
        cluster.put(
            "pods/" + node,
            """
            metadata: {name: %1$s, namespace: herald-system}
            spec: {nodeName: %1$s, containers: [{name: speaker, image: 'herald:0.8.0'}]}
            status: {conditions: [{type: Ready, status: '%2$s'}], containerStatuses: [{name: speaker, state: {%3$s}}]}
            """
                .formatted(
                    node,
                    crashes ? "False" : "True",
                    crashes ? "waiting: {reason: CrashLoopBackOff}" : "running: {}"));
      }
    }
  }

  /** Returns a line for each command, with its exit status and its values. */
  static List<String> run(String state, Path folder) throws IOException {
    List<String> lines = new ArrayList<>();
    try (FakeCluster cluster = new FakeCluster((pod, token) -> answer(state, pod))) {
      populate(cluster, state);
      for (String command : List.of("status", "doctor")) {
        Commands commands = new Commands(folder);
        List<String> values = new ArrayList<>(List.of(state, command));
        values.add("exit=" + commands.herald(command, "--output=json", cluster.option(folder)));
        flatten("", JsonParser.parseString(commands.out()), values);
        lines.add(String.join(" | ", values));
      }
    }
    return lines;
  }

  private static void flatten(String path, JsonElement json, List<String> values) {
    if (json instanceof JsonObject object) {
      object.keySet().stream()
          .filter(name -> !PROSE.contains(name))
          .forEach(name -> flatten(path + "." + name, object.get(name), values));
    } else if (json instanceof JsonArray array) {
      values.add(path + "#" + array.size());
      IntStream.range(0, array.size())
          .forEach(i -> flatten(path + "[" + i + "]", array.get(i), values));
    } else {
      values.add(path + "=" + json);
    }
  }

  @ParameterizedTest
  @MethodSource("states")
  void exitStatusAndValues_areThoseOfTheRelease(String state, @TempDir Path folder)
      throws IOException {
    List<String> recorded =
        Files.readAllLines(RECORDED).stream()
            .filter(line -> line.startsWith(state + " |"))
            .toList();

    assertThat(run(state, folder))
        .zipSatisfy(
            recorded,
            (actual, released) ->
                assertThat(actual.split(" \\| ")).contains(released.split(" \\| ")));
  }
}
