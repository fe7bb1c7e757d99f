package io.herald.commands;

import io.herald.commands.cli.Subcommand;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;

/** {@code herald __complete WORD...}: completes the last word for kubectl's shell completion. */
@Command(name = "__complete", hidden = true)
final class CompleteCommand implements Callable<Integer> {

  /**
   * The last line of the output is a directive for cobra, kubectl's CLI library: ":4" turns off the
   * shell's completion of file names, and ":0" leaves it on.
   */
  private static final String NO_FILES = ":4";

  private static final String FILES = ":0";

  // These two fields only make picocli accept any words. call() reads the original arguments.
  @SuppressWarnings("unused")
  @Parameters
  private List<String> words = new ArrayList<>();

  @SuppressWarnings("unused")
  @Unmatched
  private List<String> options = new ArrayList<>();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    List<String> all = spec.root().commandLine().getParseResult().originalArgs();
    String[] typed = all.subList(all.indexOf(spec.name()) + 1, all.size()).toArray(String[]::new);
    String last = typed.length == 0 ? "" : typed[typed.length - 1];
    List<CharSequence> endings = new ArrayList<>();
    AutoComplete.complete(
        spec.root(), typed, Math.max(0, typed.length - 1), last.length(), 0, endings);
    var out = spec.commandLine().getOut();
    endings.stream().map(ending -> last + ending).sorted().distinct().forEach(out::println);
    out.println(endings.isEmpty() ? FILES : NO_FILES);
    out.flush();
    return Subcommand.SUCCESS;
  }
}
