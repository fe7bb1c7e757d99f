package io.herald.model.redaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests passwords in every form in which a user may have written one. */
class SecretTextTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        // YAML
        "password: hunter2",
        "password: my hunter2, and more",
        "password: \"hunter2\"",
        "password: \"a\\\"hunter2\"",
        "password: 'it''s hunter2'",
        "password: |-\n  hunter2\nmy-asn: 1",
        "password: >\n\n  a\n  hunter2",
        "password:\n  hunter2",
        "passwords:\n- hunter2\n- another hunter2",
        "peers:\n- password: |\n    hunter2\n  my-asn: 1",
        "password: two\n  lines hunter2",
        "password: \"two\n  lines hunter2\"",
        "- {peer-address: 10.0.0.1, password: hunter2, my-asn: 1}",
        // JSON, also within JSON
        "{\"password\":\"hunter2\",\"a\":1}",
        "{\"password\" : \"hunter2\"}",
        "{\"log\":\"{\\\"password\\\":\\\"hunter2\\\"}\"}",
        "{\"bgpPassword\":{\"value\":\"hunter2\"}}",
        "{\"passwords\":[\"hunter2\"]}",
        // FRR and routers
        " neighbor 172.30.0.3 password hunter2",
        "password 8 hunter2",
        "enable password hunter2",
        "enable secret 5 $1$hunter2",
        " ip ospf authentication-key hunter2",
        " ip ospf message-digest-key 1 md5 hunter2",
        " key-string hunter2",
        // command lines and variables
        "--password hunter2",
        "--password=hunter2",
        "curl --token hunter2 x",
        "HERALD_PASSWORD=hunter2 herald",
        "PGPASSWORD='a'\"hunter2\"",
        "export DB_PASS=hunter2",
        "API_KEY=hunter2",
        // URLs and HTTP
        "https://admin:hunter2@example.org/x",
        "postgres://u:a@hunter2@db/x",
        "https://hunter2@git.example.org",
        "?access_token=hunter2&x=1",
        "password%3Dhunter2",
        "Authorization: Basic hunter2",
        "Bearer hunter2",
        "-----BEGIN RSA PRIVATE KEY-----\nhunter2\n-----END RSA PRIVATE KEY-----\n",
        "private_key: hunter2",
      })
  void secret_inAnyForm_isRedacted(String text) {
    assertThat(SecretText.redact(text)).doesNotContain("hunter2").contains("(left out)");
    assertThat(SecretText.redact("before\n" + text + "\nafter: 1\n"))
        .startsWith("before\n")
        .doesNotContain("hunter2");
    String base64 =
        Base64.getEncoder().encodeToString((text + "\n").getBytes(StandardCharsets.UTF_8));
    assertThat(SecretText.redact("x: " + base64)).isEqualTo("x: (left out)");
    assertThat(SecretText.redact("config=" + base64 + " x")).isEqualTo("config=(left out) x");
    assertThat(SecretText.redact(base64 + "\n")).doesNotContain(base64.substring(0, 12));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "peers:\n- peer-address: 10.0.0.1\n  peer-asn: 64512\n",
        "Secret \"bgp\" has no key \"password\"; create it with the key password, in this namespace",
        "the password is not 1 to 80 printable ASCII characters without spaces; mend it",
        "there is no Secret herald-system/herald-speakers",
        "passwordSecret={name=bgp}, next",
        "{\"passwordSecret\":{\"name\":\"bgp\"},\"peerPort\":179}",
        "secretName: bgp",
        "akka://herald@192.168.1.210:7946 up, akka://herald@192.168.1.211:7946 up",
        "one pass of allocation took 3 ms",
        "image sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef",
        "io.herald.configuration.ActiveConfiguration",
        "a\n\n  b\nc",
      })
  void usefulText_isKept(String text) {
    assertThat(SecretText.redact(text)).isEqualTo(text);
  }

  @Test
  void textAfterASecretValue_isKept() {
    assertThat(SecretText.redact("a: 1\npassword: |-\n  hunter2\n\nmy-asn: 1\n"))
        .isEqualTo("a: 1\npassword: (left out)\nmy-asn: 1\n");
    assertThat(SecretText.redact("{\"password\":\"hunter2\",\"peerPort\":179}"))
        .isEqualTo("{\"password\":\"(left out)\",\"peerPort\":179}");
  }
}
