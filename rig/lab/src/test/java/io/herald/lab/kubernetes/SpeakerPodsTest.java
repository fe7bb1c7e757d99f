package io.herald.lab.kubernetes;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.kubernetes.pods.ServiceAccountClient;
import io.herald.kubernetes.pods.SpeakerPods;
import io.herald.lab.apiserver.ApiServer;
import io.herald.lab.apiserver.ApiServerOptions;
import io.herald.lab.apiserver.net.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how a speaker finds the other speakers' pods over HTTPS, with the credentials that are
 * mounted into its pod.
 */
@Tag("actors")
class SpeakerPodsTest {
  private static final String SELECTOR = "app.kubernetes.io/name=herald,component in (speaker)";

  @TempDir private Path folder;

  @Test
  void addresses_mixedPods_returnsOnlySpeakersThatMayBeRunning() throws Exception {
    try (var server = ApiServer.start(ApiServerOptions.local(folder))) {
      server.applyYaml("{apiVersion: v1, kind: Namespace, metadata: {name: herald-system}}");
      pod(server, "herald-system", "b", "component: speaker", "{phase: Running, podIP: 10.0.0.2}");
      pod(server, "herald-system", "a", "component: speaker", "{phase: Running, podIP: 10.0.0.1}");
      pod(
          server,
          "herald-system",
          "v6",
          "component: speaker",
          "{phase: Running, podIP: 'fd00::1'}");
      pod(server, "herald-system", "new", "component: speaker", "{phase: Pending}");
      pod(
          server,
          "herald-system",
          "evicted",
          "component: speaker",
          "{phase: Failed, podIP: 10.0.0.3}");
      pod(server, "herald-system", "other", "component: web", "{phase: Running, podIP: 10.0.0.4}");
      pod(server, "default", "away", "component: speaker", "{phase: Running, podIP: 10.0.0.5}");
      var account = new ServiceAccountClient(URI.create(server.url()), folder);

      assertThat(
              new SpeakerPods(account, "herald-system", SELECTOR)
                  .list()
                  .addresses(deleted -> false))
          .containsExactly("10.0.0.1", "10.0.0.2", "fd00::1");
    }
  }

  @Test
  void statusPage_getsEvictedPodsAndTheNodes() throws Exception {
    try (var server = ApiServer.start(ApiServerOptions.local(folder))) {
      pod(server, "default", "evicted", "component: speaker", "{phase: Failed}");
      server.applyYaml("{apiVersion: v1, kind: Node, metadata: {name: n1}}");
      var account = new ServiceAccountClient(URI.create(server.url()), folder);
      var api = new SpeakerPods(account, "default", SELECTOR);
      List<JsonObject> found = new ArrayList<>();

      api.forEachPod(found::add);
      api.forEachNode(found::add);

      assertThat(found)
          .map(object -> object.getAsJsonObject("metadata").get("name").getAsString())
          .containsExactly("evicted", "n1");
    }
  }

  @Test
  void addresses_morePodsThanAPage_areAllFound() throws Exception {
    try (var server = ApiServer.start(ApiServerOptions.local(folder))) {
      for (int i = 1; i <= 101; i++) {
        pod(server, "default", "s" + i, "component: speaker", "{podIP: 10.0.0." + i + "}");
      }
      var account = new ServiceAccountClient(URI.create(server.url()), folder);

      assertThat(new SpeakerPods(account, "default", SELECTOR).list().addresses(deleted -> false))
          .hasSize(101);
    }
  }

  @Test
  void addresses_terminatingPods_areIncludedOnlyIfTheyAnswer() throws Exception {
    try (var server = ApiServer.start(ApiServerOptions.local(folder))) {
      server.applyYaml("{apiVersion: v1, kind: Namespace, metadata: {name: herald-system}}");
      for (int i = 1; i <= 3; i++) {
        // A deleted pod remains, marked as terminating, while its container runs.
        server.applyYaml(
            """
            apiVersion: v1
            kind: Pod
            metadata:
              name: speaker%1$d
              namespace: herald-system
              labels: {app.kubernetes.io/name: herald, component: speaker}
              finalizers: [herald.io/test]
            spec: {hostNetwork: true, containers: [{name: speaker, image: herald}]}
            status: {phase: Running, podIP: 10.0.0.%1$d}
            """
                .formatted(i));
      }
      server.delete("v1", "Pod", "herald-system", "speaker2");
      server.delete("v1", "Pod", "herald-system", "speaker3");
      var account = new ServiceAccountClient(URI.create(server.url()), folder);

      var asked = new ArrayList<String>();
      var addresses =
          new SpeakerPods(account, "herald-system", SELECTOR)
              .list()
              .addresses(deleted -> asked.add(deleted) && deleted.equals("10.0.0.3"));

      assertThat(addresses).containsExactly("10.0.0.1", "10.0.0.3");
      assertThat(asked).containsExactly("10.0.0.2", "10.0.0.3");
    }
  }

