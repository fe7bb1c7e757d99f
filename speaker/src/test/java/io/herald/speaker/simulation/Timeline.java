package io.herald.speaker.simulation;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** All faults and changes of a run, and its most recent other events, for diagnosing a failure. */
public final class Timeline {
  private static final int KEPT = 120;

  private record Line(long nanos, String who, String what) {
    @Override
    public String toString() {
      return "%10.3f s  %-8s %s".formatted(nanos / 1e9, who, what);
    }
  }

  private final Deque<Line> lines = new ArrayDeque<>();

  private final List<Line> earlierSteps = new ArrayList<>();

  void add(long nanos, String who, String what) {
    lines.add(new Line(nanos, who, what));
    if (Trace.ON) {
      Trace.print(lines.getLast().toString());
    }
    if (lines.size() > KEPT) {
      Line oldest = lines.remove();
      if (oldest.who.equals("*")) {
        earlierSteps.add(oldest);
      }
    }
  }

  @Override
  public String toString() {
    return Stream.concat(earlierSteps.stream(), lines.stream())
        .map(Line::toString)
        .collect(Collectors.joining("\n"));
  }
}
