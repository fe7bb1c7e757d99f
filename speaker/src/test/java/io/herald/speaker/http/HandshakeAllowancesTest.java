package io.herald.speaker.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class HandshakeAllowancesTest {
  private static final long MILLISECOND = 1_000_000;

  private final HandshakeAllowances allowances = new HandshakeAllowances(0);

  private static InetAddress client(int number) throws UnknownHostException {
    return InetAddress.getByAddress(ByteBuffer.allocate(4).putInt(number).array());
  }

  @Test
  void floodFromOneClient_refusesNoScrapeOfAnother() throws UnknownHostException {
    for (int millis = 1; millis <= 60_000; millis++) {
      allowances.tryTake(client(1), millis * MILLISECOND);
      if (millis % 1000 == 0) {
        assertThat(allowances.tryTake(client(2), millis * MILLISECOND)).isTrue();
      }
    }
  }

  @Test
  void floodFromManyClients_staysWithinTheTotalRate() throws UnknownHostException {
    int admitted = 0;
    for (int millis = 0; millis < 60_050; millis++) {
      admitted += allowances.tryTake(client(millis), millis * MILLISECOND) ? 1 : 0;
    }

    assertThat(admitted).isEqualTo(700);
  }
}
