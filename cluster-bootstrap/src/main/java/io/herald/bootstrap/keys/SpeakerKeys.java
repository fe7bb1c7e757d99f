package io.herald.bootstrap.keys;

import io.herald.bootstrap.BootstrapSettings;
import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.bootstrap.lifecycle.StartException;
import io.herald.health.heartbeat.MeshKey;
import io.herald.kubernetes.pods.ApiSecret;
import io.herald.kubernetes.pods.ServiceAccountClient;
import io.herald.kubernetes.pods.SpeakerPods;
import io.herald.runtime.threads.Loop;
import io.herald.runtime.threads.Progress;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds the keys that all speakers share, and rereads them every few minutes on a thread of its
 * own, so that they can be rotated without a restart. If no keys are configured, the speakers do
 * not encrypt. Thread-safe.
 */
public final class SpeakerKeys implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SpeakerKeys.class);

  /**
   * The longest time between two reads of the keys. Several reads fit into the time before a new
   * key is used ({@link Keyring#PROPAGATION}), so that one failed read is harmless.
   */
  private static final Duration READ_INTERVAL = Duration.ofMinutes(5);

  /**
   * The shortest time between two reads of the keys. Each failed TLS handshake requests a read, and
   * this limits the resulting load on the API server.
   */
  private static final Duration MIN_READ_INTERVAL = Duration.ofSeconds(10);

  private static final Duration STUCK_TIMEOUT = Duration.ofMinutes(3);

  /**
   * How long a starting speaker tries to read its keys before it exits with an error. This is
   * shorter than the pod's startup probe allows, so that the speaker reports the cause before the
   * kubelet kills it.
   */
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(90);

  private final BootstrapSettings settings;
  private final Loop loop = new Loop("herald-keys", this::publishAndReread);
  private volatile @Nullable KeySource source;
  private volatile @Nullable TokenSecret tokenSecret;
  private volatile @Nullable Keyring keyring;
  private volatile Runnable listener = () -> {};
  private volatile boolean readRequested;

  public SpeakerKeys(BootstrapSettings settings) {
    this.settings = settings;
  }

  public boolean areUsed() {
    return settings.encryption().isOn();
  }

  /**
   * Reads the keys for the first time, and starts the thread that rereads them. It retries until
   * the keys are available or {@code stopping} is true.
   *
   * @return false if the speaker has begun to stop before it had keys, so that it must not start
   * @throws StartException if the keys cannot be read within {@link #STARTUP_TIMEOUT}
   */
  public boolean open(BooleanSupplier stopping) {
    if (!areUsed()) {
      log.warn(
          "traffic between speakers is not encrypted: set herald.encryption.secret, as"
              + " Herald's manifests do");
      return true;
    }
    KeySource opened = source();
    source = opened;
    long since = System.nanoTime();
    String loggedReason = "";
    while (keyring == null) {
      if (stopping.getAsBoolean()) {
        return false;
      }
      try {
        keyring = opened.read();
      } catch (IOException e) {
        if (System.nanoTime() - since > STARTUP_TIMEOUT.toNanos()) {
          throw new StartException(
              ExitCode.UNAVAILABLE, "cannot read the speakers' keys: " + e.getMessage(), e);
        }
        if (!loggedReason.equals(e.getMessage())) {
          loggedReason = String.valueOf(e.getMessage());
          log.atWarn().addKeyValue("reason", loggedReason).log("waiting for the speakers' keys");
        }
        pause();
      }
    }
    loop.start();
    return true;
  }

  private KeySource source() {
    var encryption = settings.encryption();
    Optional<KeyFolder> folder =
        Optional.of(encryption.folder())
            .filter(path -> !path.isEmpty())
            .map(path -> new KeyFolder(Path.of(path)));
    if (folder.isPresent() && (encryption.secret().isEmpty() || !isInPod())) {
      return folder.get();
    }
    var namespace = settings.namespace();
    var state = settings.cluster().stateFolder();
    try {
      var account = ServiceAccountClient.ofPod(System.getenv());
      var pods = new SpeakerPods(account, namespace, settings.discovery().podLabelSelector());
      tokenSecret = new TokenSecret(new ApiSecret(account, namespace, TokenSecret.NAME, "Opaque"));
      return new SharedKeySecret(
          new ApiSecret(account, namespace, encryption.secret(), "kubernetes.io/tls"),
          folder,
          () -> isAnotherEncrypting(pods),
          Path.of(state.isEmpty() ? System.getProperty("java.io.tmpdir") : state));
    } catch (IOException e) {
      throw new StartException(
          ExitCode.CONFIG,
          "herald.encryption.secret is read in a pod only; elsewhere set herald.encryption.folder",
          e);
    }
  }

  /**
   * Returns whether the speaker in any other pod uses TLS, or might do so. Terminating pods are
   * probed too, because the last stopping speaker keeps running until a new one has joined it.
   */
  private boolean isAnotherEncrypting(SpeakerPods pods) throws IOException {
    var network = settings.network();
    for (String other : pods.list().addresses(beingDeleted -> true)) {
      if (!other.equals(network.host())
          && PeerEncryption.probe(other, network.meshPort()).mayEncrypt()) {
        return true;
      }
    }
    return false;
  }

  private static boolean isInPod() {
    return System.getenv("KUBERNETES_SERVICE_HOST") != null;
  }

  private static void pause() {
    try {
      TimeUnit.SECONDS.sleep(1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartException(ExitCode.UNAVAILABLE, "interrupted while waiting for keys", e);
    }
  }

  private void publishAndReread(Progress progress) throws InterruptedException {
    progress.markBusy();
    TokenSecret published = tokenSecret;
    if (published != null) {
      published.publish(current().token());
      // Tell the listener that the keys in use may have changed. Writing the access token to its
      // Secret can be slow, and a key rotation may have reached its next step in the meantime.
      listener.run();
    }
    progress.markIdle();
    awaitNextRead();
    progress.markBusy();
    Keyring before = known();
    try {
      Keyring read = Objects.requireNonNull(source, "opened").read();
      keyring = read.completedFrom(before, now());
      if (!read.newest().equals(before.newest())) {
        log.atInfo().addKeyValue("since", known().since()).log("the speakers have a new key");
      }
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("the speakers' keys cannot be read; keeping the current ones");
    }
    // Notify the listener even if the Secret is unchanged, because during a rotation the keys in
    // use also change with time.
    listener.run();
  }

  /**
   * Waits until the keys should be read again: after a random time between half of {@link
   * #READ_INTERVAL} and all of it, on request, or when a rotation reaches its next step. The last
   * case matters because the heartbeats switch keys only after a read, and a speaker that signs
   * them with an expired key appears dead to the other speakers.
   */
  private void awaitNextRead() throws InterruptedException {
    long nanos = READ_INTERVAL.toNanos();
    Duration usual = Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos));
    long end = System.nanoTime() + known().timeUntilNextChange(now(), usual).toNanos();
    TimeUnit.MILLISECONDS.sleep(MIN_READ_INTERVAL.toMillis());
    while (!readRequested && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(this, end - System.nanoTime());
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
    readRequested = false;
  }

  /**
   * Requests an early read of the keys after a failed TLS handshake, because the other speaker may
   * have a newer key.
   */
  void readSoon() {
    readRequested = true;
    loop.wake();
  }

  /**
   * Sets the listener that runs whenever the used or accepted keys may have changed. It replaces
   * any previous listener.
   */
  public void listen(Runnable next) {
    listener = next;
  }

  private Instant now() {
    return Objects.requireNonNull(source, "opened").now();
  }

  private Keyring known() {
    return Objects.requireNonNull(keyring, "opened, and in use");
  }

  /**
   * Returns the key with which this speaker currently signs and encrypts. Call this only if
   * encryption is on ({@link #areUsed}).
   */
  public SpeakerKey current() {
    return known().current(now());
  }

  /**
   * Returns the keys that this speaker accepts from others, the newest first. There are two during
   * a rotation.
   */
  public List<SpeakerKey> accepted() {
    return known().accepted(now());
  }

  /**
   * Returns the keys whose tokens may read all metrics. The previous key is among them until the
   * next rotation, because the Prometheus operator can take days to read a changed Secret.
   */
  public List<SpeakerKey> acceptedForMetrics() {
    return known().newestAndPrevious();
  }

  /**
   * Returns the keys for heartbeats: first the one to sign with, and then any other that is
   * accepted. The list is empty if encryption is off.
   */
  public List<MeshKey> heartbeatKeys() {
    return areUsed()
        ? Stream.concat(Stream.of(current()), accepted().stream())
            .map(SpeakerKey::heartbeatKey)
            .distinct()
            .toList()
        : List.of();
  }

  Set<X509Certificate> trusted() {
    return known().trusted(now());
  }

  /**
   * Returns why the thread that rereads the keys fails the liveness check, or an empty string if it
   * is healthy.
   */
  public String stuck() {
    return loop.problem(STUCK_TIMEOUT);
  }

  @Override
  public void close() {
    loop.close();
  }
}
