package io.herald.model.config;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The permissions that a pool grants. Each annotation is {@code true}, {@code false} or a list of
 * namespaces.
 *
 * @param grantees the words in the annotation of each permission that has any
 */
public record PoolPermissions(Map<PoolPermission, Set<String>> grantees) {

  public static final PoolPermissions NONE = new PoolPermissions(Map.of());

  private static final String ALL = "true";

  public PoolPermissions {
    grantees = Map.copyOf(grantees);
  }

  /**
   * Reads the permissions from an object's annotations.
   *
   * @param annotations returns the value of an annotation, or an empty string if there is none
   */
  public static PoolPermissions of(UnaryOperator<String> annotations) {
    Map<PoolPermission, Set<String>> grantees = new EnumMap<>(PoolPermission.class);
    for (PoolPermission permission : PoolPermission.values()) {
      String text = annotations.apply(permission.annotation()).toLowerCase(Locale.ROOT);
      Set<String> words =
          Stream.of(text.split("[,\\s]+", -1))
              .filter(word -> !word.isEmpty() && !word.equals("false"))
              .collect(Collectors.toUnmodifiableSet());
      if (!words.isEmpty()) {
        grantees.put(permission, words);
      }
    }
    return new PoolPermissions(grantees);
  }

  public boolean grants(PoolPermission permission, String namespace) {
    Set<String> words = grantees.getOrDefault(permission, Set.of());
    return words.contains(ALL) || words.contains(namespace);
  }

  /** Returns the annotations from which {@link #of} reads these permissions. */
  public Map<String, String> annotations() {
    Map<String, String> annotations = new TreeMap<>();
    grantees.forEach(
        (permission, words) ->
            annotations.put(permission.annotation(), String.join(",", new TreeSet<>(words))));
    return annotations;
  }
}
