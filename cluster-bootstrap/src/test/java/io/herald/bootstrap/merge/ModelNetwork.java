package io.herald.bootstrap.merge;

import io.herald.bootstrap.merge.Gossip.Status;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.plan.MemberId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Nodes with a {@link ModelSpeaker} each, the faults between them, and the Lease. */
final class ModelNetwork {
  private final Random random;
  private final List<String> hosts;
  private final Map<String, ModelSpeaker> speakers = new TreeMap<>();

  /** Hosts that reach each other, but no other host. */
  private final Set<String> cutOff = new HashSet<>();

  /** Hosts that reach the others on the management port only. */
  private final Set<String> meshBlocked = new HashSet<>();

  /** Hosts that accept connections, but rarely respond. */
  private final Set<String> slow = new HashSet<>();

  /** The time from which two hosts have a TLS connection again, after a partition. */
  private final Map<List<String>, Integer> connectedAt = new HashMap<>();

  private boolean api;
  private @Nullable ModelSpeaker leaseHolder;
  int now;

  /** How many actor systems have been started. */
  int started;

  ModelNetwork(long seed) {
    random = new Random(seed);
    // Adjacent seeds produce the same first random number.
    random.nextLong();
    hosts = IntStream.range(0, 2 + random.nextInt(9)).mapToObj(i -> "node" + i).toList();
    api = random.nextBoolean();
  }

  /** Creates a network without faults, whose speakers are one cluster. */
  ModelNetwork(long seed, int size) {
    random = new Random(seed);
    hosts = IntStream.range(0, size).mapToObj("node%03d"::formatted).toList();
    api = true;
    hosts.forEach(this::start);
    Gossip all = Gossip.EMPTY;
    for (ModelSpeaker speaker : speakers.values()) {
      all = all.with(speaker.memberId, Status.UP);
    }
    for (ModelSpeaker speaker : speakers.values()) {
      speaker.gossip = all;
    }
  }

  /** Cuts every second node off from the others. */
  void partitionInHalves() {
    IntStream.range(0, hosts.size() / 2).forEach(i -> cutOff.add(hosts.get(2 * i + 1)));
  }

  /** Ends the partition. Each connection across it then needs up to this long for its handshake. */
  void healWithHandshakes(int seconds) {
    for (String one : cutOff) {
      for (String other : hosts) {
        if (!cutOff.contains(other)) {
          int ready = now + 1 + random.nextInt(seconds);
          connectedAt.put(List.of(one, other), ready);
          connectedAt.put(List.of(other, one), ready);
        }
      }
    }
    heal();
  }

  /** Returns the hosts of the speakers that would start an allocator if they saw none. */
  List<String> contenders() {
    return speakers.values().stream()
        .filter(ModelSpeaker::wouldContend)
        .map(speaker -> speaker.host)
        .toList();
  }

  /** Starts the speakers while faults occur, at a rate that depends on the seed. */
  void disturb() {
    int calm = 1 + random.nextInt(15);
    if (random.nextBoolean()) {
      choose(cutOff);
    }
    hosts.stream().filter(host -> random.nextInt(4) > 0).forEach(this::start);
    for (int end = 20 + random.nextInt(200); now < end; tick()) {
      if (random.nextInt(calm) == 0) {
        fault(pick(hosts));
      }
    }
    if (random.nextBoolean()) {
      // A power failure, which often leaves no majority.
      speakers.keySet().removeIf(host -> random.nextInt(3) > 0);
    }
  }

  private void fault(String host) {
    switch (random.nextInt(10)) {
      case 0, 1 -> speakers.remove(host);
      case 2, 3 -> start(host);
      case 4 -> Optional.ofNullable(speakers.get(host)).ifPresent(ModelSpeaker::leave);
      case 5 -> choose(cutOff);
      case 6 -> choose(slow);
      case 7 -> choose(meshBlocked);
      case 8 -> api = !api;
      default -> heal();
    }
  }

