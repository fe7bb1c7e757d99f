package io.herald.speaker.simulation;

import io.herald.model.net.IpAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The ARP cache of a Linux host on the LAN, which clients may share. An announcement replaces an
 * entry. An entry that has not been confirmed for a while is checked by unicast, and dropped if
 * that gets no answer.
 */
public final class ArpCache {
  /** The time for which an entry is reachable, and the delay before its first probe. */
  private static final long TRUSTED = 35_000 * World.MS;

  /** The time that three unicast probes take. */
  private static final long PROBING = 3_000 * World.MS;

  private static final class Entry {
    Machine machine;
    long probeAt;
    boolean probing;

    Entry(Machine machine, long now) {
      this.machine = machine;
      probeAt = now + TRUSTED;
    }
  }

  private final World world;
  private final Map<IpAddress, Entry> entries = new HashMap<>();

  private final Map<Map.Entry<IpAddress, Machine>, Long> arrivedAt = new HashMap<>();

  ArpCache(World world) {
    this.world = world;
  }

  /**
   * Returns the machine to which a packet for the address is sent now, or nothing if no machine
   * answers ARP. The packet arrives only if {@link World#reachesClients} is true of that machine.
   */
  public Optional<Machine> resolve(IpAddress address) {
    Entry entry = entries.get(address);
    if (entry != null && (world.now < entry.probeAt || isConfirmed(address, entry))) {
      return Optional.of(entry.machine);
    }
    entries.remove(address);
    Optional<Machine> found = broadcast(address);
    found.ifPresent(machine -> entries.put(address, new Entry(machine, world.now)));
    return found;
  }

  /** Probes an entry, and returns whether it may still be used. */
  private boolean isConfirmed(IpAddress address, Entry entry) {
    if (world.reachesClients(entry.machine) && entry.machine.answers(address)) {
      entry.probing = false;
      entry.probeAt = world.now + TRUSTED;
      return true;
    }
    if (!entry.probing) {
      entry.probing = true;
      entry.probeAt = world.now + PROBING;
      return true;
    }
    return false;
  }

  private Optional<Machine> broadcast(IpAddress address) {
    for (Machine machine : world.machines) {
      if (world.reachesClients(machine) && machine.awake()) {
        Optional<Machine> named =
            machine.greets(address) ? Optional.of(machine) : machine.wire.absentOwner(address);
        if (named.isPresent()) {
          return named;
        }
      }
    }
    return Optional.empty();
  }

  /** Receives a gratuitous announcement, which changes an entry but creates none. */
  void announced(IpAddress address, Machine machine) {
    Entry entry = entries.get(address);
    if (entry != null && entry.machine != machine) {
      entries.put(address, new Entry(machine, world.now));
      arrivedAt.put(Map.entry(address, machine), world.now);
    }
  }

  /** Returns whether a machine has drawn the clients of an address to itself after a time. */
  public boolean hasArrived(IpAddress address, Machine machine, long after) {
    return arrivedAt.getOrDefault(Map.entry(address, machine), Long.MIN_VALUE) > after;
  }
}
