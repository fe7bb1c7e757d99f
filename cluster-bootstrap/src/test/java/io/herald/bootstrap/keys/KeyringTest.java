package io.herald.bootstrap.keys;

import static io.herald.bootstrap.testing.Keys.FIRST;
import static io.herald.bootstrap.testing.Keys.SECOND;
import static io.herald.bootstrap.testing.Keys.THEN;
import static io.herald.bootstrap.testing.Keys.THIRD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.herald.bootstrap.testing.Keys;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("io")
@Tag("slow")
class KeyringTest {
  /** Times are in minutes since the second key was created. */
  @ParameterizedTest
  @CsvSource({
    "0, first, second+first",
    "14, first, second+first",
    "16, second, second+first",
    "23, second, second+first",
    "25, second, second"
  })
  void nextKey_isAcceptedBeforeItIsUsed_andTheOldOneForAWhileAfter(
      int minutes, String used, String accepted) throws IOException {
    Keyring keyring = Keyring.read(Keyring.next(SECOND, FIRST, THEN));
    Instant now = THEN.plusSeconds(60L * minutes);

    assertThat(name(keyring.current(now))).isEqualTo(used);
    assertThat(keyring.accepted(now).stream().map(KeyringTest::name).toList())
        .isEqualTo(List.of(accepted.split("\\+")));
    assertThat(keyring.trusted(now)).hasSize(accepted.contains("+") ? 2 : 1);
  }

  /**
   * The first key is revoked, and the revocation is repeated once or several times some minutes
   * later. All speakers continue with a key that they all have, and the first key is refused after
   * half an hour.
   */
  @ParameterizedTest
  @CsvSource({"1", "6", "14", "5 10", "6 12", "1 2 3 4 5 6 7 8"})
  void revokedAgain_theKeyInUseStays_andIsRefusedAfterHalfAnHour(String minutes)
      throws IOException {
    Map<String, byte[]> files = Keyring.next(SECOND, FIRST, THEN);
    SpeakerKey first = key(FIRST);
    for (String again : minutes.split(" ")) {
      Instant now = THEN.plusSeconds(60L * Integer.parseInt(again));
      files =
          Keyring.next(files.get("tls.key") == THIRD.get("tls.key") ? SECOND : THIRD, files, now);

      assertThat(Keyring.read(files).current(now)).isEqualTo(first);
      assertThat(Keyring.read(files).current(now.plusSeconds(300))).isEqualTo(first);
    }
    Keyring last = Keyring.read(files);
    assertThat(last.accepted(THEN.plusSeconds(60 * 23))).contains(first);
    assertThat(last.accepted(THEN.plusSeconds(60 * 25))).containsExactly(last.newest());
  }

  /**
   * An operator who wants to revoke the key deletes the Secret every few minutes. All speakers can
   * still keep up.
   */
  @Test
  void revokedRepeatedly_noSpeakerUsesAKeyThatOthersHaveNotRead() throws IOException {
    Map<String, byte[]> files = Keyring.next(SECOND, FIRST, THEN);
    for (int minute = 4; minute < 60; minute += 4) {
      Instant now = THEN.plusSeconds(60L * minute);
      SpeakerKey before = Keyring.read(files).current(now);
      files = Keyring.next(minute % 8 == 0 ? SECOND : THIRD, files, now);
      assertThat(Keyring.read(files).current(now.plusSeconds(300))).isEqualTo(before);
    }
  }

  /** The speakers switch keys a few seconds apart, and must be able to communicate in between. */
  @ParameterizedTest
  @CsvSource({"1", "6", "14", "5 10", "6 12 18", "6 12 18 22"})
  void revokedAgain_theOldKeyIsStillAccepted_whenTheNewOneIsFirstUsed(String minutes)
      throws IOException {
    Map<String, byte[]> files = Keyring.next(SECOND, FIRST, THEN);
    for (String again : minutes.split(" ", -1)) {
      files = Keyring.next(THIRD, files, THEN.plusSeconds(60L * Integer.parseInt(again)));
    }
    Keyring last = Keyring.read(files);

    assertThat(last.accepted(last.since().plusSeconds(59))).contains(key(FIRST));
  }

  /**
   * Times are in seconds since the second key was created. It is used from 900, and is the only key
   * from 1440.
   */
  @ParameterizedTest
  @CsvSource({"0, 300", "800, 100", "900, 0", "901, 300", "1400, 40", "1441, 300"})
  void timeUntilNextChange_endsWithTheNextChange(int now, int seconds) throws IOException {
    Keyring keyring = Keyring.read(Keyring.next(SECOND, FIRST, THEN));

    assertThat(keyring.timeUntilNextChange(THEN.plusSeconds(now), Duration.ofMinutes(5)))
        .hasSeconds(seconds);
  }

  /** The key was created by a node whose clock was months ahead. */
  @Test
  void keyDatedFarInTheFuture_isReplaced_andTheOneInUseStays() throws IOException {
    Map<String, byte[]> files = Keyring.next(SECOND, FIRST, THEN.plusSeconds(100 * 86_400));
    assertThat(Keyring.read(files).isDueForRotation(THEN)).isTrue();

    Keyring next = Keyring.read(Keyring.next(THIRD, files, THEN));

    assertThat(next.current(THEN)).isEqualTo(key(FIRST));
    assertThat(next.accepted(THEN.plusSeconds(1800))).containsExactly(key(THIRD));
    assertThat(next.isDueForRotation(THEN)).isFalse();
  }