  private void choose(Set<String> some) {
    some.clear();
    hosts.stream().filter(host -> random.nextInt(3) == 0).forEach(some::add);
  }

  /** Ends the faults. Some nodes stay switched off, and the API server stays as it is. */
  void recover() {
    heal();
    for (String host : hosts) {
      if (!speakers.containsKey(host) && random.nextInt(3) == 0) {
        start(host);
      }
    }
  }

  private void heal() {
    cutOff.clear();
    meshBlocked.clear();
    slow.clear();
  }

  private void start(String host) {
    start(host, new ClusterView(), List.of());
  }

  private void start(String host, ClusterView view, List<String> seeds) {
    speakers.put(
        host, new ModelSpeaker(this, new MemberId(host + ":7946#" + ++started), view, seeds));
  }

  void tick() {
    now++;
    for (ModelSpeaker speaker : List.copyOf(speakers.values())) {
      if (speaker.hasEnded()) {
        start(speaker.host, speaker.view, speaker.nextSeeds);
      } else {
        speaker.tick();
      }
    }
    if (leaseHolder == null || !canRenewLease(leaseHolder)) {
      var contenders =
          speakers.values().stream()
              .filter(speaker -> canRenewLease(speaker) && speaker.membership().isOldestReachable())
              .toList();
      leaseHolder = contenders.isEmpty() ? null : pick(contenders);
    }
  }

  private boolean canRenewLease(ModelSpeaker speaker) {
    return api
        && speaker.equals(speakers.get(speaker.host))
        && speaker.is(Status.UP)
        && !slow.contains(speaker.host);
  }

  Optional<MemberId> leaseHolder() {
    return Optional.ofNullable(leaseHolder).map(speaker -> speaker.memberId);
  }

  /** Whether every running speaker has all running speakers as full members. */
  boolean isOneCluster() {
    for (ModelSpeaker one : speakers.values()) {
      for (ModelSpeaker other : speakers.values()) {
        if (!one.gossip.has(other.memberId) || one.gossip.status(other.memberId) != Status.UP) {
          return false;
        }
        // A dead member's last unreachability report about a live member matters only to the
        // allocator.
        if (api && one.gossip.isAccused(other.memberId)) {
          return false;
        }
      }
    }
    return true;
  }

  List<String> hosts() {
    return hosts;
  }

  /** The speaker at {@code to}, if its kernel accepts a connection. */
  Optional<ModelSpeaker> connect(String from, String to) {
    return Optional.ofNullable(speakers.get(to))
        .filter(speaker -> cutOff.contains(from) == cutOff.contains(to));
  }

  /**
   * Returns the speaker, if it accepts a connection and responds in time on the management port.
   */
  Optional<ModelSpeaker> call(String from, String to) {
    return connect(from, to)
        .filter(speaker -> !(slow.contains(from) || slow.contains(to)) || random.nextInt(5) == 0);
  }

  /**
   * Returns the speaker, if it accepts a connection and responds in time on the port between
   * speakers.
   */
  Optional<ModelSpeaker> callMesh(String from, String to) {
    return call(from, to)
        .filter(speaker -> meshBlocked.contains(from) == meshBlocked.contains(to))
        .filter(speaker -> now >= connectedAt.getOrDefault(List.of(from, to), 0));
  }

  /**
   * Returns the speaker at {@code from}, if its UDP heartbeats arrive. They also do from a slow
   * speaker, and from one whose TCP port is blocked, which is the harder case.
   */
  Optional<ModelSpeaker> sendsUdp(String from, String to) {
    return connect(to, from);
  }

  IpAddress address(String host) {
    return new IpAddress(IpFamily.IPV4, 0, Integer.parseInt(host.substring("node".length())));
  }

  <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Override
  public String toString() {
    return speakers.values().stream()
        .map(ModelSpeaker::toString)
        .collect(Collectors.joining("\n", "API server: " + api + "\n", ""));
  }
}
