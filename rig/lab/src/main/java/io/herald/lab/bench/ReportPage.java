package io.herald.lab.bench;

/** The content of a benchmark's report. */
public interface ReportPage {
  /** The human-readable page. */
  String markdown();

  /** Everything that was measured, as an object that can be written as JSON. */
  Object data();

  /** A page that is already rendered. */
  record Rendered(String markdown, Object data) implements ReportPage {}
}
