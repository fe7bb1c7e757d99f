package io.herald.bootstrap.testing;

import io.herald.bootstrap.keys.KeyGenerator;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Keys for tests. Generating a key takes a second, so all tests share these. */
public final class Keys {
  /** The time at which {@link #FIRST} is first used. */
  public static final Instant THEN = Instant.parse("2026-01-01T00:00:00Z");

  /** The files of one key. */
  public static final Map<String, byte[]> FIRST = make(THEN);

  /** The files of a second key, which is used an hour later. */
  public static final Map<String, byte[]> SECOND = make(THEN.plusSeconds(3600));

  /** The files of a third key. */
  public static final Map<String, byte[]> THIRD = make(THEN);

  private static final String PASSWORD = "password";

  /** A JVM option for keytool, which exits before the optimizing compiler pays off. */
  public static final String QUICK = "-J-XX:TieredStopAtLevel=1";

  private Keys() {}

  private static Map<String, byte[]> make(Instant since) {
    return KeyGenerator.generate(since);
  }

  /**
   * Returns two keys with certificates from one authority, as after a renewal. Both have long been
   * in use.
   *
   * @param folder the folder for intermediate files
   */
  public static List<Map<String, byte[]>> issued(Path folder) throws IOException {
    Path store = folder.resolve("authority.p12");
    keytool(store, "authority", "-ext bc:c");
    List<Map<String, byte[]>> issued = new ArrayList<>();
    for (int day = 1; day <= 2; day++) {
      String name = "speaker-" + day;
      keytool(store, name, "-signer authority -startdate 2026/01/0" + day);
      issued.add(files(store, name));
    }
    return issued;
  }

  private static Map<String, byte[]> files(Path store, String name) throws IOException {
    try {
      KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
      return Map.of(
          "tls.key",
          pem("PRIVATE KEY", keys.getKey(name, PASSWORD.toCharArray()).getEncoded()),
          "tls.crt",
          pem("CERTIFICATE", keys.getCertificate(name).getEncoded()),
          "ca.crt",
          pem("CERTIFICATE", keys.getCertificate("authority").getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  private static byte[] pem(String what, byte[] bytes) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(what, Base64.getMimeEncoder().encodeToString(bytes), what)
        .getBytes(StandardCharsets.US_ASCII);
  }

  private static void keytool(Path store, String name, String more) throws IOException {
    String command =
        "%s/bin/keytool %s -genkeypair -alias %s -dname CN=%s -keyalg EC -storepass %s -keystore %s %s"
            .formatted(System.getProperty("java.home"), QUICK, name, name, PASSWORD, store, more);
    TestProcess.of(command.split(" ")).run().orThrow();
  }

  public static Path write(Path folder, Map<String, byte[]> files) throws IOException {
    Files.createDirectories(folder);
    for (var file : files.entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    return folder;
  }
}
