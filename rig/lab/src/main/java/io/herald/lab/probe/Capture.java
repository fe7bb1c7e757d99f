package io.herald.lab.probe;

import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.pcap4j.core.BpfProgram.BpfCompileMode;
import org.pcap4j.core.NotOpenException;
import org.pcap4j.core.PcapHandle;
import org.pcap4j.core.PcapNativeException;
import org.pcap4j.core.PcapNetworkInterface.PromiscuousMode;
import org.pcap4j.core.RawPacketListener;

/**
 * Records every claim that arrives at the client. Thread-safe.
 *
 * <p>The timestamps come from the kernel, so a pause of this process does not affect them.
 */
final class Capture implements AutoCloseable {
  private static final String FILTER = "arp or (icmp6 and ip6[40] == 136)";
  private static final int IMMEDIATE_TIMEOUT_MILLIS = 50;
  private static final int BUFFER = 16 << 20;
  private static final int KEPT_PER_ADDRESS = 1_000_000;

  private final PcapHandle handle;
  private final ConcurrentHashMap<String, List<Claim>> claims = new ConcurrentHashMap<>();
  private final List<Consumer<Claim>> listeners = new CopyOnWriteArrayList<>();
  private final Thread thread;

  Capture(String networkInterface) throws PcapNativeException, NotOpenException {
    handle =
        new PcapHandle.Builder(networkInterface)
            .snaplen(256)
            .promiscuousMode(PromiscuousMode.PROMISCUOUS)
            .immediateMode(true)
            .timeoutMillis(IMMEDIATE_TIMEOUT_MILLIS)
            .bufferSize(BUFFER)
            .build();
    handle.setFilter(FILTER, BpfCompileMode.OPTIMIZE);
    thread = new Thread(this::loop, "probe-capture");
    thread.setDaemon(true);
    thread.setPriority(Thread.MAX_PRIORITY);
    thread.start();
  }

  /** Registers a listener that receives every later claim, on the capture thread. */
  void listen(Consumer<Claim> listener) {
    listeners.add(listener);
  }

  void unlisten(Consumer<Claim> listener) {
    listeners.remove(listener);
  }

  void send(byte[] frame) throws PcapNativeException, NotOpenException {
    handle.sendPacket(frame);
  }

  /** The claims of an address since the given time. */
  List<Claim> of(String address, long sinceNanos) {
    var all = claims.get(address);
    if (all == null) {
      return List.of();
    }
    synchronized (all) {
      return all.stream().filter(claim -> claim.at() >= sinceNanos).toList();
    }
  }

  /** The first claim of each address by each MAC address since the given time. */
  List<Claim> firstSince(long sinceNanos) {
    var first = new ArrayList<Claim>();
    for (var all : claims.values()) {
      synchronized (all) {
        var seen = new HashSet<String>();
        all.stream()
            .filter(claim -> claim.at() >= sinceNanos && seen.add(claim.mac()))
            .forEach(first::add);
      }
    }
    return first;
  }

  private void loop() {
    try {
      handle.loop(-1, (RawPacketListener) this::frame);
    } catch (PcapNativeException | NotOpenException e) {
      // The interface was removed because the lab is shutting down.
    } catch (InterruptedException e) {
      // close() has interrupted the capture.
    }
  }

  private void frame(byte[] frame) {
    var claim = Claims.of(frame, monotonic(handle.getTimestamp()));
    if (claim == null) {
      return;
    }
    var all = claims.computeIfAbsent(claim.address(), address -> new ArrayList<>());
    synchronized (all) {
      if (all.size() < KEPT_PER_ADDRESS) {
        all.add(claim);
      }
    }
    listeners.forEach(listener -> listener.accept(claim));
  }

  /**
   * The kernel timestamps frames with the wall clock, but everything else here uses the monotonic
   * clock.
   */
  private static long monotonic(Timestamp timestamp) {
    long now = System.nanoTime();
    var wall = Instant.now();
    var frame = timestamp.toInstant();
    long age =
        (wall.getEpochSecond() - frame.getEpochSecond()) * 1_000_000_000L
            + wall.getNano()
            - frame.getNano();
    return now - Math.max(0, age);
  }

  @Override
  public void close() throws NotOpenException, InterruptedException {
    handle.breakLoop();
    thread.join(1000);
    handle.close();
  }
}
