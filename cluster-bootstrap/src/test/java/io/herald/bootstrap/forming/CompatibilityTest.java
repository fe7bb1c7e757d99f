package io.herald.bootstrap.forming;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.bootstrap.testing.LocalSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a speaker that starts next to one that does not encrypt. */
@Tag("io")
class CompatibilityTest {
  /**
   * Returns the incompatibility that is reported for the other speaker.
   *
   * @param keys the folder with this speaker's key
   */
  private String incompatibility(String keys) throws IOException {
    var settings = LocalSettings.withKeys(keys);
    var network = settings.network();
    InetAddress host = InetAddress.getByName("127.0.0.1");
    try (ServerSocket mesh = new ServerSocket(network.meshPort(), 0, host)) {
      Thread plain = new Thread(() -> endAll(mesh));
      plain.start();
      return new Compatibility(settings)
          .incompatibility(List.of("127.0.0.3", "127.0.0.1"))
          .orElse("");
    }
  }

  /** Closes every connection, as Akka does with one that starts with unexpected data. */
  private static void endAll(ServerSocket mesh) {
    try {
      while (true) {
        try (var connection = mesh.accept()) {
          assertThat(connection.getInputStream().read()).isNotNegative();
        }
      }
    } catch (IOException e) {
      // The test is over.
    }
  }

  @Test
  void incompatibility_onlyThisSpeakerEncrypts_namesTheOtherAndTheFix() throws IOException {
    assertThat(incompatibility("/keys"))
        .contains(
            "127.0.0.1 does not encrypt, and this one does: delete all speakers' pods at once");
  }

  @Test
  void incompatibility_neitherEncrypts_isEmpty() throws IOException {
    assertThat(incompatibility("")).isEmpty();
  }
}
