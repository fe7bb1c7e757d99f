package io.herald.lab.scenario;

import io.herald.lab.Lab;
import io.herald.lab.Opened;
import io.herald.lab.network.Sleep;
import io.herald.lab.node.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The failures of a node that announces addresses, and how Herald must react to each. */
public enum OwnerFailure {
  /** F1, F2, F5 and F6: the node loses power. */
  POWER_OFF,
  /** F3: the speaker gets SIGKILL, and the node keeps forwarding. */
  SPEAKER_KILLED,
  /** F4: the node loses its carrier. */
  CABLE_PULLED,
  /** F4: the network fails beyond the node's link, so the node keeps its carrier. */
  NETWORK_CUT,
  /** F8: the speaker gets SIGSTOP, and the node keeps forwarding. */
  SPEAKER_PAUSED;

  private static final Duration TAKEOVER_TIMEOUT = Duration.ofSeconds(90);

  /** A failure that lasts until it is closed. */
  public static final class Ongoing implements AutoCloseable {
    private final long began;
    private final Runnable repair;

    private Ongoing(long began, Runnable repair) {
      this.began = began;
      this.repair = repair;
    }

    /** When the failure began, as {@link System#nanoTime()}. */
    public long began() {
      return began;
    }

    /** Repairs the node, without waiting for its speaker to rejoin. */
    @Override
    public void close() {
      repair.run();
    }
  }

  /**
   * Makes the owner fail. Returns when the failure has lasted for {@code length} and, unless the
   * node keeps forwarding, other nodes have taken its addresses over.
   */
  public Ongoing begin(Lab lab, Node owner, List<String> addresses, Duration length) {
    var opened = new Opened();
    var failure = opened.add(inject(lab, owner));
    try {
      Sleep.until(failure.began() + length.toNanos());
      if (!keepsForwarding()) {
        addresses.forEach(address -> awaitTakeover(lab, address, owner));
      }
      return failure;
    } catch (RuntimeException e) {
      opened.closeAfter(e);
      throw e;
    }
  }

  /**
   * Returns the rules that a run has broken. A node that keeps forwarding keeps its addresses and
   * loses no request. Otherwise each address moves once before the repair.
   *
   * @param moves how often an address changed its node
   * @param lost how many requests a client with a warm neighbor cache lost
   * @param losses a description of those requests
   */
  public List<String> violations(int moves, int lost, String losses) {
    var violations = new ArrayList<String>();
    if (moves != (keepsForwarding() ? 0 : 1)) {
      violations.add("moved " + moves + " times");
    }
    if (keepsForwarding() && lost > 0) {
      violations.add(losses);
    }
    return violations;
  }

  /** Waits until exactly one node answers for an address, and it is not the former owner. */
  public static Node awaitTakeover(Lab lab, String address, Node former) {
    return Lab.poll(
        "another node than " + former + " that answers for " + address,
        TAKEOVER_TIMEOUT,
        () -> lab.announcer(address).filter(node -> node != former));
  }

  private boolean keepsForwarding() {
    return this == SPEAKER_KILLED || this == SPEAKER_PAUSED;
  }

  private Ongoing inject(Lab lab, Node owner) {
    var host = owner.host();
    var speaker = lab.speaker(owner);
    return switch (this) {
      case POWER_OFF -> new Ongoing(lab.powerOff(owner), () -> lab.powerOn(owner));
      case SPEAKER_KILLED -> new Ongoing(speaker.kill(), speaker::start);
      case CABLE_PULLED -> new Ongoing(host.unplug(), host::plugIn);
      case NETWORK_CUT -> new Ongoing(host.isolate(), host::join);
      case SPEAKER_PAUSED -> {
        speaker.pause();
        yield new Ongoing(System.nanoTime(), speaker::resume);
      }
    };
  }
}