  /** The certificate authority also signed the revoked key. */
  @Test
  void authority_isNoLongerTrusted_onceTheKeysAreKnown(@TempDir Path folder) throws Exception {
    List<Map<String, byte[]>> issued = Keys.issued(folder);
    Keyring fresh = Keyring.read(issued.get(1));
    Instant made = fresh.newest().certificate().getNotBefore().toInstant();

    assertThat(fresh.trusted(made)).hasSize(2);
    assertThat(fresh.trusted(made.plusSeconds(1800))).containsExactly(fresh.newest().certificate());
    Keyring next = Keyring.read(Keyring.next(issued.get(1), issued.get(0), THEN));
    assertThat(next.trusted(THEN))
        .containsExactlyInAnyOrder(
            key(issued.get(0)).certificate(), key(issued.get(1)).certificate());
  }

  @Test
  void mismatchedKeyAndCertificate_areReported() {
    Map<String, byte[]> mixed = new HashMap<>(FIRST);
    mixed.put("tls.key", SECOND.get("tls.key"));

    assertThatIOException()
        .isThrownBy(() -> Keyring.read(mixed))
        .withMessage("tls.crt and tls.key: the private key does not match the certificate");
  }

  private static String name(SpeakerKey key) {
    return Stream.of("first", "second")
        .filter(name -> key.equals(key(name.equals("first") ? FIRST : SECOND)))
        .findFirst()
        .orElseThrow();
  }

  private static SpeakerKey key(Map<String, byte[]> files) {
    try {
      return Keyring.read(files).newest();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  /** The issuer of the certificates in a mounted Secret does not keep the previous key. */
  @Test
  void externallyIssuedKey_changed_isUsedOnceAllSpeakersHaveIt() throws IOException {
    Instant noticed = THEN.plusSeconds(86_400);
    Keyring before = Keyring.read(FIRST);

    Keyring after = Keyring.read(SECOND).completedFrom(before, noticed);
    Keyring later = Keyring.read(SECOND).completedFrom(after, noticed.plusSeconds(60));

    for (Keyring keyring : List.of(after, later)) {
      assertThat(keyring.current(noticed)).isEqualTo(before.newest());
      assertThat(keyring.accepted(noticed)).hasSize(2);
      assertThat(keyring.current(noticed.plus(Keyring.PROPAGATION))).isEqualTo(keyring.newest());
    }
  }

  @Test
  void invalidKeyFiles_areReported() {
    Map<String, byte[]> without = new HashMap<>(FIRST);
    without.remove("tls.key");
    assertThatIOException()
        .isThrownBy(() -> Keyring.read(without))
        .withMessage("there is no tls.key");

    Map<String, byte[]> old = new HashMap<>(FIRST);
    old.put(
        "tls.key",
        "-----BEGIN RSA PRIVATE KEY-----\nAA==\n-----END".getBytes(StandardCharsets.US_ASCII));
    assertThatIOException()
        .isThrownBy(() -> Keyring.read(old))
        .withMessageContaining(
            "tls.crt and tls.key: the private key must be in PEM, encoded as PKCS #8");

    Map<String, byte[]> time = new HashMap<>(FIRST);
    time.put("since", "tomorrow".getBytes(StandardCharsets.US_ASCII));
    assertThatIOException()
        .isThrownBy(() -> Keyring.read(time))
        .withMessageContaining("\"tomorrow\" is not a timestamp such as 2030-01-31T12:00:00Z");
  }

  @Test
  void signatures_areValidOnlyForTheirKeyAndText() throws IOException {
    SpeakerKey first = Keyring.read(FIRST).newest();
    SpeakerKey second = Keyring.read(SECOND).newest();

    assertThat(first.verifies("text", first.sign("text"))).isTrue();
    assertThat(first.verifies("other", first.sign("text"))).isFalse();
    assertThat(second.verifies("text", first.sign("text"))).isFalse();
    assertThat(first.isToken(first.token())).isTrue();
    assertThat(first.isToken(second.token())).isFalse();
    assertThat(first.isToken("")).isFalse();
    assertThat(first.toString()).doesNotContain("PRIVATE");
  }

  /**
   * Two nodes see a newly issued key a minute apart. The node that sees it later must not undo the
   * change.
   */
  @Test
  void keyring_yieldsToAnIssuedKey_unlessItIsOlder(@TempDir Path folder) throws Exception {
    List<Map<String, byte[]>> issued = Keys.issued(folder);
    SpeakerKey first = key(issued.get(0));
    SpeakerKey second = key(issued.get(1));

    assertThat(Keyring.read(issued.get(0)).isReplacedBy(second)).isTrue();
    assertThat(Keyring.read(issued.get(1)).isReplacedBy(first)).isFalse();
    assertThat(Keyring.read(issued.get(1)).isReplacedBy(second)).isFalse();
    assertThat(Keyring.read(Keys.SECOND).isReplacedBy(first)).as("made by a speaker").isTrue();
  }
}
