package io.herald.kubernetes.configuration;

import io.herald.actors.config.Configuration;
import io.herald.actors.config.ConfigurationProblem;
import io.herald.actors.meta.ObjectRef;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which changes of the custom resources take effect while some are invalid. A change that
 * causes an error does not. Nor do edits and deletions that take something away, because the
 * rejected object may be what was meant to replace it. Pure.
 */
final class AcceptedChanges {

  /** Undoing one change can invalidate another. A longer chain is undone as a whole. */
  private static final int MAX_ROUNDS = 8;

  private record Key(String kind, String name) {
    Key(ObjectRef object) {
      this(object.kind(), object.name());
    }
  }

  private final ConfigurationInput input;
  private final Map<Key, ResourceSource> before;
  private final Map<Key, ResourceSource> current;
  private final Map<Key, ResourceSource> accepted;
  private final Set<Key> causes;

  /** Compares the input, which was read as {@code reading}, with the objects that are in force. */
  AcceptedChanges(ConfigurationInput input, ParseResult reading, ConfigurationInput inForce) {
    this.input = input;
    before = byKey(inForce);
    current = byKey(input);
    accepted = byKey(input);
    causes = causesOfErrors(reading);
    Configuration old = CustomResourceReader.read(inForce).read();
    if (takesAway(old, undoErrors().read())) {
      before.keySet().forEach(this::undo);
      undoErrors();
    }
  }

  /** Returns the objects that take effect. They have errors only if the earlier ones had. */
  ConfigurationInput objects() {
    return input.withResources(List.copyOf(accepted.values()));
  }

  /** Returns a warning for valid objects whose change has to wait. */
  List<ConfigurationProblem> warnings(ParseResult reading) {
    ObjectRef invalid = reading.invalidating().get(0).object();
    Set<String> invalidKinds =
        reading.invalidating().stream()
            .map(error -> error.object().kind())
            .collect(Collectors.toSet());
    return current.entrySet().stream()
        .filter(one -> !isSame(one.getValue(), accepted.get(one.getKey())))
        .map(one -> one.getValue().ref())
        .filter(
            object -> !causes.contains(new Key(object)) || !invalidKinds.contains(object.kind()))
        .sorted(Comparator.comparing(ObjectRef::toString))
        .limit(Problems.MAX_PROBLEMS)
        .map(
            object ->
                ConfigurationProblem.warning(
                    object,
                    "",
                    "its last change is not in force while another object is invalid",
                    "correct " + invalid))
        .toList();
  }

  private ParseResult undoErrors() {
    for (int round = 0; round < MAX_ROUNDS; round++) {
      ParseResult reading = CustomResourceReader.read(objects());
      Set<Key> found = causesOfErrors(reading);
      if (found.isEmpty()) {
        return reading;
      }
      found.forEach(this::undo);
    }
    accepted.clear();
    before.keySet().forEach(this::undo);
    return CustomResourceReader.read(objects());
  }

  /** An error of an unchanged object is due to a change of the objects that it refers to. */
  private Set<Key> causesOfErrors(ParseResult reading) {
    Set<Key> found = new HashSet<>();
    Set<String> missingKinds = new HashSet<>();
    reading.overlapping().forEach(pool -> found.add(new Key(pool)));
    for (ConfigurationProblem error : reading.invalidating()) {
      if (isChanged(new Key(error.object()))) {
        found.add(new Key(error.object()));
      } else {
        error.conflicting().stream()
            .map(Key::new)
            .filter(this::isChanged)
            .findFirst()
            .ifPresent(found::add);
        missingKinds.add(error.missingKind());
      }
    }
    before.keySet().stream().filter(key -> missingKinds.contains(key.kind())).forEach(found::add);
    found.removeIf(key -> !isChanged(key));
    return found;
  }

  /** An error in one protocol's objects does not hold back what the other protocol loses. */
  private boolean takesAway(Configuration old, Configuration next) {
    Set<String> kinds = causes.stream().map(Key::kind).collect(Collectors.toSet());
    boolean pools = kinds.contains("IPAddressPool");
    return (pools && ConfigurationRules.losesSomething(old, next))
        || ((pools || kinds.contains("L2Advertisement"))
            && ConfigurationRules.narrowsLayer2(old, next))
        || (!Set.of("L2Advertisement").containsAll(kinds)
            && ConfigurationRules.narrowsBgp(old, next));
  }

  /** A pool's status, which has its leases, is not part of a change. */
  private void undo(Key key) {
    ResourceSource old = before.get(key);
    if (old == null) {
      accepted.remove(key);
    } else {
      accepted.put(key, old.withNetwork(current.getOrDefault(key, old).network()));
    }
  }

  private boolean isChanged(Key key) {
    return !isSame(accepted.get(key), before.get(key));
  }

  private static boolean isSame(@Nullable ResourceSource one, @Nullable ResourceSource other) {
    return one == null || other == null
        ? one == null && other == null
        : one.spec().equals(other.spec())
            && one.labels().equals(other.labels())
            && one.gateway().equals(other.gateway());
  }

  private static Map<Key, ResourceSource> byKey(ConfigurationInput input) {
    Map<Key, ResourceSource> objects = new HashMap<>();
    input.resources().forEach(source -> objects.putIfAbsent(new Key(source.ref()), source));
    return objects;
  }
}
