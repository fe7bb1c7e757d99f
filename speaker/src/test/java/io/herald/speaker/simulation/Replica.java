package io.herald.speaker.simulation;

import io.herald.model.nodes.NodeList;
import io.herald.model.report.SpeakerReport;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One actor system's copy of the replicated data, other than the plan. The latest write of a key
 * wins. A write is sent to all members at once, and gossip repairs what they have missed.
 */
public final class Replica {
  /** The name of a replicated value of type {@code T}. */
  public record Key<T>(String name) {}

  public static final Key<NodeList> NODE_LIST = new Key<>("nodes");

  /** A value, and the number of its write among all writes in the world. */
  record Register(Object value, long write) {}

  private final Speaker speaker;
  private final Map<Key<?>, List<Runnable>> followers = new LinkedHashMap<>();

  /** The registers. The map is replaced on each change, so that gossip need not copy it. */
  private Map<Key<?>, Register> registers = Map.of();

  /** What each machine's gossip last contained. */
  private final Object[] merged;

  Replica(Speaker speaker) {
    this.speaker = speaker;
    merged = new Object[speaker.machine.world.machines.size()];
  }

  static Key<SpeakerReport> reportOf(Machine machine) {
    return new Key<>("speaker-" + machine.name);
  }

  public <T> void write(Key<T> key, T value) {
    if (!read(key).equals(Optional.of(value))) {
      merge(Map.of(key, new Register(value, ++speaker.machine.world.writes)));
      speaker.gossip();
    }
  }

  @SuppressWarnings("unchecked") // Only write() stores values, and it checks their type.
  public <T> Optional<T> read(Key<T> key) {
    return Optional.ofNullable(registers.get(key)).map(register -> (T) register.value());
  }

  /** Passes the current value to a listener, if there is one, and then each new value. */
  public <T> void follow(Key<T> key, Consumer<T> listener) {
    Runnable follower = () -> read(key).ifPresent(listener);
    followers.computeIfAbsent(key, unused -> new ArrayList<>()).add(follower);
    follower.run();
  }

  Map<Key<?>, Register> registers() {
    return registers;
  }

  void onGossip(Machine from, Map<Key<?>, Register> theirs) {
    if (merged[from.index] != theirs) {
      merged[from.index] = theirs;
      merge(theirs);
    }
  }

  void merge(Map<Key<?>, Register> theirs) {
    List<Key<?>> changed = new ArrayList<>();
    theirs.forEach(
        (key, register) -> {
          Register own = registers.get(key);
          if (own == null || own.write() < register.write()) {
            changed.add(key);
          }
        });
    if (!changed.isEmpty()) {
      Map<Key<?>, Register> next = new LinkedHashMap<>(registers);
      changed.forEach(key -> next.put(key, theirs.get(key)));
      registers = next;
      changed.forEach(key -> followers.getOrDefault(key, List.of()).forEach(Runnable::run));
    }
  }
}
