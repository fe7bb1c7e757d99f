package io.herald.commands.ui;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("io")
class PageServerTest {
  private final HttpClient http = HttpClient.newHttpClient();

  /** The release that the cluster serves, or an empty string while the API server is down. */
  private final AtomicReference<String> release = new AtomicReference<>("old");

  private String read(String path) throws IOException {
    if (release.get().isEmpty()) {
      throw new IOException("refused");
    }
    return release.get() + " " + path;
  }

  private String get(PageServer server, String path) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(server.url() + path));
    var answer =
        http.send(request.timeout(Duration.ofSeconds(30)).build(), BodyHandlers.ofString());
    return answer.statusCode() + " " + answer.body().strip();
  }

  @Test
  void reloadWithoutTheApiServer_getsThePage_butNoOldData() throws Exception {
    try (var server = PageServer.open(0, this::read)) {
      server.load();
      assertThat(get(server, "/cluster")).isEqualTo("200 old cluster");

      release.set("");
      assertThat(get(server, "/?find=web")).isEqualTo("200 old");
      assertThat(get(server, "/page.js")).isEqualTo("200 old page.js");
      assertThat(get(server, "/cluster")).isEqualTo("502 refused");

      release.set("new");
      assertThat(get(server, "/cluster")).isEqualTo("200 new cluster");
      assertThat(get(server, "/page.js")).isEqualTo("200 new page.js");
    }
  }

  @Test
  void portOutOfRange_isRefusedWithAMessage() {
    assertThatThrownBy(() -> PageServer.open(99_999, this::read))
        .isInstanceOf(IOException.class)
        .hasMessage("--port must be between 0 and 65535, not 99999");
  }
}
