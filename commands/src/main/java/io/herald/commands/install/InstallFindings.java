package io.herald.commands.install;

import java.util.function.Consumer;

/** Collects and prints what the installer's checks find. */
final class InstallFindings {

  private final Consumer<String> print;
  private boolean problems;
  private boolean incomplete;

  InstallFindings(Consumer<String> print) {
    this.print = print;
  }

  /** Reports something that stops the installation, unless the user forces it. */
  void problem(String text) {
    problems = true;
    print.accept("problem: " + text);
  }

  void warning(String text) {
    print.accept("warning: " + text);
  }

  /** Reports a check that could not run. */
  void unchecked(String what) {
    skipped("not checked: " + what);
  }

  /** Reports a check that could not run, in a sentence that says so itself. */
  void skipped(String sentence) {
    incomplete = true;
    print.accept("note: " + sentence);
  }

  boolean hasProblems() {
    return problems;
  }

  boolean isIncomplete() {
    return incomplete;
  }
}
