package io.herald.lab.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.herald.kubernetes.pods.ServiceAccountClient;
import io.herald.kubernetes.pods.SpeakerDaemonSet;
import io.herald.lab.apiserver.net.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the check for whether a terminating speaker will be replaced. */
@Tag("slow")
class SpeakerSetTest {
  private static final String SETS = "/apis/apps/v1/namespaces/herald-system/daemonsets";
  private static final String PODS = "/api/v1/namespaces/herald-system/pods";
  private static final String NODES = "/api/v1/nodes";
  private static final String TAINT = "{`key`: `k`, `value`: `v`, `effect`: `NoExecute`}";
  private static final String NONE = "{\"items\": []}";
  private static final String NODE =
      """
      {"items": [{"metadata": {"name": "n1", "labels": {"os": "linux", "rack": "1"}}}]}
      """;

  @TempDir private Path folder;

  /** The responses by path, with or without the query. A number is a status code without a body. */
  private final Map<String, String> answers = new HashMap<>();

  private HttpsServer server;
  private SpeakerDaemonSet speakers;

  @BeforeEach
  void start() throws IOException {
    var certificates = Certificates.create(List.of("127.0.0.1"));
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(certificates.serverContext()));
    server.createContext(
        "/",
        exchange -> {
          var uri = exchange.getRequestURI();
          var answer =
              answers.getOrDefault(
                  uri.getPath() + "?" + uri.getQuery(), answers.getOrDefault(uri.getPath(), "404"));
          boolean refused = answer.matches("\\d+");
          byte[] body = answer.getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(
              refused ? Integer.parseInt(answer) : 200, refused ? -1 : body.length);
          if (!refused) {
            exchange.getResponseBody().write(body);
          }
          exchange.close();
        });
    server.start();
    Files.writeString(folder.resolve("ca.crt"), certificates.authorityPem());
    Files.writeString(folder.resolve("token"), "any");
    var url = URI.create("https://127.0.0.1:" + server.getAddress().getPort());
    speakers =
        new SpeakerDaemonSet(
            new ServiceAccountClient(url, folder), "herald-system", "component=speaker");
    answers.put(PODS, NONE);
    answers.put(NODES, NODE);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{}                                          | false",
        "{`nodeSelector`: {`os`: `linux`}}           | false",
        "{`nodeSelector`: {`bgp`: `yes`}}            | true",
        "{`affinity`: {`nodeAffinity`: {}}}          | false",
        "[{`key`: `rack`, `operator`: `In`, `values`: [`1`, `2`]}]  | false",
        "[{`key`: `rack`, `operator`: `In`, `values`: [`2`]}]       | true",
        "[{`key`: `rack`, `operator`: `NotIn`, `values`: [`1`]}]    | true",
        "[{`key`: `rack`, `operator`: `DoesNotExist`}]              | true",
        "[{`key`: `rack`, `operator`: `Gt`, `values`: [`5`]}]       | false",
      })
  void hasLeft_isTrueOnlyIfTheDaemonSetNoLongerTargetsTheNode(String pod, boolean left)
      throws IOException {
    var spec =
        pod.startsWith("[")
            ? "{`affinity`: {`nodeAffinity`: {`requiredDuringSchedulingIgnoredDuringExecution`: "
                + "{`nodeSelectorTerms`: [{`matchExpressions`: "
                + pod
                + "}]}}}}"
            : pod;
    answers.put(SETS, set("{}", spec));

    assertThat(speakers.isRemovedFrom("n1")).isEqualTo(left);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "speaker | `securityContext`: {`capabilities`: {`add`: [`NET_RAW`]}}          | true",
        "speaker | `securityContext`: {`capabilities`: {`add`: [`NET_ADMIN`]}}        | false",
        "speaker | `securityContext`: {`privileged`: true}                            | false",
        "speaker | `env`: [{`name`: `HERALD_NODE_RULES_ENABLED`, `value`: `true`}]    | false",
        "speaker | `env`: [{`name`: `HERALD_SPREAD_ENABLED`, `value`: `false`}]       | true",
        "renamed | `env`: []                                                          | false",
      })
  void nodeRulesAreTurnedOff_onlyIfTheNextSpeakerCannotHaveThem(
      String name, String fields, boolean off) throws IOException {
    var frr = "{`name`: `frr`, `securityContext`: {`capabilities`: {`add`: [`NET_ADMIN`]}}}";
    answers.put(
        SETS, set("{}", "{`containers`: [{`name`: `%s`, %s}, %s]}".formatted(name, fields, frr)));

    assertThat(speakers.turnsNodeRulesOff()).isEqualTo(off);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "`env`: [{`name`: `HERALD_BGP_FRR_SOCKETS`, `value`: `/run/frr/`}]       | false",
        "`env`: [{`name`: `HERALD_BGP_FRR_SOCKETS`, `valueFrom`: {}}]            | false",
        "`env`: [{`name`: `HERALD_BGP_FRR_SOCKETS`, `value`: `/run/herald-frr`}] | true",
        "`env`: [{`name`: `HERALD_BGP_FRR_SOCKETS`}]                             | true",
        "`volumeMounts`: [{`mountPath`: `/run/herald`}]                          | true",
        "`volumeMounts`: [{`mountPath`: `/run`}]                                 | false",
        "`volumeMounts`: [{`mountPath`: `/var/run/frr`}]                         | false",
      })
  void frrIsAbandoned_onlyIfTheNextSpeakerCannotUseIt(String fields, boolean abandoned)
      throws IOException {
    answers.put(SETS, set("{}", "{`containers`: [{`name`: `speaker`, %s}]}".formatted(fields)));

    assertThat(speakers.abandonsFrr("/run/frr")).isEqualTo(abandoned);
  }

  private static String set(String metadata, String pod) {
    return "{`items`: [{`metadata`: %s, `spec`: {`template`: {`spec`: %s}}}]}"
        .formatted(metadata, pod)
        .replace('`', '"');
  }

  @Test
  void hasLeft_daemonSetOrNodeIsDeletedOrTerminating_isTrue() throws IOException {
    answers.put(SETS, NONE);
    assertThat(speakers.isRemovedFrom("n1")).isTrue();
    answers.put(SETS, set("{`deletionTimestamp`: `2026-01-01T00:00:00Z`}", "{}"));
    assertThat(speakers.isRemovedFrom("n1")).isTrue();
    answers.put(SETS, set("{}", "{}"));
    answers.put(NODES, NONE);
    assertThat(speakers.isRemovedFrom("n1")).isTrue();
  }

  /** The last speaker answers for all nodes, regardless of what has happened to its own node. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{`status`: {`desiredNumberScheduled`: 2}}                   | false",
        "{}                                                          | false",
        "{`status`: {`desiredNumberScheduled`: 0}}                   | true",
        "{`metadata`: {`deletionTimestamp`: `2026-01-01T00:00:00Z`}} | true",
        "''                                                          | true",
      })
  void hasLeftEverywhere_ownNodeIsDeleted_isTrueOnlyIfNoOtherNodeGetsASpeaker(
      String set, boolean left) throws IOException {
    answers.put(NODES, NONE);
    answers.put(SETS, "{`items`: [%s]}".formatted(set).replace('`', '"'));

    assertThat(speakers.isRemovedFromAllNodes()).isEqualTo(left);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"{} | false", "{`nodeSelector`: {`no`: `node`}} | true"})
  void hasLeftEverywhere_noPodIsDesired_isFalseIfOnlyTaintsPreventScheduling(
      String pod, boolean left) throws IOException {
    nodes(TAINT, TAINT);
    answers.put(SETS, set("{}, `status`: {`desiredNumberScheduled`: 0}", pod));

    assertThat(speakers.isRemovedFromAllNodes()).isEqualTo(left);
    assertThat(speakers.runsOnlyElsewhere("n1")).as("the last speaker has to stay").isFalse();
    assertThat(speakers.isRemovedFrom("n1")).isEqualTo(left);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "'' | {} | false",
        "'' | {`nodeSelector`: {`name`: `n2`}} | true",
        TAINT + " | {} | true",
        TAINT + " | {`tolerations`: [{`operator`: `Exists`}]} | false",
        TAINT + " | {`tolerations`: [{`key`: `k`, `value`: `v`}]} | false",
        TAINT + " | {`tolerations`: [{`key`: `k`, `value`: `w`}]} | true",
        TAINT + " | {`tolerations`: [{`operator`: `Exists`, `effect`: `NoSchedule`}]} | true",
        "{`key`: `k`, `effect`: `NoSchedule`} | {} | true",
        "{`key`: `k`, `effect`: `PreferNoSchedule`} | {} | false",
        "{`key`: `node.kubernetes.io/not-ready`, `effect`: `NoSchedule`} | {} | false",
      })
  void runsOnlyElsewhere_selectorOrTaintExcludesThisNode(
      String taint, String pod, boolean elsewhere) throws IOException {
    nodes(taint, "");
    answers.put(SETS, set("{}", pod));

    assertThat(speakers.runsOnlyElsewhere("n1")).isEqualTo(elsewhere);
    assertThat(speakers.isRemovedFrom("n1")).isEqualTo(elsewhere);
  }

  private void nodes(String taintOfN1, String taintOfN2) {
    String node = "{`metadata`: {`labels`: {`name`: `%s`}}, `spec`: {`taints`: [%s]}}";
    String n1 = node.formatted("n1", taintOfN1);
    String n2 = node.formatted("n2", taintOfN2);
    answers.put(
        NODES + "?fieldSelector=metadata.name=n1",
        "{`items`: [%s]}".formatted(n1).replace('`', '"'));
    answers.put(NODES, "{`items`: [%s, %s]}".formatted(n1, n2).replace('`', '"'));
  }

  /** Uninstalling removes all permissions, often before the speakers terminate. */
  @ParameterizedTest
  @CsvSource({"403, 403, true", "401, 401, true", "403, 200, false"})
  void hasLeft_permissionsRevoked_isTrueOnlyIfAllAreRevoked(String sets, String pods, boolean left)
      throws IOException {
    answers.put(SETS, sets);
    answers.put(PODS, pods.equals("200") ? NONE : pods);

    assertThat(speakers.isRemovedFrom("n1")).isEqualTo(left);
    assertThat(speakers.isRemovedFromAllNodes()).isEqualTo(left);
  }

  @Test
  void hasLeft_serverFails_throws() {
    answers.put(SETS, "500");
    assertThatIOException()
        .isThrownBy(() -> speakers.isRemovedFrom("n1"))
        .withMessageContaining("500");
    server.stop(0);
    assertThatIOException().isThrownBy(() -> speakers.isRemovedFrom("n1"));
  }

  @Test
  void hasLeftEverywhere_namespaceIsTerminating_isTrue() throws IOException {
    String own = "/api/v1/namespaces?fieldSelector=metadata.name=herald-system";
    answers.put(SETS, set("{}", "{}"));
    answers.put(own, set("{}", "{}"));
    assertThat(speakers.isRemovedFromAllNodes()).isFalse();
    answers.put(own, set("{`deletionTimestamp`: `2026-01-01T00:00:00Z`}", "{}"));
    assertThat(speakers.isRemovedFromAllNodes()).isTrue();
    assertThat(speakers.isRemovedFrom("n1")).isTrue();
  }
}
