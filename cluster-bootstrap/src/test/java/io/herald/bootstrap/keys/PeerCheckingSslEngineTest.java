package io.herald.bootstrap.keys;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.herald.bootstrap.internals.PeerCheckingSslEngine;
import io.herald.bootstrap.testing.Keys;
import java.nio.ByteBuffer;
import java.security.KeyStore;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("io")
@Tag("slow")
class PeerCheckingSslEngineTest {
  private static final int BUFFER_BYTES = 65_536;

  @Test
  void wrap_afterAReset_reportsThatAkkaKeptTheConnection() throws Exception {
    var context = context(Keyring.read(Keys.FIRST).newest());
    var server = context.createSSLEngine();
    server.setUseClientMode(false);
    var stale =
        new PeerCheckingSslEngine.PeerChecks() {
          @Override
          public boolean isStale() {
            return true;
          }
        };
    var client = new PeerCheckingSslEngine(context.createSSLEngine(), stale, Optional.empty());
    client.setUseClientMode(true);

    assertThatThrownBy(() -> talk(client, server)).hasMessageContaining("unreachable for too long");
    assertThatThrownBy(() -> talk(client, server)).hasMessageContaining("assumption about Akka");
  }

  /** Exchanges more records than a handshake needs. */
  private static void talk(SSLEngine client, SSLEngine server) throws SSLException {
    for (int round = 0; round < 20; round++) {
      send(client, server);
      send(server, client);
    }
  }

  private static void send(SSLEngine from, SSLEngine to) throws SSLException {
    var packet = ByteBuffer.allocate(BUFFER_BYTES);
    from.wrap(ByteBuffer.allocate(0), packet);
    to.unwrap(packet.flip(), ByteBuffer.allocate(BUFFER_BYTES));
    while (to.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
      to.getDelegatedTask().run();
    }
  }

  private static SSLContext context(SpeakerKey key) throws Exception {
    var store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setCertificateEntry("own", key.certificate());
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    var context = SSLContext.getInstance("TLSv1.2");
    context.init(SingleKeyManager.managers(key), trust.getTrustManagers(), null);
    return context;
  }
}
