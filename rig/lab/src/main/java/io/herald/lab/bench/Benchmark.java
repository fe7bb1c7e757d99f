package io.herald.lab.bench;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/** A subcommand of {@code bin/bench}. Its {@link Report} has the name of its {@link Command}. */
public abstract class Benchmark implements Callable<Integer> {
  private final Machine machine = Machine.now();

  /** Checks the options and measures. */
  protected abstract ReportPage measure() throws IOException;

  @Override
  public final Integer call() throws IOException {
    System.out.println(save(measure()));
    return 0;
  }

  /**
   * Writes the report and returns its text. Long benchmarks call this after each run, so that an
   * interruption does not lose their results.
   */
  protected final String save(ReportPage page) {
    var name = getClass().getAnnotation(Command.class).name();
    return Report.of(name, machine, page.markdown(), page.data()).write();
  }
}
