package io.herald.speaker.cluster;

import static io.herald.model.testing.DefaultTimeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.herald.bootstrap.keys.PeerEncryption;
import io.herald.bootstrap.keys.PeerOutages;
import io.herald.bootstrap.testing.Keys;
import io.herald.speaker.SpeakerThread;
import io.herald.speaker.testing.Loopback;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests which speakers can join an encrypted cluster. */
@Tag("actors")
@Tag("slow")
class EncryptionTest {
  private static final Duration QUIET = Duration.ofSeconds(6);
  private static final Logger log = (Logger) LoggerFactory.getLogger("io.herald.bootstrap");

  @TempDir private Path folder;
  private final Loopback network = new Loopback();
  private final List<SpeakerThread> speakers = new ArrayList<>();
  private final ListAppender<ILoggingEvent> captured = new ListAppender<>();

  @BeforeEach
  void listen() {
    captured.start();
    log.setLevel(Level.WARN);
    log.addAppender(captured);
  }

  @AfterEach
  void close() {
    speakers.forEach(SpeakerThread::close);
    log.detachAppender(captured);
    log.setLevel(null);
  }

  private SpeakerThread start(int number, Map<String, byte[]> key) throws IOException {
    Path keys = Keys.write(folder.resolve("node-" + number), key);
    return start(number, keys.toString());
  }

  private SpeakerThread start(int number, String keys) {
    var settings = network.settings(Map.of("HERALD_ENCRYPTION_FOLDER", keys), number, 1, 2, 3);
    var speaker = new SpeakerThread(settings);
    speakers.add(speaker);
    return speaker;
  }

  @Test
  void speakers_withAnotherKeyOrNone_cannotJoin_andTheReasonIsLogged() throws Exception {
    var one = start(1, Keys.FIRST);
    var two = start(2, Keys.FIRST);
    await().until(() -> one.up().size() == 2 && two.up().size() == 2);

    assertThat(PeerEncryption.probe(Loopback.host(1), network.meshPort()))
        .isEqualTo(PeerEncryption.ENCRYPTED);

    var otherKey = start(3, Keys.SECOND);
    await().until(() -> said("refused a speaker: its key is not one of this cluster's"));
    assertThat(one.up()).hasSize(2);
    otherKey.close();
    speakers.remove(otherKey);

    start(3, "");
    await().until(() -> said("cannot join the speakers' cluster"));
    await().during(QUIET).until(() -> one.up().size() == 2);
    assertThat(sendHeartbeat()).as("what is answered to Akka's plain protocol").isEqualTo(-1);
    await().until(() -> said("refused a connection between speakers"));
  }

  @Test
  void longOutage_olderConnectionsAreReplaced_andOthersCanStillJoin() throws Exception {
    var one = start(1, Keys.FIRST);
    var two = start(2, Keys.FIRST);
    await().until(() -> one.up().size() == 2 && two.up().size() == 2);
    Set<String> before = connections();
    assertThat(before).isNotEmpty();

    var outages = PeerOutages.of(one.system().orElseThrow());
    synchronized (outages) {
      outages.update(Set.of(Loopback.host(2)), System.nanoTime());
      outages.update(Set.of(Loopback.host(2)), System.nanoTime() + TIMEOUT.toNanos());
    }

    await().until(() -> !connections().containsAll(before));
    start(3, Keys.FIRST);
    await().until(() -> one.up().size() == 3 && two.up().size() == 3);
    assertThat(said("a workaround for Akka has failed")).isFalse();
  }

  /** The local ends of the established connections to any speaker's mesh port. */
  private Set<String> connections() throws IOException {
    String port = ":%04X".formatted(network.meshPort());
    Set<String> established = new HashSet<>();
    for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
      for (String line : Files.readAllLines(Path.of(table))) {
        String[] fields = line.strip().split("\\s+", -1);
        if (fields[2].endsWith(port) && fields[3].equals("01")) {
          established.add(fields[1]);
        }
      }
    }
    return established;
  }

  private boolean said(String line) {
    return List.copyOf(captured.list).stream()
        .anyMatch(event -> event.getFormattedMessage().startsWith(line));
  }

  /** Returns the first byte of the response, or -1 if the connection is closed. */
  private int sendHeartbeat() throws IOException {
    try (var socket = new Socket()) {
      socket.connect(new InetSocketAddress(Loopback.host(1), network.meshPort()));
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write("AKKA\u0001".getBytes(StandardCharsets.US_ASCII));
      return socket.getInputStream().read();
    }
  }

  /** The certificate authority also signed the revoked key. */
  @Test
  void issuedKeys_previousKey_isRefused() throws Exception {
    List<Map<String, byte[]>> issued = Keys.issued(folder);
    var one = start(1, issued.get(1));
    var two = start(2, issued.get(1));
    await().until(() -> one.up().size() == 2 && two.up().size() == 2);

    start(3, issued.get(0));
    await().until(() -> said("refused a speaker: its key is not one of this cluster's"));
    await().during(QUIET).until(() -> one.up().size() == 2);
  }

  /** A speaker that is paused or busy does not respond, but may still use encryption. */
  @Test
  void encryption_ofAPeer_isDetectedAsPlainUnreachableOrUnknown() throws Exception {
    start(1, "");
    await().until(() -> speakers.get(0).up().size() == 1);
    assertThat(PeerEncryption.probe(Loopback.host(1), network.meshPort()))
        .isEqualTo(PeerEncryption.PLAIN);
    assertThat(PeerEncryption.probe(Loopback.host(3), network.meshPort()))
        .isEqualTo(PeerEncryption.UNREACHABLE);
    try (var busy = new ServerSocket(0, 1, InetAddress.getByName(Loopback.host(1)))) {
      assertThat(PeerEncryption.probe(Loopback.host(1), busy.getLocalPort()))
          .isEqualTo(PeerEncryption.UNKNOWN);
    }
  }

  /** This stops a rolling update at its first node. */
  @Test
  void encryptingSpeaker_amongUnencryptedOnes_doesNotJoin_andLogsIt() throws Exception {
    var one = start(1, "");
    await().until(() -> one.up().size() == 1);

    var two = start(2, Keys.FIRST);

    await().until(() -> said("cannot join the speakers' cluster"));
    assertThat(captured.list.toString()).doesNotContain("refused");
    await().during(QUIET).until(() -> one.up().size() == 1 && two.up().isEmpty());
  }
}
