package io.herald.health.probe;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.net.IpAddress;
import io.herald.model.plan.ProbeTarget;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("io")
class SocketTranslationTest {

  /** The rows are those of a little-endian machine. */
  @ParameterizedTest
  @CsvSource({
    "10.96.0.1, 0B0200C0:9C40 0100600A:01BB 01, false",
    "10.96.0.1, 0B0200C0:9C40 0A0200C0:192B 01, true",
    "10.96.0.1, 0B0200C0:9C40 0A0200C0:192B 06,",
    "10.96.0.1, 0A0200C0:192B 0B0200C0:9C40 01,",
    "10.96.0.1, 0000000000000000FFFF00000B0200C0:9C40 0000000000000000FFFF00000100600A:01BB 01, false",
    "10.96.0.1, 0000000000000000FFFF00000B0200C0:9C40 0000000000000000FFFF00000A0200C0:192B 01, true",
    "fd00::1, B80D012000000000000000000B000000:9C40 000000FD000000000000000001000000:01BB 01, false",
    "fd00::1, B80D012000000000000000000B000000:9C40 B80D012000000000000000000A000000:192B 01, true"
  })
  void remoteAddressOfTheOwnConnection_decides(String dialed, String row, Boolean translated) {
    var rows = Stream.of("  sl  local_address rem_address   st", "   0: " + row + " 0:0");

    assertThat(SocketTranslation.isTranslated(rows, 40000, IpAddress.parse(dialed).toInetAddress()))
        .isEqualTo(Optional.ofNullable(translated));
  }

  @Test
  void plainConnection_isNotTranslated_andAFailedOneSaysNothing() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    ProbeTarget service;
    try (var server = new ServerSocket(0, 1, loopback)) {
      service = ProbeTarget.ofApiServer(IpAddress.of(loopback), server.getLocalPort());
      assertThat(SocketTranslation.test(service))
          .succeedsWithin(TIMEOUT)
          .isEqualTo(Optional.of(false));
    }
    assertThat(SocketTranslation.test(service)).succeedsWithin(TIMEOUT).isEqualTo(Optional.empty());
  }
}
