package io.herald.configuration;

import io.herald.model.config.Configuration;
import io.herald.model.config.ConfigurationProblem;
import io.herald.model.meta.ObjectRef;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which changes of the custom resources take effect while some are invalid. A change that
 * causes an error does not. Nor do {@link PrematureRemovals}, which take away something that a
 * rejected object may be meant to replace. Pure.
 */
final class AcceptedChanges {

  /** Undoing one change can invalidate another. A longer chain is undone as a whole. */
  private static final int MAX_ROUNDS = 8;

  private static final int MAX_NAMED_OBJECTS = 3;

  record Key(String kind, String name) {
    Key(ObjectRef object) {
      this(object.kind(), object.name());
    }
  }

  private final ConfigurationInput input;
  private final Map<Key, ResourceSource> before;
  private final Map<Key, ResourceSource> current;
  private final Map<Key, ResourceSource> accepted;
  private final Set<Key> causes;
  private final Set<Key> removals = new HashSet<>();

  /** Compares the input, which was read as {@code reading}, with the objects that are in force. */
  AcceptedChanges(ConfigurationInput input, ParseResult reading, ConfigurationInput inForce) {
    this.input = input;
    before = byKey(inForce);
    current = byKey(input);
    accepted = byKey(input);
    causes = causesOfErrors(reading);
    Configuration old = CustomResourceReader.read(inForce).parsed();
    for (int round = 0; round < MAX_ROUNDS; round++) {
      Configuration next = undoErrors().parsed();
      Set<Key> found = new PrematureRemovals(old, next, reading, causes, withheld()).find();
      found.removeIf(key -> !isChanged(key));
      if (found.isEmpty()) {
        return;
      }
      removals.addAll(found);
      found.forEach(this::undo);
    }
    before.keySet().forEach(this::undo);
    undoErrors();
  }

  /** Returns the objects that take effect. They have errors only if the earlier ones had. */
  ConfigurationInput objects() {
    return input.withResources(List.copyOf(accepted.values()));
  }

  /** Returns the input's errors, and a warning for each other object whose change has to wait. */
  List<ConfigurationProblem> problems() {
    List<ConfigurationProblem> errors =
        CustomResourceReader.read(input, this::isEdited).invalidating().stream()
            .map(this::blameChange)
            .toList();
    Set<Key> invalid =
        errors.stream().map(error -> new Key(error.object())).collect(Collectors.toSet());
    Stream<ConfigurationProblem> warnings =
        withheld().stream()
            .filter(key -> !invalid.contains(key))
            .sorted(Comparator.comparing(Key::kind).thenComparing(Key::name))
            .limit(Problems.MAX_PROBLEMS)
            .map(key -> waiting(key, errors));
    return Stream.concat(errors.stream(), warnings).toList();
  }

  /** Moves the error of an unchanged object to the changed object that it conflicts with. */
  private ConfigurationProblem blameChange(ConfigurationProblem error) {
    return error.conflicting().stream()
        .filter(other -> isEdited(other) && !isEdited(error.object()))
        .findFirst()
        .map(
            other ->
                new ConfigurationProblem(
                        other,
                        "spec",
                        "conflicts with %s (%s)".formatted(error.object(), error.description()),
                        "undo this change, or change %s: %s".formatted(error.object(), error.fix()))
                    .conflictingWith(error.object()))
        .orElse(error);
  }

  private ConfigurationProblem waiting(Key key, List<ConfigurationProblem> errors) {
    ObjectRef object = Objects.requireNonNull(current.getOrDefault(key, before.get(key))).ref();
    // The errors of changed objects are the ones that hold other changes up.
    String invalid =
        errors.stream()
            .map(ConfigurationProblem::object)
            .distinct()
            .sorted(Comparator.comparing(other -> !isEdited(other)))
            .limit(MAX_NAMED_OBJECTS)
            .map(ObjectRef::toString)
            .collect(Collectors.joining(" and "));
    String what = current.containsKey(key) ? "its last change" : "its deletion";
    String why =
        removals.contains(key)
            ? "it removes addresses or announcements that an invalid object may be meant to take over"
            : "it would leave the configuration invalid";
    return ConfigurationProblem.changeWaiting(
        object,
        "%s is not in force, because %s".formatted(what, why),
        "correct the errors of %s, and the change takes effect".formatted(invalid));
  }

  /** Returns the objects whose change does not take effect. */
  private Set<Key> withheld() {
    return Stream.concat(before.keySet().stream(), current.keySet().stream())
        .filter(key -> !isSame(current.get(key), accepted.get(key)))
        .collect(Collectors.toSet());
  }

  /** Whether the object in the API differs from the version that is in force. */
  private boolean isEdited(ObjectRef object) {
    Key key = new Key(object);
    return !isSame(current.get(key), before.get(key));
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
