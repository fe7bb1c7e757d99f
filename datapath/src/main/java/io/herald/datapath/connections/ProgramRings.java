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
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rings with the eBPF program while nftables cannot. If this speaker cannot run the
 * program either, the node reports no rings until the next attempt. Not thread-safe; the clock must
 * be that of {@link System#nanoTime}, which the program reads too.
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
  private final LongSupplier clock;
  private Optional<ProgramInstaller> installer = Optional.empty();
  private String problem = "";
  private long failedAt;
  private long neededAt;

  /** Creates an instance that pins the program in a folder at the root of a BPF file system. */
  ProgramRings(Path folder, LongSupplier clock) {
    this.folder = folder;
    this.clock = clock;
    markNeeded();
  }

  /** Records that nftables cannot run the rings on this node. */
  void markNeeded() {
    neededAt = clock.getAsLong();
  }

  /** Returns whether the kernel has a program that was needed within {@link #LINGER}. */
  boolean lingers() {
    return clock.getAsLong() - neededAt < LINGER.toNanos() && Files.exists(folder);
  }

  /** Loads the program unless it is loaded or has failed recently. */
  void load() {
    if (installer.isEmpty()
        && (problem.isEmpty()
            || clock.getAsLong() - failedAt >= Reconciler.RETRY_INTERVAL.toNanos())) {
      try {
        installer = Optional.of(ProgramInstaller.load(folder));
      } catch (IOException e) {
        suspend(e);
      }
    }
  }

  boolean isLoaded() {
    return installer.isPresent();
  }

  /** Returns whether the loaded program has reached a target, and so has a {@link #layout}. */
  boolean isInstalled() {
    return installer.flatMap(ProgramInstaller::installed).isPresent();
  }

  /** Returns why the program is needed but cannot run, or an empty string. */
  String problem() {
    return problem;
  }

  /** Brings the loaded program to a target. */
  void step(Target target) throws IOException {
    boolean wasInstalled = isInstalled();
    installer.orElseThrow().step(target, clock.getAsLong());
    if (!wasInstalled) {
      log.info("installed the eBPF program that passes packets between nodes");
    }
    problem = "";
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
    long since = clock.getAsLong() - within.toNanos();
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
    close();
    delete();
  }

  /**
   * Stops maintaining the program until the next attempt. A program that is attached works until
   * its lease ends, because it keeps the connections of moved addresses alive.
   */
  void suspend(IOException cause) {
    String reason = String.valueOf(cause.getMessage());
    if (!reason.equals(problem)) {
      log.atInfo().addKeyValue("reason", reason).log("this speaker cannot run the eBPF program");
    }
    problem = reason;
    failedAt = clock.getAsLong();
    close();
    if (!ProgramInstaller.isAttached(folder)) {
      delete();
    }
  }

  private void close() {
    installer.ifPresent(ProgramInstaller::close);
    installer = Optional.empty();
  }

  private void delete() {
    try {
      ProgramInstaller.remove(folder);
    } catch (IOException e) {
      log.debug("cannot remove the eBPF program, which stops acting by itself", e);
    }
  }
}
