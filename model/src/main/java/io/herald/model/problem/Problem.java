package io.herald.model.problem;

import com.google.gson.annotations.SerializedName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * Something that an operator should know of. The part that notices it chooses the code, and
 * docs/troubleshooting.md explains each.
 *
 * @param code one word for the kind of problem
 * @param subject a node's name, an object with its kind, or {@link #CLUSTER}
 */
public record Problem(String code, Severity severity, String subject, String message, String fix) {

  public static final String CLUSTER = "cluster";

  /** More problems of one kind are counted, but not listed. */
  private static final int MAX_LISTED = 25;

  /** The severities, the worst first. One that this release does not know reads as the first. */
  public enum Severity {
    /** Clients are affected, or would be by the next failure. */
    @SerializedName("error")
    ERROR,
    /** Something is broken, and Herald works around it. */
    @SerializedName("degraded")
    DEGRADED,
    /** It can be intended, or ends by itself. */
    @SerializedName("warning")
    WARNING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static Problem error(String code, String subject, String message, String fix) {
    return new Problem(code, Severity.ERROR, subject, message, fix);
  }

  public static Problem degraded(String code, String subject, String message, String fix) {
    return new Problem(code, Severity.DEGRADED, subject, message, fix);
  }

  public static Problem warning(String code, String subject, String message, String fix) {
    return new Problem(code, Severity.WARNING, subject, message, fix);
  }

  /** Returns this problem, but only as a warning if it is expected. */
  public Problem warningIf(boolean expected) {
    return expected ? warning(code, subject, message, fix) : this;
  }

  public boolean isError() {
    return severity == Severity.ERROR;
  }

  /** Returns the message and the fix in one line. */
  public String line() {
    return fix.isEmpty() ? message : message + "; " + fix;
  }

  /**
   * Returns the problems with the worst first, and replaces the end of a long run of one kind by
   * its number.
   */
  public static List<Problem> summarize(Collection<Problem> all) {
    Map<Problem, List<Problem>> byKind =
        new TreeMap<>(Comparator.comparing(Problem::severity).thenComparing(Problem::code));
    all.forEach(
        problem -> byKind.computeIfAbsent(problem, unused -> new ArrayList<>()).add(problem));
    List<Problem> listed = new ArrayList<>();
    byKind.forEach(
        (kind, same) -> {
          same.stream()
              .sorted(Comparator.comparing(Problem::subject))
              .limit(MAX_LISTED)
              .forEach(listed::add);
          if (same.size() > MAX_LISTED) {
            listed.add(
                new Problem(
                    kind.code,
                    kind.severity,
                    CLUSTER,
                    "problems of this kind that are not listed: " + (same.size() - MAX_LISTED),
                    "correct the listed ones first"));
          }
        });
    return listed;
  }
}
