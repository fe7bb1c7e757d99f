package io.herald.actors.snapshot;

import java.util.Map;

/**
 * Limits the labels that are kept of an object: anybody who may write a Service or a Namespace can
 * give it as many as fit into an object.
 */
public final class Labels {

  /** The most labels that are kept of one object. */
  public static final int MAX_LABELS = 100;

  /** The most characters that they may have together. */
  public static final int MAX_CHARACTERS = 4096;

  /** Stands for labels that were not kept. No label has a blank in its name. */
  private static final String UNREAD = "too many";

  private Labels() {}

  /** These labels, or a stand-in if there are too many. */
  public static Map<String, String> kept(Map<String, String> labels) {
    return kept(labels, MAX_LABELS, MAX_CHARACTERS);
  }

  public static Map<String, String> kept(Map<String, String> labels, int most, int longest) {
    return labels.size() <= most
            && labels.entrySet().stream()
                    .mapToInt(label -> label.getKey().length() + label.getValue().length())
                    .sum()
                <= longest
        ? labels
        : Map.of(UNREAD, "");
  }

  /** Whether there were too many labels to keep, so that no selector can be applied to them. */
  public static boolean areUnread(Map<String, String> labels) {
    return labels.containsKey(UNREAD);
  }
}
