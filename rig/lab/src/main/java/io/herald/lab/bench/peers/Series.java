package io.herald.lab.bench.peers;

import io.herald.lab.bench.Distribution;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * All runs of one failure under one load.
 *
 * @param failure the failure's ID
 * @param title its description
 * @param busy whether the busy loops ran
 * @param sights the client's measurements, ordered by run and then by contender
 */
record Series(String failure, String title, boolean busy, List<Measurement> sights) {
  /** The contender that all others are compared with. */
  static final String REFERENCE = "Herald";

  Series {
    sights = List.copyOf(sights);
  }

  enum Measure {
    TAKEOVER("another node announces", Measurement::takeoverMillis),
    OUTAGE("client with a warm cache waits", Measurement::outageMillis),
    UNANSWERED("nobody answers who has", Measurement::unansweredMillis);

    private final String words;
    private final ToDoubleFunction<Measurement> value;

    Measure(String words, ToDoubleFunction<Measurement> value) {
      this.words = words;
      this.value = value;
    }

    String words() {
      return words;
    }
  }

  /** The contenders' names, Herald first. */
  List<String> contenders() {
    return sights.stream().map(Measurement::contender).distinct().toList();
  }

  List<Measurement> of(String contender) {
    return sights.stream()
        .filter(measurement -> measurement.contender().equals(contender))
        .toList();
  }

  Distribution values(String contender, Measure measure) {
    return Distribution.of(of(contender).stream().mapToDouble(measure.value).toArray());
  }

  /** False for the takeover if Herald needed none, because its clients were served all along. */
  boolean isComparable(Measure measure) {
    return Double.isFinite(values(REFERENCE, measure).best());
  }

  /** The ratio of a contender's median to Herald's median. */
  double ratio(String contender, Measure measure) {
    return values(contender, measure).median() / values(REFERENCE, measure).median();
  }

  /**
   * Describes each measure in which a contender's median or worst value is lower than Herald's. The
   * list is empty if there is none.
   */
  List<String> better(String contender) {
    var better = new ArrayList<String>();
    for (var measure : Measure.values()) {
      if (!isComparable(measure)) {
        continue;
      }
      var own = values(contender, measure);
      var herald = values(REFERENCE, measure);
      if (own.median() < herald.median()) {
        better.add(measure.words());
      } else if (own.worst() < herald.worst()) {
        better.add(measure.words() + " (worst)");
      }
    }
    if (twoAnswerers(contender) < twoAnswerers(REFERENCE)) {
      better.add("two answerers");
    }
    return better;
  }

  /** The worst time with two answerers, in milliseconds. */
  double twoAnswerers(String contender) {
    return of(contender).stream().mapToDouble(Measurement::twoAnswerersMillis).max().orElse(0);
  }
}
