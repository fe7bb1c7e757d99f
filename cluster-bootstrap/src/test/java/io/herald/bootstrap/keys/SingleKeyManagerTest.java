package io.herald.bootstrap.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.bootstrap.testing.Keys;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("io")
@Tag("slow")
class SingleKeyManagerTest {
  private static final char[] PASSWORD = "changeit".toCharArray();

  @TempDir private Path folder;

  /** The certificate issuer chooses the algorithm. */
  @ParameterizedTest
  @CsvSource({"EC, TLSv1.2", "EC, TLSv1.3", "RSA, TLSv1.2", "RSA, TLSv1.3"})
  void managers_bothSidesPresentTheCertificate(String algorithm, String protocol) throws Exception {
    var store = store(algorithm);
    var certificate = (X509Certificate) store.getCertificate("own");
    var key = new SpeakerKey((PrivateKey) store.getKey("own", PASSWORD), List.of(certificate));
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusting(certificate));
    var context = SSLContext.getInstance("TLS");
    context.init(SingleKeyManager.managers(key), trust.getTrustManagers(), null);

    var loopback = InetAddress.getLoopbackAddress();
    try (var server =
            (SSLServerSocket) context.getServerSocketFactory().createServerSocket(0, 1, loopback);
        var client = (SSLSocket) context.getSocketFactory().createSocket()) {
      server.setNeedClientAuth(true);
      server.setEnabledProtocols(new String[] {protocol});
      var seen = CompletableFuture.supplyAsync(() -> accept(server));
      client.connect(server.getLocalSocketAddress());
      client.startHandshake();

      assertThat(client.getSession().getPeerCertificates()).containsExactly(certificate);
      assertThat(seen.get()).isEqualTo(certificate);
    }
  }

  private static Object accept(SSLServerSocket server) {
    try (var accepted = (SSLSocket) server.accept()) {
      accepted.startHandshake();
      return accepted.getSession().getPeerCertificates()[0];
    } catch (IOException e) {
      return e;
    }
  }

  private KeyStore store(String algorithm) throws Exception {
    var file = folder.resolve("store");
    var keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    var line =
        List.of(
            keytool,
            Keys.QUICK,
            "-genkeypair",
            "-alias",
            "own",
            "-dname",
            "CN=test",
            "-keyalg",
            algorithm,
            "-storetype",
            "PKCS12",
            "-storepass",
            new String(PASSWORD),
            "-keystore",
            file.toString());
    TestProcess.of(line).run().orThrow();
    var store = KeyStore.getInstance("PKCS12");
    try (var in = Files.newInputStream(file)) {
      store.load(in, PASSWORD);
    }
    return store;
  }

  private static KeyStore trusting(X509Certificate certificate) throws Exception {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("other", certificate);
    return store;
  }
}
