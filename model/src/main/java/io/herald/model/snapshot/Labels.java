package io.herald.model.snapshot;

import java.util.Map;

/**
 * Limits the labels that are kept for an object, since any user who may write a Service or a
 * Namespace can add labels up to the size limit of an object.
 */
public final class Labels {

  public static final int MAX_LABELS = 100;

  /** The maximum total length of the keys and values. */
  public static final int MAX_CHARACTERS = 4096;

  /** The placeholder for labels that were dropped. No real label has a space in its name. */
  private static final String UNREAD = "too many";

  private Labels() {}

  /** Returns the labels, or a placeholder if there are too many. */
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
        : Map.of(UNREAD, "");
  }

  /** Whether there were too many labels to keep, so that no selector can be applied to them. */
  public static boolean areUnread(Map<String, String> labels) {
    return labels.containsKey(UNREAD);
  }
}
