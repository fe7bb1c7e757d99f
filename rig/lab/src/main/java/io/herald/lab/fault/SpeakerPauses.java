package io.herald.lab.fault;

import io.herald.lab.network.LabException;
import io.herald.lab.network.Patience;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/** Pauses a node's speaker repeatedly, as happens on a node that is short of CPU time. */
final class SpeakerPauses {
  private static final Duration PAUSED = Duration.ofMillis(200);
  private static final Duration RUNNING = Duration.ofMillis(150);

  private final Rig rig;
  private final Node node;
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile boolean ending;

  private SpeakerPauses(Rig rig, Node node) {
    this.rig = rig;
    this.node = node;
  }

  /** Returns an action that ends the pauses and leaves the speaker running. */
  static Runnable start(Rig rig, Node node) {
    var pauses = new SpeakerPauses(rig, node);
    var thread = new Thread(pauses::run, "speaker-pauses-" + node);
    thread.setDaemon(true);
    thread.start();
    return pauses::end;
  }

  private void run() {
    try {
      Optional<ProcessHandle> speaker = Optional.empty();
      while (!ending) {
        // Finding the process takes long enough to distort the timing of the pauses.
        speaker = speaker.filter(ProcessHandle::isAlive).or(this::find);
        speaker.ifPresent(this::pause);
        Sleep.during(RUNNING);
      }
    } finally {
      ended.countDown();
    }
  }

  private Optional<ProcessHandle> find() {
    try {
      return rig.speakerProcess(node);
    } catch (LabException e) {
      // A node briefly has no network namespace while it is being powered on.
      return Optional.empty();
    }
  }

  private void pause(ProcessHandle speaker) {
    var namespace = node.namespace();
    namespace.pause(speaker);
    Sleep.during(PAUSED);
    namespace.resume(speaker);
  }

  private void end() {
    ending = true;
    if (!Patience.await(ended)) {
      throw new LabException("the pauses of the speaker on " + node + " do not end");
    }
  }
}
