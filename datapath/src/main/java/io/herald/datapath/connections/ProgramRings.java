package io.herald.datapath.connections;

import io.herald.datapath.connections.routing.RuleLayout;
import io.herald.datapath.connections.routing.Target;
import io.herald.datapath.kernel.host.Device;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rings with the eBPF program while nftables cannot. If the program cannot run either, it
 * is removed, and the node behaves like one without rings until the next attempt. Not thread-safe;
 * times are those of {@link System#nanoTime}.
 */
final class ProgramRings implements RingKernel {
  private static final Logger log = LoggerFactory.getLogger(ProgramRings.class);

  /**
   * How long an existing program stays in use although nftables seems to work. A speaker that has
   * just started may not know yet that Cilium replaces kube-proxy, and removing the program would
   * lose the connections that it knows.
   */
  static final Duration LINGER = Duration.ofMinutes(1);

  private final Path folder;
  private Optional<ProgramInstaller> installer = Optional.empty();
  private String problem = "";
  private long failedAt;
  private long neededAt;
  private int consecutiveFailures;

  /** Creates an instance that pins the program in a folder at the root of a BPF file system. */
  ProgramRings(Path folder, long now) {
    this.folder = folder;
    neededAt = now;
  }

  /** Records that nftables cannot run the rings on this node. */
  void markNeeded(long now) {
    neededAt = now;
  }

  /** Returns whether the kernel has a program that was needed within {@link #LINGER}. */
  boolean lingers(long now) {
    return now - neededAt < LINGER.toNanos() && Files.exists(folder);
  }

  /** Loads the program unless it is loaded or has failed recently. */
  void load(long now) {
    if (installer.isEmpty()
        && (problem.isEmpty() || now - failedAt >= Reconciler.RETRY_INTERVAL.toNanos())) {
      try {
        installer = Optional.of(ProgramInstaller.load(folder));
        problem = "";
        log.info("loaded the eBPF program that passes packets between nodes");
      } catch (IOException e) {
        fail(e, now);
      }
    }
  }

  boolean isLoaded() {
    return installer.isPresent();
  }

  /** Returns whether the program is attached to the interfaces of some ring. */
  boolean hasRings() {
    return installer
        .flatMap(ProgramInstaller::installed)
        .filter(target -> target.layout().hasRings())
        .isPresent();
  }

  /** Returns why the program is needed but cannot run, or an empty string. */
  String problem() {
    return problem;
  }

  /** Brings the loaded program to a target. */
  void step(Target target, long now) {
    try {
      installer.orElseThrow().step(target, now);
      consecutiveFailures = 0;
    } catch (IOException e) {
      // A single failure is usually that of an interface that has just been removed.
      log.debug("cannot change the eBPF program", e);
      if (++consecutiveFailures >= Reconciler.MAX_FAILURES) {
        fail(e, now);
      }
    }
  }

  /**
   * Returns whether packets may be passed to a peer before it has returned a probe. A peer without
   * rings would reset the connections that the program has not learned yet, so it must have
   * returned a probe of an earlier speaker.
   */
  boolean trusts(int interfaceIndex, IpFamily family, List<MacAddress> peer) {
    try {
      for (MacAddress mac : peer) {
        if (installer.orElseThrow().returnedAt(interfaceIndex, family, mac) != 0) {
          return true;
        }
      }
    } catch (IOException e) {
      log.debug("cannot read the eBPF program's peers", e);
    }
    return false;
  }

  @Override
  public RuleLayout layout() {
    return installer.orElseThrow().installed().orElseThrow().layout();
  }

  @Override
  public Set<MacAddress> returned(Device device, IpFamily family, Duration within)
      throws IOException {
    ProgramInstaller current = installer.orElseThrow();
    long since = System.nanoTime() - within.toNanos();
    Set<MacAddress> returned = new HashSet<>();
    for (Target.Peer peer : current.installed().orElseThrow().peers().keySet()) {
      if (peer.device().equals(device)
          && peer.family() == family
          && current.returnedAt(device.index(), family, peer.mac()) >= since) {
        returned.add(peer.mac());
      }
    }
    return returned;
  }

  /** Removes the program of this or an earlier speaker from the kernel. */
  void remove() {
    problem = "";
    installer.ifPresent(ProgramInstaller::close);
    installer = Optional.empty();
    try {
      ProgramInstaller.remove(folder);
    } catch (IOException e) {
      log.debug("cannot remove the eBPF program, which stops acting by itself", e);
    }
  }

  private void fail(IOException cause, long now) {
    String reason = String.valueOf(cause.getMessage());
    if (!reason.equals(problem)) {
      log.atInfo().addKeyValue("reason", reason).log("this node runs without the eBPF program");
    }
    remove();
    problem = reason;
    failedAt = now;
  }
}
