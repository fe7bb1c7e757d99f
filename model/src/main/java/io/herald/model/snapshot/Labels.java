package io.herald.model.snapshot;

import java.util.Map;

/**
 * Limits how many labels of an object the allocator keeps in memory. Without a limit, any user who
 * may write Services or Namespaces could exhaust that memory, since labels can fill an object up to
 * its maximum size.
 */
public final class Labels {

  public static final int MAX_LABELS = 100;

  /** The maximum total length of the label keys and values that are kept for one object. */
  public static final int MAX_CHARACTERS = 4096;

  private static final String UNREAD_KEY = "too many";

  /**
   * The placeholder that replaces all labels of a Node or Namespace that has too many. It cannot
   * clash with real labels, because their keys contain no spaces.
   */
  public static final Map<String, String> UNREAD = Map.of(UNREAD_KEY, "");

  private Labels() {}

  /** Returns whether the labels are within {@link #MAX_LABELS} and {@link #MAX_CHARACTERS}. */
  public static boolean fit(Map<String, String> labels) {
    return !areUnread(bounded(labels));
  }

  /**
   * Returns the labels unchanged if they are within {@link #MAX_LABELS} and {@link
   * #MAX_CHARACTERS}. Otherwise returns a placeholder, which {@link #areUnread} recognizes.
   */
  public static Map<String, String> bounded(Map<String, String> labels) {
    return bounded(labels, MAX_LABELS, MAX_CHARACTERS);
  }

  public static Map<String, String> bounded(
      Map<String, String> labels, int maxLabels, int maxCharacters) {
    return labels.size() <= maxLabels
            && labels.entrySet().stream()
                    .mapToInt(label -> label.getKey().length() + label.getValue().length())
                    .sum()
                <= maxCharacters
        ? labels
        : UNREAD;
  }

  /**
   * Returns whether this map is the placeholder for an object that had too many labels to keep.
   * Label selectors cannot be evaluated for such an object.
   */
  public static boolean areUnread(Map<String, String> labels) {
    return labels.containsKey(UNREAD_KEY);
  }
}
