package io.herald.lab.apiserver;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.apiserver.json.Json;
import java.io.ByteArrayInputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the HTTP behavior that the kubectl and Java client tests do not cover. */
@Tag("actors")
class RestTest {
  private static final String SERVICES = "/api/v1/namespaces/default/services";

  @TempDir static Path folder;
  private static ApiServer server;
  private static HttpClient client;

  @BeforeAll
  static void start() throws Exception {
    server = ApiServer.start(ApiServerOptions.local(folder));
    var certificate =
        CertificateFactory.getInstance("X.509")
            .generateCertificate(
                new ByteArrayInputStream(server.authorityPem().getBytes(StandardCharsets.UTF_8)));
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("ca", certificate);
    var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(trusted);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(null, managers.getTrustManagers(), null);
    client = HttpClient.newBuilder().sslContext(tls).build();
  }

  @AfterAll
  static void stop() throws Exception {
    server.close();
  }

  private static HttpResponse<String> send(String method, String path, String type, String body)
      throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server.url() + path))
            .header("User-Agent", "rest-test")
            .method(method, BodyPublishers.ofString(body));
    if (!type.isEmpty()) {
      request.header(
          type.startsWith("accept ") ? "Accept" : "Content-Type", type.replace("accept ", ""));
    }
    return client.send(request.build(), BodyHandlers.ofString());
  }

  private static JsonNode json(HttpResponse<String> response) {
    return Json.read(response.body());
  }

  private static void create(String name) throws Exception {
    String body = Manifests.SERVICE.replace("name: nginx", "name: " + name);
    assertThat(send("POST", SERVICES, "application/yaml", body).statusCode()).isEqualTo(201);
  }

  @Test
  void objectsReadInProcess_modified_doNotAffectTheStoredObjects() {
    server.applyYaml(
        """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: copied, namespace: default}
        data: {key: before}
        """);
    var got = server.get("v1", "ConfigMap", "default", "copied").orElseThrow();
    Json.child(got, "data").put("key", "after");
    server
        .list("v1", "ConfigMap", "default")
        .forEach(node -> Json.child(node, "data").put("key", "after"));

    var again = server.get("v1", "ConfigMap", "default", "copied").orElseThrow();
    assertThat(Json.text(again, "data", "key")).isEqualTo("before");
  }

  @Test
  void path_unknown_isStatus404() throws Exception {
    JsonNode status = json(send("GET", "/apis/none/v1/things", "", ""));
    assertThat(status.path("code").asInt()).isEqualTo(404);
    assertThat(Json.text(status, "kind")).isEqualTo("Status");
  }

  /** A client that aborts while sending must not leave an empty object behind. */
  @Test
  void write_withoutBody_isStatus400_andChangesNothing() throws Exception {
    create("full");
    var before = json(send("GET", SERVICES + "/full", "", ""));
    assertThat(send("PUT", SERVICES + "/full", "application/json", "").statusCode()).isEqualTo(400);
    assertThat(send("PATCH", SERVICES + "/full", "application/merge-patch+json", "").statusCode())
        .isEqualTo(400);
    assertThat(send("POST", SERVICES, "application/json", "").statusCode()).isEqualTo(400);
    assertThat(json(send("GET", SERVICES + "/full", "", ""))).isEqualTo(before);
    assertThat(send("DELETE", SERVICES + "/full", "", "").statusCode()).isEqualTo(200);
  }

  @Test
  void service_createdTwice_isStatus409() throws Exception {
    create("twice");
    HttpResponse<String> second =
        send("POST", SERVICES, "application/yaml", Manifests.SERVICE.replace("nginx,", "twice,"));
    assertThat(second.statusCode()).isEqualTo(409);
    assertThat(Json.text(json(second), "reason")).isEqualTo("AlreadyExists");
  }

  @Test
  void name_generated_hasPrefix() throws Exception {
    String body = Manifests.SERVICE.replace("name: nginx", "generateName: web-");
    JsonNode made = json(send("POST", SERVICES, "application/yaml", body));
    assertThat(Json.text(made, "metadata", "name")).matches("web-[a-z0-9]{5}");
  }

  @Test
  void finalizer_present_keepsObjectUntilItIsRemoved() throws Exception {
    create("kept");
    String patch = "{\"metadata\":{\"finalizers\":[\"example.io/wait\"]}}";
    send("PATCH", SERVICES + "/kept", "application/merge-patch+json", patch);
    JsonNode marked = json(send("DELETE", SERVICES + "/kept", "", ""));
    assertThat(Json.text(marked, "metadata", "deletionTimestamp")).isNotEmpty();
    assertThat(send("GET", SERVICES + "/kept", "", "").statusCode()).isEqualTo(200);
    String none = "{\"metadata\":{\"finalizers\":null}}";
    send("PATCH", SERVICES + "/kept", "application/merge-patch+json", none);
    assertThat(send("GET", SERVICES + "/kept", "", "").statusCode()).isEqualTo(404);
  }

  @Test
  void watch_withInitialEvents_endsThemWithBookmark() throws Exception {
    create("watched");
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create(
                    server.url()
                        + SERVICES
                        + "?watch=1&sendInitialEvents=true&allowWatchBookmarks=true"
                        + "&resourceVersionMatch=NotOlderThan&fieldSelector=metadata.name=watched"))
            .build();
    try (Stream<String> lines = client.send(request, BodyHandlers.ofLines()).body()) {
      var events = lines.limit(2).map(Json::read).toList();
      assertThat(Json.text(events.get(0), "type")).isEqualTo("ADDED");
      assertThat(Json.text(events.get(1), "type")).isEqualTo("BOOKMARK");
      assertThat(
              events.get(1).at("/object/metadata/annotations/k8s.io~1initial-events-end").asText())
          .isEqualTo("true");
    }
  }

  @Test
  void watch_fromCompactedRevision_reportsExpired() throws Exception {
    create("old");
    String revision = json(send("GET", SERVICES, "", "")).at("/metadata/resourceVersion").asText();
    server.faults().expireHistory();
    HttpResponse<String> reply =
        send("GET", SERVICES + "?watch=1&resourceVersion=" + revision, "", "");
    assertThat(json(reply).at("/type").asText()).isEqualTo("ERROR");
    assertThat(json(reply).at("/object/code").asInt()).isEqualTo(410);
  }

  @Test
  void podStatus_patched_acceptsOnlyWhatHeraldsPolicyAllows() throws Exception {
    server.applyYaml(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: web, namespace: default}
        spec: {nodeName: k8s-node, containers: [{name: web, image: nginx}]}
        status:
          podIP: 10.244.2.2
          conditions: [{type: ContainersReady, status: "True"}, {type: Ready, status: "True"}]
        """);
    String mark = ready("False, reason: HeraldNodeIsSilent, message: no speaker hears the node");

    assertThat(patchPod("?dryRun=All", "{metadata: {annotations: {a: b}}}")).isEqualTo(422);
    assertThat(patchPod("", ready("False"))).isEqualTo(422);
    assertThat(patchPod("", "{metadata: {labels: {a: b}}, " + mark.substring(1))).isEqualTo(422);
    assertThat(patchPod("", "{metadata: {uid: another}, " + mark.substring(1))).isEqualTo(422);
    assertThat(patchPod("?dryRun=All", mark)).isEqualTo(200);
    assertThat(patchPod("", mark)).isEqualTo(200);
    JsonNode status = server.get("v1", "Pod", "default", "web").orElseThrow().path("status");
    assertThat(Json.text(status, "podIP")).isEqualTo("10.244.2.2");
    assertThat(status.path("conditions").findValuesAsText("status"))
        .containsExactly("True", "False");

    assertThat(patchPod("", mark)).as("marked already").isEqualTo(422);
    assertThat(patchPod("", ready("True, reason: null, message: null"))).isEqualTo(200);
  }

  private static String ready(String status) {
    return "{status: {conditions: [{type: Ready, status: \""
        + status.replaceFirst("(,|$)", "\"$1")
        + "}]}}";
  }

  private static int patchPod(String query, String patch) throws Exception {
    String path = "/api/v1/namespaces/default/pods/web/status" + query;
    String type = "application/strategic-merge-patch+json";
    return send("PATCH", path, type, Json.write(Json.read(patch))).statusCode();
  }

  @Test
  void calls_made_areCountedByUserAgent() throws Exception {
    send("DELETE", "/herald-lab/calls", "", "");
    send("GET", SERVICES, "", "");
    send("GET", SERVICES, "", "");
    HttpResponse<String> calls = send("GET", "/herald-lab/calls", "", "");
    JsonNode expected =
        Json.read(
            "{userAgent: rest-test, verb: list, group: '', resource: services, subresource: '',"
                + " namespace: default, name: '', count: 2}");
    assertThat(Json.MAPPER.readTree(calls.body())).contains(expected);
  }

  @Test
  void faults_requestedOverHttp_areInjected() throws Exception {
    send("POST", "/herald-lab/faults", "application/json", "{\"failNext\":1}");
    assertThat(send("GET", SERVICES, "", "").statusCode()).isEqualTo(500);
    assertThat(send("GET", SERVICES, "", "").statusCode()).isEqualTo(200);
    HttpResponse<String> wrong =
        send("POST", "/herald-lab/faults", "application/json", "{\"explode\":1}");
    assertThat(wrong.body()).contains("unknown fault").contains("known are delayMillis");
  }
}
