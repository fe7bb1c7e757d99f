package io.herald.bootstrap.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyGeneratorTest {

  /** A certificate encodes the years from 2050 on in another format. */
  @ParameterizedTest
  @ValueSource(strings = {"2027-01-04T10:20:30Z", "2045-06-01T00:00:00Z"})
  void generate_givesASelfSignedCertificate_validForTenYears(Instant since)
      throws IOException, GeneralSecurityException {
    Map<String, byte[]> files = KeyGenerator.generate(since);

    X509Certificate certificate = certificate(files);
    certificate.verify(certificate.getPublicKey());
    assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("CN=herald-speaker");
    assertThat(certificate.getNotBefore().toInstant()).isEqualTo(since);
    assertThat(certificate.getNotAfter().toInstant()).isEqualTo(since.plus(Duration.ofDays(3650)));
    assertThat(files.get("ca.crt")).isEqualTo(files.get("tls.crt"));
  }

  @Test
  void generate_twice_givesDifferentSerialNumbers() throws IOException {
    assertThat(certificate(KeyGenerator.generate(Instant.EPOCH)).getSerialNumber())
        .isNotEqualTo(certificate(KeyGenerator.generate(Instant.EPOCH)).getSerialNumber());
  }

  private static X509Certificate certificate(Map<String, byte[]> files) throws IOException {
    return SpeakerKey.read(files.get("tls.key"), files.get("tls.crt")).certificate();
  }
}
