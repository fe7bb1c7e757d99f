package io.herald.speaker.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.RemoteAddress;
import akka.http.javadsl.model.headers.Authorization;
import akka.http.javadsl.model.headers.RawHeader;
import io.herald.bootstrap.keys.KeyGenerator;
import io.herald.bootstrap.keys.Keyring;
import io.herald.bootstrap.keys.SpeakerKey;
import io.herald.bootstrap.keys.SpeakerKeys;
import io.herald.speaker.testing.Loopback;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("io")
class AccessTest {
  @TempDir private Path folder;

  @Test
  void isAllowed_onlyWithAValidToken_evenOnLoopback() throws Exception {
    for (var file : KeyGenerator.generate(Instant.now()).entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    var settings =
        new Loopback().settings(Map.of("HERALD_ENCRYPTION_FOLDER", folder.toString()), 1, 1);
    try (var keys = new SpeakerKeys(settings.bootstrap())) {
      keys.open(() -> false);
      var access = new Access(keys);

      // This is a speaker's address. A pod's requests to another node arrive with the address of
      // the pod's node.
      assertThat(access.isAllowed(from("192.168.1.11"))).isFalse();
      assertThat(access.isAllowed(from("127.0.0.1"))).isFalse();
      assertThat(access.isAllowed(from("::1"))).isFalse();
      assertThat(access.isAllowed(from("192.168.1.99"))).isFalse();
      assertThat(access.isAllowed(with(from("192.168.1.99"), keys.current().token()))).isTrue();
      assertThat(access.isAllowed(with(from("192.168.1.99"), "guess"))).isFalse();
      assertThat(access.isAllowed(HttpRequest.GET("/state"))).isFalse();
      assertThat(access.isAllowed(bearing(keys.current().token()))).isTrue();
      assertThat(access.mayReadAllMetrics(bearing(keys.current().token()))).isTrue();
      assertThat(access.mayReadAllMetrics(bearing("guess"))).isFalse();
      assertThat(access.mayReadAllMetrics(from("192.168.1.11"))).isFalse();
      assertThat(access.mayReadAllMetrics(from("127.0.0.1"))).isFalse();
    }
  }

  @Test
  void tokenOfTheReplacedKey_opensOnlyTheMetrics() throws Exception {
    var previous = KeyGenerator.generate(Instant.now());
    for (var file : KeyGenerator.generate(Instant.now()).entrySet()) {
      Files.write(folder.resolve(file.getKey()), file.getValue());
    }
    Files.write(folder.resolve("previous.key"), previous.get("tls.key"));
    Files.write(folder.resolve("previous.crt"), previous.get("tls.crt"));
    Files.writeString(folder.resolve("since"), "2020-01-01T00:00:00Z");
    var settings =
        new Loopback().settings(Map.of("HERALD_ENCRYPTION_FOLDER", folder.toString()), 1, 1);
    try (var keys = new SpeakerKeys(settings.bootstrap())) {
      keys.open(() -> false);
      var access = new Access(keys);
      var request = bearing(Keyring.read(previous).newest().token());

      assertThat(access.mayReadAllMetrics(request)).isTrue();
      assertThat(access.isAllowed(request)).isFalse();
    }
  }

  @Test
  void isAllowed_withoutKeys_allowsEveryClient() throws Exception {
    var access = new Access(new SpeakerKeys(new Loopback().settings(1, 1).bootstrap()));

    assertThat(access.isAllowed(from("192.168.1.99"))).isTrue();
    assertThat(access.mayReadAllMetrics(bearing("outdated"))).isTrue();
  }

  private static HttpRequest bearing(String token) throws Exception {
    return from("192.168.1.99").addHeader(Authorization.oauth2(token));
  }

  private static HttpRequest from(String address) throws Exception {
    return HttpRequest.GET("/state")
        .addAttribute(
            AttributeKeys.remoteAddress, RemoteAddress.create(InetAddress.getByName(address)));
  }

  private static HttpRequest with(HttpRequest request, String token) {
    return request.addHeader(RawHeader.create(SpeakerKey.TOKEN_HEADER, token));
  }
}
