package io.herald.cluster.trouble;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Numbered steps on one cluster, which ends when the run is closed. */
interface Run extends AutoCloseable {
  /**
   * A completed step.
   *
   * @param kinds the rows of the report's table under which the step counts
   */
  record Played(int number, String text, List<String> kinds, Trial.Outcome outcome) {}

  /** Waits until the cluster is healthy for the first time, and returns the violations. */
  List<String> begin();

  Played play(int number);

  void keepLogs(Path folder) throws IOException;

  @Override
  void close();
}
