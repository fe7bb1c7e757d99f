package io.herald.speaker.http;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.headers.RawHeader;
import io.herald.model.problem.Problem;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class TokenlessScrapesTest {
  private final AtomicLong now = new AtomicLong(-1);
  private final TokenlessScrapes scrapes = new TokenlessScrapes(now::get);

  @Test
  void requestOfAnotherClient_isNotReported() {
    scrapes.record(HttpRequest.GET("/metrics"));

    assertThat(scrapes.problems()).isEmpty();
  }

  @Test
  void requestOfPrometheus_isReportedForFiveMinutes() {
    scrapes.record(
        HttpRequest.GET("/metrics").addHeader(RawHeader.create(TokenlessScrapes.HEADER, "10")));

    now.addAndGet(TokenlessScrapes.LISTED_FOR.toNanos() - 1);
    assertThat(scrapes.problems()).extracting(Problem::code).containsExactly("ScrapedWithoutToken");
    now.incrementAndGet();
    assertThat(scrapes.problems()).isEmpty();
  }
}
