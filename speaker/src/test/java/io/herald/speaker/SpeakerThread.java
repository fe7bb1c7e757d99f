package io.herald.speaker;

import akka.actor.ExtendedActorSystem;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import io.herald.speaker.settings.Settings;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A speaker process that runs as a thread of the test. */
public final class SpeakerThread implements AutoCloseable {
  private static final long LONG_MILLIS = 90_000;

  private final SpeakerProcess process;
  private final Thread thread;
  private volatile @Nullable Throwable failure;

  /** Starts the speaker. */
  public SpeakerThread(Settings settings) {
    this.process = new SpeakerProcess(settings);
    this.thread = new Thread(this::run, settings.node().name());
    thread.start();
  }

  public SpeakerProcess process() {
    return process;
  }

  /** Hosts of the members that are Up as this speaker sees them; empty while it has no system. */
  public Set<String> up() {
    return system().map(Members::up).orElse(Set.of());
  }

  public Optional<ActorSystem<SpeakerGuardian.Command>> system() {
    return process.system();
  }

  /** The error that terminated the speaker, if it failed. */
  public @Nullable Throwable failure() {
    return failure;
  }

  /** Leaves the cluster and waits for termination; if the speaker hangs, reports where. */
  @Override
  public void close() {
    process.stop("end of test");
    try {
      thread.join(LONG_MILLIS);
      if (thread.isAlive()) {
        var stuck = new IllegalStateException(thread.getName() + " does not end: " + actors());
        stuck.setStackTrace(thread.getStackTrace());
        throw stuck;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private String actors() {
    return system()
        .map(system -> (ExtendedActorSystem) Adapter.toClassic(system))
        .map(ExtendedActorSystem::printTree)
        .orElse("it has no actor system");
  }

  private void run() {
    try {
      process.run();
    } catch (RuntimeException e) {
      failure = e;
    }
  }
}
