package io.herald.datapath.connections;

import io.herald.datapath.connections.routing.LocalView;
import io.herald.datapath.connections.routing.Ring;
import io.herald.datapath.connections.routing.Target;
import io.herald.datapath.connections.script.ProgramMaps;
import io.herald.datapath.connections.script.RingProgram;
import io.herald.datapath.kernel.BpfMap;
import io.herald.datapath.kernel.IngressProgram;
import io.herald.datapath.kernel.host.Device;
import io.herald.datapath.kernel.script.BpfMapType;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.MacAddress;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Loads the {@link RingProgram}, and brings its maps and attachments to a {@link Target}. All of
 * them are pinned in one folder, so the next speaker takes them over with the connections that they
 * know. Not thread-safe; times are those of {@link System#nanoTime}.
 */
final class ProgramInstaller implements AutoCloseable {
  /** How long the program works after the speaker has last renewed it. */
  private static final Duration LEASE = Duration.ofMinutes(10);

  /** The time between renewals, and between checks that the program runs first. */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

  /**
   * How long a new address starts no search. The other nodes need this time to load the address.
   * Until then, their data plane would reset a connection that is older than its entry here.
   */
  private static final Duration NEW_ADDRESS_DELAY = Duration.ofSeconds(2);

  private static final String LINK = "link-";

  private final Path folder;
  private final Map<BpfMapType, BpfMap> maps;
  private final IngressProgram program;
  private Optional<Target> installed = Optional.empty();
  private Map<ByteBuffer, ByteBuffer> addresses = Map.of();
  private long checkedAt;

  private ProgramInstaller(Path folder, Map<BpfMapType, BpfMap> maps, IngressProgram program) {
    this.folder = folder;
    this.maps = maps;
    this.program = program;
  }

  /**
   * Opens or creates the maps, and loads the program without attaching it.
   *
   * @throws IOException with a message that tells operators why the program cannot run
   */
  static ProgramInstaller load(Path folder) throws IOException {
    String lacking = IngressProgram.lacking(folder.getParent());
    if (!lacking.isEmpty()) {
      throw new IOException("the eBPF program needs " + lacking);
    }
    Map<BpfMapType, BpfMap> maps = new HashMap<>();
    try {
      Files.createDirectories(folder);
      for (BpfMapType type : ProgramMaps.ALL) {
        maps.put(type, BpfMap.open(folder, type));
      }
      byte[] instructions = RingProgram.encode(type -> maps.get(type).fd());
      return new ProgramInstaller(folder, maps, IngressProgram.load("herald_ring", instructions));
    } catch (IOException e) {
      maps.values().forEach(BpfMap::close);
      throw new IOException("the kernel refuses the eBPF program (" + e.getMessage() + ")", e);
    }
  }

  /** Returns whether this or an earlier speaker has attached the program to an interface. */
  static boolean isAttached(Path folder) {
    try {
      return !links(folder).isEmpty();
    } catch (IOException e) {
      return false;
    }
  }

  /** Detaches the program of this or an earlier speaker, and deletes its maps. */
  static void remove(Path folder) throws IOException {
    if (Files.exists(folder)) {
      detachAllBut(folder, Set.of());
      for (Path file : files(folder)) {
        Files.delete(file);
      }
      Files.delete(folder);
    }
  }

  /** Writes what differs from the target, and renews the program if that is due. */
  void step(Target target, long now) throws IOException {
    Optional<Target> before = installed;
    boolean changed = before.filter(last -> last.hasSameRingsAs(target)).isEmpty();
    if (changed) {
      // Write the addresses first. A node that gets its probes back passes packets to this one.
      writeAddresses(target, before.isEmpty() ? 0 : now + NEW_ADDRESS_DELAY.toNanos());
      writePeers(target);
    }
    if (now - checkedAt >= CHECK_INTERVAL.toNanos()
        || before.filter(last -> last.layout().equals(target.layout())).isEmpty()) {
      // Attach before renewing, so that the lease ends if every attempt to attach fails.
      attach(target.layout().devices());
      BpfMap lease = maps.get(ProgramMaps.LEASE);
      ByteBuffer key = ProgramMaps.key(ProgramMaps.LEASE);
      lease.put(key, ProgramMaps.renewed(lease.get(key), now + LEASE.toNanos()));
      checkedAt = now;
    }
    installed = Optional.of(target);
  }

  /** Returns the target that the last successful {@link #step} has reached. */
  Optional<Target> installed() {
    return installed;
  }

  /** Returns the time at which a peer has last returned a probe, or 0 if it never has. */
  long returnedAt(int interfaceIndex, IpFamily family, MacAddress peer) throws IOException {
    return maps.get(ProgramMaps.PEERS)
        .get(ProgramMaps.peerKey(interfaceIndex, family, peer))
        .map(time -> time.getLong(0))
        .orElse(0L);
  }

  private void writeAddresses(Target target, long newOnesSearchFrom) throws IOException {
    BpfMap map = maps.get(ProgramMaps.ADDRESSES);
    Map<ByteBuffer, ByteBuffer> next = new HashMap<>();
    for (Device device : target.layout().devices()) {
      for (IpAddress address : target.movableAddresses()) {
        Ring ring = target.rings().get(new LocalView.LinkFamily(device.name(), address.family()));
        if (ring != null) {
          ByteBuffer key = ProgramMaps.addressKey(device, address);
          ByteBuffer old = addresses.get(key);
          long searchFrom = old == null ? newOnesSearchFrom : ProgramMaps.searchFrom(old);
          ByteBuffer value = ProgramMaps.address(device, address, ring.hop(address), searchFrom);
          if (!value.equals(old)) {
            map.put(key, value);
          }
          next.put(key, value);
        }
      }
    }
    for (ByteBuffer key : installed.isEmpty() ? map.keys(key -> true) : addresses.keySet()) {
      if (!next.containsKey(key)) {
        map.remove(key);
      }
    }
    addresses = next;
  }

  private void writePeers(Target target) throws IOException {
    BpfMap map = maps.get(ProgramMaps.PEERS);
    Set<ByteBuffer> obsolete = map.keys(key -> true);
    for (Target.Peer peer : target.peers().keySet()) {
      ByteBuffer key = ProgramMaps.peerKey(peer.device().index(), peer.family(), peer.mac());
      if (!obsolete.remove(key)) {
        map.put(key, ProgramMaps.value(ProgramMaps.PEERS));
      }
    }
    for (ByteBuffer key : obsolete) {
      map.remove(key);
    }
  }

  private void attach(List<Device> devices) throws IOException {
    Set<Path> links = new HashSet<>();
    for (Device device : devices) {
      if (IngressProgram.hasXdp(device.index())) {
        detachAllBut(folder, Set.of());
        throw new IOException(
            "the eBPF program cannot run before the XDP program of " + device.name());
      }
      Path link = folder.resolve(LINK + device.index());
      program.attachInFront(device.index(), link);
      links.add(link);
    }
    detachAllBut(folder, links);
  }

  private static void detachAllBut(Path folder, Set<Path> kept) throws IOException {
    for (Path link : links(folder)) {
      if (!kept.contains(link)) {
        IngressProgram.detach(link);
      }
    }
  }

  private static List<Path> links(Path folder) throws IOException {
    return files(folder).stream()
        .filter(file -> file.getFileName().toString().startsWith(LINK))
        .toList();
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.toList();
    }
  }

  /** Closes the file descriptors. The program goes on working. */
  @Override
  public void close() {
    program.close();
    maps.values().forEach(BpfMap::close);
  }
}
