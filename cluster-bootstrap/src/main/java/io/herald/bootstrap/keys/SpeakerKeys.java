package io.herald.bootstrap.keys;

import io.herald.bootstrap.lifecycle.ExitCode;
import io.herald.bootstrap.lifecycle.StartException;
import io.herald.bootstrap.settings.Settings;
import io.herald.health.heartbeat.MeshKey;
import io.herald.kubernetes.pods.ApiSecret;
import io.herald.kubernetes.pods.ServiceAccount;
import io.herald.kubernetes.pods.SpeakerPods;
import io.herald.model.threads.Loop;
import io.herald.model.threads.Progress;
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
 * Holds the speakers' keys and rereads them every few minutes. If no keys are configured, the
 * speakers do not encrypt. Thread-safe.
 */
public final class SpeakerKeys implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SpeakerKeys.class);

  /** A third of {@link Keyring#PROPAGATION}, so that one failed read is harmless. */
  private static final Duration READ_INTERVAL = Duration.ofMinutes(5);

  /** Limits the rate of reads that failed handshakes trigger. */
  private static final Duration MIN_READ_INTERVAL = Duration.ofSeconds(10);

  private static final Duration STUCK_TIMEOUT = Duration.ofMinutes(3);

  /** This is shorter than the pod's startup probe allows. */
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(90);

  private final Settings settings;
  private final Loop loop = new Loop("herald-keys", this::round);
  private volatile @Nullable KeySource source;
  private volatile @Nullable TokenSecret tokenSecret;
  private volatile @Nullable Keyring keyring;
  private volatile Runnable listener = () -> {};
  private volatile boolean readRequested;

  public SpeakerKeys(Settings settings) {
    this.settings = settings;
  }

  public boolean areUsed() {
    return settings.encryption().isOn();
  }

  /**
   * Waits until the configured keys are available or {@code stopping} is true.
   *
   * @throws StartException if they cannot be read in time
   */
  public void open(BooleanSupplier stopping) {
    if (!areUsed()) {
      log.warn(
          "traffic between speakers is not encrypted: set herald.encryption.secret, as"
              + " Herald's manifests do");
      return;
    }
    KeySource opened = source();
    source = opened;
    long since = System.nanoTime();
    String loggedReason = "";
    while (keyring == null && !stopping.getAsBoolean()) {
      try {
        keyring = opened.read();
      } catch (IOException e) {
        if (System.nanoTime() - since > STARTUP_TIMEOUT.toNanos()) {
          throw new StartException(ExitCode.UNAVAILABLE, "no keys: " + e.getMessage(), e);
        }
        if (!loggedReason.equals(e.getMessage())) {
          loggedReason = String.valueOf(e.getMessage());
          log.atWarn().addKeyValue("reason", loggedReason).log("waiting for the speakers' keys");
        }
        pause();
      }
    }
    loop.start();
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
    var namespace = settings.node().namespace();
    var state = settings.cluster().stateFolder();
    try {
      var account = ServiceAccount.ofPod(System.getenv());
      var pods = new SpeakerPods(account, namespace, settings.discovery().podLabelSelector());
      tokenSecret = new TokenSecret(new ApiSecret(account, namespace, TokenSecret.NAME, "Opaque"));
      return new SharedSecret(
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

  /** Includes terminating pods, because one speaker stays until a new one has joined it. */
  private boolean isAnotherEncrypting(SpeakerPods pods) throws IOException {
    var network = settings.network();
    for (String other : pods.addresses(beingDeleted -> true)) {
      if (!other.equals(network.host())
          && MeshTransport.of(other, network.meshPort()).mayEncrypt()) {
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

  private void round(Progress progress) throws InterruptedException {
    progress.markBusy();
    TokenSecret published = tokenSecret;
    if (published != null) {
      published.publish(current().token());
      // The active keys may have changed during that request.
      listener.run();
    }
    progress.markIdle();
    awaitNextRead();
    progress.markBusy();
    Keyring before = known();
    try {
      Keyring read = Objects.requireNonNull(source, "opened").read();
      keyring = read.after(before, now());
      if (!read.newest().equals(before.newest())) {
        log.atInfo().addKeyValue("since", known().since()).log("the speakers have a new key");
      }
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("the speakers' keys cannot be read; keeping the current ones");
    }
    // The active keys also change with time, even if the Secret does not.
    listener.run();
  }

  /**
   * Waits for the next read, but not past a change of the active keys. Heartbeats switch keys only
   * after a read, and a speaker that signs with an expired key appears dead to the others.
   */
  private void awaitNextRead() throws InterruptedException {
    long nanos = READ_INTERVAL.toNanos();
    Duration usual = Duration.ofNanos(ThreadLocalRandom.current().nextLong(nanos / 2, nanos));
    long end = System.nanoTime() + known().unchangedFor(now(), usual).toNanos();
    TimeUnit.MILLISECONDS.sleep(MIN_READ_INTERVAL.toMillis());
    while (!readRequested && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(this, end - System.nanoTime());
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
    }
    readRequested = false;
  }

  /** Requests an early read, because another speaker may have newer keys. */
  void readSoon() {
    readRequested = true;
    loop.wake();
  }

  /** Replaces the listener, which runs whenever the keys may have changed. */
  public void listen(Runnable next) {
    listener = next;
  }

  private Instant now() {
    return Objects.requireNonNull(source, "opened").now();
  }

  private Keyring known() {
    return Objects.requireNonNull(keyring, "opened, and in use");
  }

  /** Returns the key in use. Call this only if {@link #areUsed}. */
  public SpeakerKey current() {
    return known().current(now());
  }

  /** Returns the accepted keys, the newest first. */
  public List<SpeakerKey> accepted() {
    return known().accepted(now());
  }

  /** Returns the heartbeat signing key, then the other accepted keys; empty without keys. */
  public List<MeshKey> forHeartbeat() {
    return areUsed()
        ? Stream.concat(Stream.of(current()), accepted().stream())
            .map(SpeakerKey::heartbeat)
            .distinct()
            .toList()
        : List.of();
  }

  Set<X509Certificate> trusted() {
    return known().trusted(now());
  }

  /** Returns why the thread that reads the keys is unhealthy, or an empty string. */
  public String stuck() {
    return loop.problem(STUCK_TIMEOUT);
  }

  @Override
  public void close() {
    loop.close();
  }
}
