package io.herald.configuration;

import java.text.Normalizer;
import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/** Suggests the intended word for a misspelled one. */
public final class Spelling {

  private Spelling() {}

  /** Returns the known word most similar to {@code word}. Letter case only breaks ties. */
  public static String nearest(String word, Collection<String> known) {
    return known.stream()
        .sorted()
        .min(
            Comparator.comparingInt((String candidate) -> distance(lower(candidate), lower(word)))
                .thenComparingInt(candidate -> distance(candidate, word)))
        .orElseThrow();
  }

  /**
   * Returns the known word that is most similar to {@code word}, or empty if more than a third of
   * its letters would have to change.
   */
  public static Optional<String> similar(String word, Collection<String> known) {
    return Optional.of(known)
        .filter(words -> !words.isEmpty())
        .map(words -> nearest(word, words))
        .filter(candidate -> 3 * distance(lower(candidate), lower(word)) <= candidate.length());
  }

  /** Returns whether the words are at most two edits apart, ignoring case. */
  public static boolean isNearly(String word, String known) {
    return Math.abs(word.length() - known.length()) <= 2
        && distance(lower(word), lower(known)) <= 2;
  }

  /**
   * Converts a word to lower case, and replaces full-width letters, which Japanese keyboards
   * produce, with their ASCII forms.
   */
  private static String lower(String word) {
    return Normalizer.normalize(word, Normalizer.Form.NFKC).toLowerCase(Locale.ROOT);
  }

  /** Returns the Levenshtein distance. */
  static int distance(String a, String b) {
    int[] row = IntStream.rangeClosed(0, b.length()).toArray();
    for (int i = 1; i <= a.length(); i++) {
      int diagonal = row[0];
      row[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        int substitution = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(substitution, 1 + Math.min(row[j], row[j - 1]));
      }
    }
    return row[b.length()];
  }
}
