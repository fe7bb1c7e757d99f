package io.herald.commands.bundle;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import io.herald.model.json.Json;
import io.herald.model.testing.CpuLimit;
import io.herald.model.testing.TestProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which cluster data a report includes, and which is redacted. */
@Tag("io")
@Tag("slow")
class RedactionTest {

  private final Redaction redaction = new Redaction();

  @Test
  void object_keepsRelevantFields_andDropsPrivateOnes() {
    JsonObject object =
        Json.parse(
            """
            {"metadata": {"name": "web", "managedFields": [{"manager": "hidden"}],
              "annotations": {"metallb.io/address-pool": "lan", "team.example/owner": "hidden"}},
             "spec": {"password": "hidden", "passwordSecret": {"name": "bgp"},
              "secretName": "bgp",
              "containers": [{"env": [
                {"name": "HERALD_LOG_LEVEL", "value": "hidden"},
                {"name": "NODE", "valueFrom": {"fieldRef": {"fieldPath": "spec.nodeName"}}}]}],
              "template": {"metadata": {"annotations": {"other": "hidden"}}}},
             "data": {"config": "peers:\\n- password: hidden\\n  peer-address: 10.0.0.1\\n"}}
            """);

    assertThat(redaction.object(object).toString())
        .doesNotContain("hidden")
        .contains("web", "metallb.io/address-pool=lan", "passwordSecret={name=bgp}")
        .contains("secretName=bgp", "HERALD_LOG_LEVEL", "spec.nodeName")
        .contains("peer-address: 10.0.0.1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'spec': {'password': 1234567}}",
        "{'spec': {'credentials': {'user': '1234567', 'more': ['1234567']}}}",
        "{'args': ['--password', '1234567']}",
        "{'args': ['--password', '-1234567']}",
        "{'args': ['--auth-key=1234567']}",
        "{'command': ['redis', '-a', '1234567']}",
        "{'command': ['mysql', '-p1234567']}",
        "{'command': ['sh', '-c', 'login admin 1234567']}",
        "{'env': [{'name': 'X', 'value': '1234567'}]}",
        "{'data': {'url': 'https://admin:1234567@example.org'}}",
        "{'binaryData': {'config': 'MTIzNDU2Nw=='}}",
        "{'metadata': {'name': 'bgpextras'}, 'data': {'extras': 'router bgp 1\\n key 1234567'}}",
      })
  void object_withAPasswordAnywhere_dropsIt(String json) {
    assertThat(redaction.object(Json.parse(json.replace('\'', '"'))).toString())
        .contains("(left out)")
        .doesNotContain("1234567", "MTIz");
  }

  /** A tenant's Service may be as large as the API server allows, and there may be thousands. */
  @Test
  void object_oversized_isTruncated() {
    String text = "x".repeat(200_000);
    Map<String, Object> labels = new HashMap<>();
    IntStream.range(0, 50_000).forEach(i -> labels.put("label-" + i, "y"));
    JsonObject object =
        Json.object(
            Map.of("metadata", Map.of("labels", labels), "metadata2", Map.of("text", text)));

    assertThat(redaction.object(object).toString().length())
        .isLessThan(3 * Redaction.MAX_OBJECT_CHARACTERS);
    assertThat(redaction.state(object).toString()).contains(text, "label-49999");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "client 192.168.1.77 asked           | client (left out) asked",
        "announcing 192.168.1.210 on eth0    | announcing 192.168.1.210 on eth0",
        "peer fe80::77 and fd01::1           | peer (left out) and fd01::1",
        "connected to 192.168.1.77:443       | connected to (left out):443",
        "listening on 0.0.0.0                | listening on 0.0.0.0",
        "at 14:12:07.001 MAC 02:00:00:00:00:0a | at 14:12:07.001 MAC 02:00:00:00:00:0a",
        "mail ann.smith@mail.example.org now | mail (left out) now",
        "akka://herald@192.168.1.210:7946 up | akka://herald@192.168.1.210:7946 up",
        "token=abc.def-1 sent                | token=(left out)",
        "version 0.8.0 in 2 s                | version 0.8.0 in 2 s",
      })
  void log_keepsTheAddressesOfNodesAndServicesOnly(String line, String expected) {
    redaction.allowAddressesIn("ingress: [{ip: 192.168.1.210}, {ip: \"fd01::1\"}]");
    assertThat(redaction.log(line)).isEqualTo(expected);
  }

  @Test
  void archive_isReadByTar(@TempDir Path folder) throws IOException, InterruptedException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarGz archive = new TarGz(bytes, Instant.EPOCH)) {
      archive.add("herald/a.txt", "x".repeat(512));
      archive.add("herald/b/ü.txt", "grün\n");
    }
    Path file = Files.write(folder.resolve("a.tar.gz"), bytes.toByteArray());
    TestProcess.of("tar", "xzf", file.toString()).in(folder).run().orThrow();

    assertThat(folder.resolve("herald/a.txt")).hasContent("x".repeat(512));
    assertThat(folder.resolve("herald/b/_.txt")).hasContent("grün\n");
  }

  /**
   * Any user may write an annotation of 256 KB, on which an inefficient pattern can take an hour.
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "a",
        "password",
        "password ",
        "secret ",
        "secret \"",
        "secret=\"",
        "password='",
        "-",
        " ",
        "\n",
        "a.",
        "a@",
        "a@a.",
        "1.",
        ":",
        "a:",
        "://",
        "://a@",
        "eyJ",
        "eyJa.",
        "QUJD",
        "cGFzc3dvcmQ6IHg",
        "\\",
        "\\\"",
        "-----BEGIN ",
        "{name=",
        "token 1a",
        "a: |\n "
      })
  @CpuLimit(seconds = 20)
  void runningTime_dependsOnlyOnTheLength(String part) {
    String text = part.repeat(500_000 / part.length());
    Redaction redaction = new Redaction();

    assertThat(redaction.log(text)).isNotEmpty();
  }
}
