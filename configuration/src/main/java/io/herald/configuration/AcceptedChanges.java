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
 * Decides which edits and deletions of custom resources are applied while some of the resources are
 * invalid. It does no I/O.
 *
 * <p>An object whose change causes an error keeps its active version, or is left out if it is new.
 * All other changes are applied, except {@link PrematureRemovals}: changes that remove addresses or
 * announcements which the invalid object may be meant to take over. Each change that has to wait
 * gets a warning.
 */
final class AcceptedChanges {

  /**
   * How often the objects are validated again after changes were undone, since undoing one change
   * can make another object invalid. If that is not enough, all active objects are restored.
   */
  private static final int MAX_ROUNDS = 8;

  private static final int MAX_NAMED_OBJECTS = 3;

  record Key(String kind, String name) {
    Key(ObjectRef object) {
      this(object.kind(), object.name());
    }
  }

  private final ConfigurationInput input;
  private final Map<Key, ResourceSource> activeVersions;
  private final Map<Key, ResourceSource> latestVersions;
  private final Map<Key, ResourceSource> acceptedVersions;
  private final Set<Key> errorCauses;
  private final Set<Key> removals = new HashSet<>();

  /**
   * Decides which differences between the latest custom resources ({@code input}, with the result
   * of parsing them) and their active versions (the last argument) can be applied.
   */
  AcceptedChanges(ConfigurationInput input, ParseResult result, ConfigurationInput active) {
    this.input = input;
    activeVersions = byKey(active);
    latestVersions = byKey(input);
    acceptedVersions = byKey(input);
    errorCauses = causesOfErrors(result);
    Configuration old = CustomResourceReader.read(active).parsed();
    for (int round = 0; round < MAX_ROUNDS; round++) {
      Configuration next = undoErrors().parsed();
      Set<Key> found = new PrematureRemovals(old, next, result, errorCauses, withheld()).find();
      found.removeIf(key -> !isChanged(key));
      if (found.isEmpty()) {
        return;
      }
      removals.addAll(found);
      found.forEach(this::undo);
    }
    activeVersions.keySet().forEach(this::undo);
    undoErrors();
  }

  /**
   * Returns the custom resources to activate: the latest version of each object whose change is
   * accepted, and the active version of all others. The result has errors only if the active
   * versions already had errors.
   */
  ConfigurationInput objects() {
    return input.withResources(List.copyOf(acceptedVersions.values()));
  }

  /**
   * Returns the errors of the latest custom resources, and a warning for each valid object whose
   * edit or deletion is withheld because of these errors.
   */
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
            .map(key -> withheldWarning(key, errors));
    return Stream.concat(errors.stream(), warnings).toList();
  }

  /**
   * Reports a conflict between an unchanged object and an edited one as an error of the edited
   * object, because that edit caused it. Any other error is returned as it is.
   */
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

  private ConfigurationProblem withheldWarning(Key key, List<ConfigurationProblem> errors) {
    ObjectRef object =
        Objects.requireNonNull(latestVersions.getOrDefault(key, activeVersions.get(key))).ref();
    // Name up to three invalid objects in the warning. Edited ones come first, because it is their
    // errors that make other changes wait.
    String invalid =
        errors.stream()
            .map(ConfigurationProblem::object)
            .distinct()
            .sorted(Comparator.comparing(other -> !isEdited(other)))
            .limit(MAX_NAMED_OBJECTS)
            .map(ObjectRef::toString)
            .collect(Collectors.joining(" and "));
    String what = latestVersions.containsKey(key) ? "its last change" : "its deletion";
    String why =
        removals.contains(key)
            ? "it removes addresses or announcements that an invalid object may be meant to take over"
            : "it would leave the configuration invalid";
    return ConfigurationProblem.changeWaiting(
        object,
        "%s is not in force, because %s".formatted(what, why),
        "correct the errors of %s, and the change takes effect".formatted(invalid));
  }

  /** Returns the objects whose creation, edit or deletion is not applied for the time being. */
  private Set<Key> withheld() {
    return Stream.concat(activeVersions.keySet().stream(), latestVersions.keySet().stream())
        .filter(key -> !isSame(latestVersions.get(key), acceptedVersions.get(key)))
        .collect(Collectors.toSet());
  }

  /**
   * Returns whether the object was created, edited or deleted in the API, compared with the active
   * configuration.
   */
  private boolean isEdited(ObjectRef object) {
    Key key = new Key(object);
    return !isSame(latestVersions.get(key), activeVersions.get(key));
  }

  private ParseResult undoErrors() {
    for (int round = 0; round < MAX_ROUNDS; round++) {
      ParseResult result = CustomResourceReader.read(objects());
      Set<Key> found = causesOfErrors(result);
      if (found.isEmpty()) {
        return result;
      }
      found.forEach(this::undo);
    }
    acceptedVersions.clear();
    activeVersions.keySet().forEach(this::undo);
    return CustomResourceReader.read(objects());
  }

  /**
   * Returns the changed objects that cause the result's errors. If an unchanged object has an
   * error, the cause is a changed object that it conflicts with or refers to. For example, deleting
   * a BFDProfile causes an error in the unchanged BGPPeer that uses it.
   */
  private Set<Key> causesOfErrors(ParseResult result) {
    Set<Key> found = new HashSet<>();
    Set<String> missingKinds = new HashSet<>();
    result.overlappingPools().forEach(pool -> found.add(new Key(pool)));
    for (ConfigurationProblem error : result.invalidating()) {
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
    activeVersions.keySet().stream()
        .filter(key -> missingKinds.contains(key.kind()))
        .forEach(found::add);
    found.removeIf(key -> !isChanged(key));
    return found;
  }

  /**
   * Goes back to the active version of an object, or leaves the object out if it is new. A pool
   * keeps its current status, because the DHCP leases there are not part of the user's change.
   */
  private void undo(Key key) {
    ResourceSource old = activeVersions.get(key);
    if (old == null) {
      acceptedVersions.remove(key);
    } else {
      acceptedVersions.put(key, old.withNetwork(latestVersions.getOrDefault(key, old).network()));
    }
  }

  private boolean isChanged(Key key) {
    return !isSame(acceptedVersions.get(key), activeVersions.get(key));
  }

  private static boolean isSame(@Nullable ResourceSource one, @Nullable ResourceSource other) {
    return one == null || other == null
        ? one == null && other == null
        : one.spec().equals(other.spec())
            && one.labels().equals(other.labels())
            && one.gateway().equals(other.gateway())
            && one.reservations().equals(other.reservations())
            && one.permissions().equals(other.permissions());
  }

  private static Map<Key, ResourceSource> byKey(ConfigurationInput input) {
    Map<Key, ResourceSource> objects = new HashMap<>();
    input.resources().forEach(source -> objects.putIfAbsent(new Key(source.ref()), source));
    return objects;
  }
}
