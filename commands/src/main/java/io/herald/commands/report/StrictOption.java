package io.herald.commands.report;

import io.herald.commands.cli.Subcommand;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.util.List;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/**
 * The option {@code --strict} of {@code status} and {@code doctor}, and the exit status that
 * follows from it and the problems that were found.
 */
public final class StrictOption {

  @Option(names = "--strict", description = "Exit with 1 for every problem, including warnings.")
  private boolean strict;

  /**
   * Returns the exit status: 1 if a problem is severe enough, otherwise 2 if a speaker could not be
   * reached, and otherwise 0. With {@code --strict}, every problem except an unreachable speaker is
   * severe enough.
   *
   * @param failing the mildest severity that fails the command without {@code --strict}
   */
  public int exitStatus(List<Problem> problems, Problem.Severity failing) {
    Predicate<Problem> isUnknown = problem -> problem.is(ProblemCode.SPEAKER_UNKNOWN);
    if (problems.stream()
        .filter(isUnknown.negate())
        .anyMatch(problem -> strict || problem.severity().compareTo(failing) <= 0)) {
      return Subcommand.PROBLEMS;
    }
    return problems.stream().anyMatch(isUnknown) ? Subcommand.UNKNOWN : Subcommand.SUCCESS;
  }
}
