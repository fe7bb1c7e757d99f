package io.herald.bootstrap.keys;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Generates the key that the speakers share by running the JDK's {@code keytool}, because Java has
 * no API for creating certificates.
 */
public final class KeytoolGenerator {
  private static final String NAME = "speaker";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss").withZone(ZoneOffset.UTC);

  /**
   * The validity of a generated certificate. Keys are rotated much sooner ({@code
   * Keyring.RENEW_AFTER}), but a key must keep working if its rotation fails.
   */
  private static final String VALIDITY_DAYS = "3650";

  private static final long KEYTOOL_TIMEOUT_SECONDS = 60;

  private KeytoolGenerator() {}

  /**
   * Generates a key and a self-signed certificate, and returns them as the files of a Kubernetes
   * TLS Secret, by name.
   *
   * @param since the start of the certificate's validity
   * @param folder the directory for temporary files
   */
  public static Map<String, byte[]> generate(Instant since, Path folder) throws IOException {
    Path store = folder.resolve("new-key.p12");
    byte[] random = new byte[16];
    new SecureRandom().nextBytes(random);
    String password = HexFormat.of().formatHex(random);
    Files.createDirectories(folder);
    Files.deleteIfExists(store);
    try {
      run(store, password, since);
      return read(store, password);
    } catch (GeneralSecurityException e) {
      throw new IOException("keytool could not generate a key: " + e.getMessage(), e);
    } finally {
      Files.deleteIfExists(store);
    }
  }

  private static void run(Path store, String password, Instant since) throws IOException {
    var command =
        new ProcessBuilder(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-Xmx32m",
                "-J-XX:+UseSerialGC",
                "-J-XX:TieredStopAtLevel=1",
                "-J-Duser.timezone=UTC",
                "-genkeypair",
                "-alias",
                NAME,
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-dname",
                "CN=herald-speaker",
                "-startdate",
                TIME.format(since),
                "-validity",
                VALIDITY_DAYS,
                "-storetype",
                "PKCS12",
                "-keystore",
                store.toString(),
                "-storepass:env",
                "PASSWORD"));
    command.environment().put("PASSWORD", password);
    Process keytool = command.redirectErrorStream(true).start();
    keytool.getOutputStream().close();
    awaitSuccess(keytool);
  }

  /** Waits for {@code keytool} to succeed, and kills it after {@link #KEYTOOL_TIMEOUT_SECONDS}. */
  static void awaitSuccess(Process keytool) throws IOException {
    try {
      // The output is a few lines, which fit into the pipe, so it can be read after the wait.
      if (!keytool.waitFor(KEYTOOL_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        keytool.destroyForcibly();
        throw new IOException(
            "keytool did not generate a key within " + KEYTOOL_TIMEOUT_SECONDS + " s");
      }
      if (keytool.exitValue() != 0) {
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        throw new IOException("keytool could not generate a key: " + output.strip());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private static Map<String, byte[]> read(Path file, String password)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(file)) {
      store.load(in, password.toCharArray());
    }
    byte[] certificate = pem("CERTIFICATE", store.getCertificate(NAME).getEncoded());
    byte[] key = pem("PRIVATE KEY", store.getKey(NAME, password.toCharArray()).getEncoded());
    return Map.of("tls.crt", certificate, "tls.key", key, "ca.crt", certificate);
  }

  private static byte[] pem(String what, byte[] bytes) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    return "-----BEGIN %s-----%n%s%n-----END %s-----%n"
        .formatted(what, text, what)
        .getBytes(StandardCharsets.US_ASCII);
  }
}
