package io.herald.kubernetes.client;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonObject;
import io.herald.kubernetes.FakeApiServer;
import io.kubernetes.client.openapi.ApiException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests HTTPS with every static credential, without the excluded dependencies of the client library
 * (BouncyCastle, Jackson, protobuf and others).
 */
@Tag("io")
public class ApiConnectionTlsTest {

  private static final char[] PASSWORD = "secret".toCharArray();

  @TempDir Path directory;
  private FakeApiServer server;

  @BeforeEach
  void start() throws Exception {
    server = new FakeApiServer(0, serverTls());
  }

  @AfterEach
  void stop() {
    server.close();
  }

  public static byte[] resource(String name) throws IOException {
    try (InputStream in = ApiConnectionTlsTest.class.getResourceAsStream("/tls/" + name)) {
      return in.readAllBytes();
    }
  }

  public static SSLContext serverTls() throws Exception {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = ApiConnectionTlsTest.class.getResourceAsStream("/tls/server.p12")) {
      store.load(in, PASSWORD);
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keys.init(store, PASSWORD);
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry(
        "ca",
        java.security.cert.CertificateFactory.getInstance("X.509")
            .generateCertificate(new java.io.ByteArrayInputStream(resource("ca.crt"))));
    TrustManagerFactory trust =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return context;
  }

  private Path kubeconfig(String user, boolean trusted) throws IOException {
    String ca =
        trusted
            ? "certificate-authority-data: " + base64("ca.crt")
            : "certificate-authority-data: " + base64("rsa.crt");
    return Files.writeString(
        directory.resolve("config"),
        """
        apiVersion: v1
        kind: Config
        current-context: test
        clusters:
        - name: c
          cluster:
            server: %s
            %s
        users:
        - name: u
          user:
        %s
        contexts: [{name: test, context: {cluster: c, user: u}}]
        """
            .formatted(server.url(), ca, user.indent(4)));
  }

  static String base64(String resource) throws IOException {
    return Base64.getEncoder().encodeToString(resource(resource));
  }

  private static JsonObject list(ApiConnection connection) throws ApiException {
    return connection.get("/api/v1/nodes", Map.of(), TIMEOUT);
  }

  private void connects(String user) throws Exception {
    try (ApiConnection connection = ApiConnection.open(Kubeconfig.at(kubeconfig(user, true)))) {
      assertThat(list(connection).has("items")).isTrue();
    }
  }

  @Test
  void token_inKubeconfig_isSent() throws Exception {
    connects("token: abc");
    assertThat(server.callers).contains("Bearer abc");
  }

  @Test
  void tokenFile_relativeAndWithAFinalNewline_isSent() throws Exception {
    Files.writeString(directory.resolve("token"), "from-file\n");
    connects("tokenFile: token");
    assertThat(server.callers).contains("Bearer from-file");
  }

  @Test
  void tokenFile_missing_errorNamesIt() {
    assertThatThrownBy(() -> connects("tokenFile: absent"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(directory.resolve("absent") + ", which does not exist");
  }

  @Test
  void tokenAndClientCertificate_areBothSent() throws Exception {
    connects(
        "token: abc\nclient-certificate-data: %s\nclient-key-data: %s"
            .formatted(base64("ec.crt"), base64("ec-sec1.key")));
    assertThat(server.callers).contains("Bearer abc", "CN=ec-user");
  }

  @ParameterizedTest
  @CsvSource({
    "rsa.crt, rsa-pkcs1.key, CN=rsa-user",
    "rsa.crt, rsa-pkcs8.key, CN=rsa-user",
    "ec.crt, ec-sec1.key, CN=ec-user",
    "ec.crt, ec-pkcs8.key, CN=ec-user",
    "ec384.crt, ec384-sec1.key, CN=ec384-user"
  })
  void clientCertificate_everyFormOfKey_isPresented(String chain, String key, String name)
      throws Exception {
    connects(
        "client-certificate-data: %s\nclient-key-data: %s".formatted(base64(chain), base64(key)));
    assertThat(server.callers).contains(name);
  }

  @Test
  void clientCertificate_inFilesBesideKubeconfig_isPresented() throws Exception {
    Files.write(directory.resolve("c.crt"), resource("ec.crt"));
    Files.write(directory.resolve("c.key"), resource("ec-sec1.key"));
    connects("client-certificate: c.crt\nclient-key: c.key");
    assertThat(server.callers).contains("CN=ec-user");
  }

  @Test
  void clientKey_garbage_errorNamesFileAndField() throws Exception {
    String garbage = Base64.getEncoder().encodeToString("garbage".getBytes(StandardCharsets.UTF_8));
    Path file =
        kubeconfig(
            "client-certificate-data: %s\nclient-key-data: %s"
                .formatted(base64("rsa.crt"), garbage),
            true);
    assertThatThrownBy(() -> ApiConnection.open(Kubeconfig.at(file)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file.toString())
        .hasMessageContaining("client-key");
  }

  @Test
  void serverCertificate_ofAnotherAuthority_isRefused() throws Exception {
    try (ApiConnection connection =
        ApiConnection.open(Kubeconfig.at(kubeconfig("token: abc", false)))) {
      assertThatThrownBy(() -> list(connection))
          .isInstanceOfSatisfying(
              ApiException.class,
              e -> {
                assertThat(ApiProblem.of(e).kind()).isEqualTo(ApiProblem.Kind.UNREACHABLE);
                assertThat(ApiProblem.of(e).message()).contains("signed by an unknown authority");
              });
    }
    assertThat(server.callers).isEmpty();
  }

  @Test
  void kubeconfig_missingOrNotYaml_errorNamesFile() throws Exception {
    Path missing = directory.resolve("missing");
    assertThatThrownBy(() -> ApiConnection.open(Kubeconfig.at(missing)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(missing.toString());
    Path broken = Files.writeString(directory.resolve("broken"), "::: no\n\t- yaml");
    assertThatThrownBy(() -> ApiConnection.open(Kubeconfig.at(broken)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(broken.toString());
  }
}