  @Test
  void update_lastsWhileAPodOfAnotherRevisionIsLeftToKeep() throws Exception {
    try (var server = ApiServer.start(ApiServerOptions.local(folder))) {
      var pod =
          """
          apiVersion: v1
          kind: Pod
          metadata:
            name: %1$s
            namespace: default
            labels: {app.kubernetes.io/name: herald, component: speaker, controller-revision-hash: %2$s}
            finalizers: [herald.io/test]
          spec:
            nodeName: %1$s
            containers: [{name: bgpd, image: frr}, {name: speaker, image: herald, resources: {limits: {memory: 100Mi}}}]
          status: {phase: %3$s, containerStatuses: [{name: bgpd, restartCount: 2}, {name: speaker, restartCount: 1}]}
          """;
      var pods =
          new SpeakerPods(
              new ServiceAccountClient(URI.create(server.url()), folder), "default", SELECTOR);
      server.applyYaml(pod.formatted("a", "new", "Running"));
      server.applyYaml(pod.formatted("b", "new", "Running"));
      server.applyYaml(pod.formatted("evicted", "old", "Failed"));
      assertThat(pods.list().update("a").orElseThrow().isLast()).isTrue();

      server.applyYaml(pod.formatted("c", "old", "Running"));
      assertThat(pods.list().update("a").orElseThrow().own())
          .extracting(Pod::restarts, Pod::memoryLimit)
          .containsExactly(3L, "100Mi");
      assertThat(pods.list().update("unknown")).isEmpty();

      server.delete("v1", "Pod", "default", "c");
      assertThat(pods.list().update("a").orElseThrow().isLast()).isTrue();
    }
  }

  @Test
  void addresses_tokenReplaced_theNewOneIsSent() throws Exception {
    var tokens = new ArrayList<String>();
    var certificates = Certificates.create(List.of("127.0.0.1"));
    var server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(certificates.serverContext()));
    server.createContext(
        "/api/v1/namespaces/herald-system/pods",
        exchange -> {
          tokens.add(exchange.getRequestHeaders().getFirst("Authorization"));
          boolean known = tokens.get(tokens.size() - 1).equals("Bearer second");
          byte[] body = "{\"items\": []}".getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(known ? 200 : 401, known ? body.length : -1);
          if (known) {
            exchange.getResponseBody().write(body);
          }
          exchange.close();
        });
    server.start();
    try {
      Files.writeString(folder.resolve("ca.crt"), certificates.authorityPem());
      Files.writeString(folder.resolve("token"), "first\n");
      var pods =
          new SpeakerPods(
              new ServiceAccountClient(
                  URI.create("https://127.0.0.1:" + server.getAddress().getPort()), folder),
              "herald-system",
              SELECTOR);
      assertThatIOException()
          .isThrownBy(() -> pods.list().addresses(deleted -> false))
          .withMessageContaining("answered 401: the token of the service account is not accepted");

      Files.writeString(folder.resolve("token"), "second\n");

      assertThat(pods.list().addresses(deleted -> false)).isEmpty();
      assertThat(tokens).containsExactly("Bearer first", "Bearer second");
    } finally {
      server.stop(0);
    }
  }

  @Test
  void addresses_serverCertificateFromAnotherCa_isNotTrusted() throws Exception {
    try (var server = ApiServer.start(ApiServerOptions.local(folder))) {
      var other = Certificates.create(List.of("127.0.0.1")).authorityPem();
      Files.writeString(folder.resolve("ca.crt"), other);
      var account = new ServiceAccountClient(URI.create(server.url()), folder);

      assertThatIOException()
          .isThrownBy(
              () ->
                  new SpeakerPods(account, "herald-system", SELECTOR)
                      .list()
                      .addresses(deleted -> false))
          .withMessageContaining("PKIX path");
      assertThat(server.calls().counts()).isEmpty();
    }
  }

  @Test
  void addresses_serverNeverAnswers_fails() throws Exception {
    Files.writeString(
        folder.resolve("ca.crt"), Certificates.create(List.of("127.0.0.1")).authorityPem());
    Files.writeString(folder.resolve("token"), "any");
    try (var silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      var account =
          new ServiceAccountClient(
              URI.create("https://127.0.0.1:" + silent.getLocalPort()),
              folder,
              Duration.ofMillis(200));
      long start = System.nanoTime();

      assertThatIOException()
          .isThrownBy(
              () ->
                  new SpeakerPods(account, "herald-system", SELECTOR)
                      .list()
                      .addresses(deleted -> false));

      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(TIMEOUT);
    }
  }

  @Test
  void ofPod_outsideAPod_errorNamesTheFix() {
    assertThatIOException()
        .isThrownBy(() -> ServiceAccountClient.ofPod(Map.of()))
        .withMessageContaining("KUBERNETES_SERVICE_HOST is not set")
        .withMessageContaining("herald.discovery.method");
  }

  @Test
  void ofPod_ipv6Host_isALiteralInTheUrl() throws IOException {
    var environment =
        Map.of("KUBERNETES_SERVICE_HOST", "fd00::1", "KUBERNETES_SERVICE_PORT", "6443");

    assertThat(ServiceAccountClient.ofPod(environment).server())
        .isEqualTo(URI.create("https://[fd00::1]:6443"));
  }

  private static void pod(
      ApiServer server, String namespace, String name, String label, String status) {
    server.applyYaml(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: %s, namespace: %s, labels: {app.kubernetes.io/name: herald, %s}}
        spec: {hostNetwork: true, containers: [{name: speaker, image: herald}]}
        status: %s
        """
            .formatted(name, namespace, label, status));
  }
}
