package io.herald.speaker.http;

import akka.http.javadsl.model.HttpRequest;
import io.herald.model.problem.Fix;
import io.herald.model.problem.Problem;
import io.herald.model.problem.ProblemCode;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Reports a Prometheus that gets only the public metrics. Its scrapes succeed, so nothing else
 * would show that the alerts about pools, addresses and BGP peers cannot fire. Thread-safe.
 */
final class TokenlessScrapes {
  /** The header that tells Prometheus and compatible scrapers from other clients. */
  static final String HEADER = "X-Prometheus-Scrape-Timeout-Seconds";

  /** Prometheus drops a series after this time, so it scrapes more often. */
  static final Duration LISTED_FOR = Duration.ofMinutes(5);

  /** The problem names neither node nor client, so that all speakers' reports merge into one. */
  private static final Problem PROBLEM =
      Problem.warning(
          ProblemCode.SCRAPED_WITHOUT_TOKEN,
          Problem.CLUSTER,
          "a Prometheus has scraped the speakers without a valid token in the last 5 minutes, so it"
              + " lacks the metrics and alerts about Services, addresses, pools and BGP peers",
          Fix.edit(
              "let it send the current token from the Secret herald-token, or let it scrape the port"
                  + " that HERALD_METRICS_PORT opens (docs/operating.md#scraping)"));

  private final LongSupplier nanoTime;
  private volatile long listedUntil;

  TokenlessScrapes(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    listedUntil = nanoTime.getAsLong();
  }

  /** Takes note of a request that may read only the public metrics. */
  void record(HttpRequest request) {
    if (request.getHeader(HEADER).isPresent()) {
      listedUntil = nanoTime.getAsLong() + LISTED_FOR.toNanos();
    }
  }

  List<Problem> problems() {
    return nanoTime.getAsLong() - listedUntil < 0 ? List.of(PROBLEM) : List.of();
  }
}
