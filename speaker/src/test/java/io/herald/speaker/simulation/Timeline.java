package io.herald.speaker.simulation;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collectors;

/** The most recent events, for diagnosing a failure. */
public final class Timeline {
  private static final int KEPT = 120;

  private record Line(long nanos, String who, String what) {
    @Override
    public String toString() {
      return "%10.3f s  %-8s %s".formatted(nanos / 1e9, who, what);
    }
  }

  private final Deque<Line> lines = new ArrayDeque<>();

  void add(long nanos, String who, String what) {
    lines.add(new Line(nanos, who, what));
    if (Trace.ON) {
      Trace.print(lines.getLast().toString());
    }
    if (lines.size() > KEPT) {
      lines.remove();
    }
  }

  @Override
  public String toString() {
    return lines.stream().map(Line::toString).collect(Collectors.joining("\n"));
  }
}
