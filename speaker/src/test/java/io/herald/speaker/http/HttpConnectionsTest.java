package io.herald.speaker.http;

import static io.herald.speaker.http.HttpConnections.MAX_CONNECTIONS;
import static io.herald.speaker.http.HttpConnections.MAX_UNSENT_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpConnectionsTest {
  private final HttpConnections connections = new HttpConnections();
  private final List<String> aborted = new ArrayList<>();

  private HttpConnections.Connection open(String name, int client) throws UnknownHostException {
    byte[] address = {10, 0, (byte) (client >> 8), (byte) client};
    return connections.add(
        InetAddress.getByAddress(address), name.equals("kubelet"), () -> aborted.add(name));
  }

  @Test
  void floodFromOneClient_displacesOnlyItsOwnOldestConnections() throws Exception {
    open("scraper", 1);
    for (int i = 0; i <= MAX_CONNECTIONS; i++) {
      open("flood " + i, 2);
    }

    assertThat(aborted).containsExactly("flood 0", "flood 1");
  }

  @Test
  void floodFromManyAddresses_doesNotDisplaceTheKubelet() throws Exception {
    open("kubelet", 0);
    open("kubelet", 0);
    for (int i = 1; i <= 2 * MAX_CONNECTIONS; i++) {
      open("flood", i);
    }

    assertThat(aborted).hasSize(MAX_CONNECTIONS + 2).containsOnly("flood");
  }

  @Test
  void unreadResponses_displaceThoseOfTheClientThatHasMost() throws Exception {
    open("scraper", 1).onResponse(MAX_UNSENT_BYTES / 4);
    open("waiting", 2);
    for (int i = 0; i < 5; i++) {
      open("unread " + i, 2).onResponse(MAX_UNSENT_BYTES / 4);
    }

    assertThat(aborted).containsExactly("unread 0", "unread 1");
  }

  @Test
  void oneResponseAboveTheLimit_isSent_andCountsNoMoreOnceItsConnectionHasClosed()
      throws Exception {
    var large = open("large", 1);
    large.onResponse(2 * MAX_UNSENT_BYTES);
    large.onClose();
    open("next", 2).onResponse(1);

    assertThat(aborted).isEmpty();
  }
}
