package io.herald.kubernetes.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.kubernetes.FakeApiServer;
import io.herald.kubernetes.FakeApiServer.Answer;
import io.herald.kubernetes.client.ApiConnection;
import io.herald.kubernetes.client.Kubeconfig;
import io.herald.model.api.ExtrasAnswer;
import io.herald.model.config.ConfigurationProblem;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("io")
class ExtrasReaderTest {
  @TempDir Path folder;

  private ExtrasAnswer read(Answer answer) throws Exception {
    try (FakeApiServer server = new FakeApiServer()) {
      server.interceptor =
          request -> {
            assertThat(request.path()).isEqualTo("/api/v1/namespaces/herald/configmaps/bgpextras");
            return answer;
          };
      try (ApiConnection connection =
          ApiConnection.open(Kubeconfig.at(server.kubeconfig(folder)))) {
        return new ExtrasReader(connection, "herald").read().toCompletableFuture().join();
      }
    }
  }

  private static Answer configMap(String data) {
    return new Answer(
        200,
        "{'metadata': {'name': 'bgpextras', 'uid': '7'}, 'data': %s}"
            .formatted(data)
            .replace('\'', '"'),
        Map.of());
  }

  @Test
  void configMap_isReadByMetalLbKey_andOmittedFromToString() throws Exception {
    ExtrasAnswer answer = read(configMap("{'extras': 'ip prefix-list a permit any'}"));
    assertThat(answer.text()).contains("ip prefix-list a permit any");
    assertThat(answer.problem()).isEmpty();
    assertThat(answer.object().uid()).isEqualTo("7");
    assertThat(answer.toString()).doesNotContain("prefix-list");
  }

  @ParameterizedTest
  @CsvSource({
    "route-map 10.0.0.1-out permit 5, 10.0.0.1-out",
    "route-map fd00::1-red-out deny 1\\nroute-map fd00::1-red-out deny 2, fd00::1-red-out",
    "route-map 10.0.0.1-in permit 20, ''",
    "route-map my-out permit 5\\nrouter bgp 1\\n neighbor 10.0.0.7 route-map my-out out, ''"
  })
  void outboundRouteMapOfMetalLb_isAWarning(String extras, String named) throws Exception {
    ExtrasAnswer answer = read(configMap("{'extras': '" + extras + "'}"));
    assertThat(
            answer
                .problem()
                .map(problem -> problem.severity() + " " + problem.message())
                .orElse(""))
        .matches(named.isEmpty() ? "" : "WARNING .*: " + named);
  }

  @Test
  void configMap_withoutTheKey_reportsProblem() throws Exception {
    ExtrasAnswer answer = read(configMap("{'frr.conf': 'x'}"));
    assertThat(answer.text()).contains("");
    assertThat(answer.problem().map(ConfigurationProblem::message).orElseThrow())
        .contains("has no key \"extras\"");
  }

  @ParameterizedTest
  @CsvSource({"404, true, ''", "403, false, Herald may not read it", "503, false, ''"})
  void serverError_isProblemOnlyIfForbidden_andTextIsKnownOnlyIfNotFound(
      int status, boolean known, String reason) throws Exception {
    ExtrasAnswer answer = read(Answer.status(status, "no"));
    assertThat(answer.text().isPresent()).isEqualTo(known);
    assertThat(answer.problem().map(ConfigurationProblem::message).orElse("")).startsWith(reason);
    assertThat(answer.problem().isPresent()).isEqualTo(!reason.isEmpty());
  }
}
