package io.herald.commands.report;

import io.herald.commands.cli.Subcommand;
import io.herald.model.problem.Problem;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** Derives the exit status of {@code status} and {@code doctor} from their problems. */
public final class Strictness {

  @Option(names = "--strict", description = "Exit with 1 for every problem, including warnings.")
  private boolean strict;

  /**
   * Returns the exit status. A speaker that cannot be reached has its own status, unless there is a
   * failure.
   *
   * @param failing the mildest severity that fails the command without {@code --strict}
   */
  public int exitStatus(List<Problem> problems, Problem.Severity failing) {
    Predicate<Problem> isUnknown = problem -> problem.code().equals("SpeakerUnknown");
    if (problems.stream()
        .filter(isUnknown.negate())
        .anyMatch(problem -> strict || problem.severity().compareTo(failing) <= 0)) {
      return Subcommand.PROBLEMS;
    }
    return problems.stream().anyMatch(isUnknown) ? Subcommand.UNKNOWN : Subcommand.SUCCESS;
  }
}
