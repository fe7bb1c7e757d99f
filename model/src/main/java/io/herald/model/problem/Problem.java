package io.herald.model.problem;

import com.google.gson.annotations.SerializedName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A problem that Herald reports to operators. The component that detects a problem chooses its
 * code, and docs/troubleshooting.md explains every code. The names of the record's components are
 * the JSON field names.
 *
 * @param code the label of a {@link ProblemCode}. It is text, because a speaker of another release
 *     may know other codes
 * @param subject what has the problem: a node's name, an object with its kind, or {@link #CLUSTER}
 * @param fix what the operator can do; may be empty
 * @param fixParts the parts of the {@link Fix} from which {@code fix} was worded. The list is empty
 *     if that is only text, as it always is from speakers up to 0.8.0
 */
public record Problem(
    String code,
    Severity severity,
    String subject,
    String message,
    String fix,
    List<Fix.Part> fixParts) {

  public static final String CLUSTER = "cluster";

  /**
   * The maximum number of problems with the same code and severity that {@link #summarize} lists.
   * Any further ones are only counted.
   */
  private static final int MAX_LISTED = 25;

  /**
   * How serious a problem is, with the worst first. When JSON from another release is read, an
   * unknown severity becomes {@link #ERROR}, because that is the first constant.
   */
  public enum Severity {
    /** The problem affects clients, or will do so after the next failure. */
    @SerializedName("error")
    ERROR,
    /** Something is broken, and Herald works around it. */
    @SerializedName("degraded")
    DEGRADED,
    /** The situation may be intended, or ends without any action by the operator. */
    @SerializedName("warning")
    WARNING;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public Problem {
    fixParts = List.copyOf(fixParts);
  }

  public Problem(String code, Severity severity, String subject, String message, String fix) {
    this(code, severity, subject, message, fix, List.of());
  }

  public Problem(String code, Severity severity, String subject, String message, Fix fix) {
    this(code, severity, subject, message, fix.toString(), fix.partsForJson());
  }

  public static Problem error(ProblemCode code, String subject, String message, Fix fix) {
    return new Problem(code.label(), Severity.ERROR, subject, message, fix);
  }

  public static Problem error(ProblemCode code, String subject, String message, String fix) {
    return new Problem(code.label(), Severity.ERROR, subject, message, fix);
  }

  public static Problem degraded(ProblemCode code, String subject, String message, String fix) {
    return new Problem(code.label(), Severity.DEGRADED, subject, message, fix);
  }

  public static Problem warning(ProblemCode code, String subject, String message, Fix fix) {
    return new Problem(code.label(), Severity.WARNING, subject, message, fix);
  }

  public static Problem warning(ProblemCode code, String subject, String message, String fix) {
    return new Problem(code.label(), Severity.WARNING, subject, message, fix);
  }

  /**
   * Returns a copy with the severity {@code WARNING} if {@code expected} is true, and otherwise
   * this problem.
   */
  public Problem warningIf(boolean expected) {
    return expected ? new Problem(code, Severity.WARNING, subject, message, fix, fixParts) : this;
  }

  /** Returns the fix as a value. It is only the text if this release cannot word all its parts. */
  public Fix remedy() {
    return Fix.read(fix, fixParts);
  }

  public boolean is(ProblemCode... codes) {
    return Stream.of(codes).map(ProblemCode::label).anyMatch(code::equals);
  }

  public boolean isError() {
    return severity == Severity.ERROR;
  }

  /** Returns the message and the fix in one line. */
  public String line() {
    return fix.isEmpty() ? message : message + "; " + fix;
  }

  /**
   * Returns the problems sorted by severity, with the worst first, and then by code and subject. If
   * more than {@link #MAX_LISTED} have the same severity and code, the rest of those are replaced
   * by one entry that gives their number.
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
