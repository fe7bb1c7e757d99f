package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.herald.model.api.WriteProblem;
import io.kubernetes.client.openapi.ApiException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriteHealthTest {
  private long nanos;
  private boolean reachable = true;
  private final WriteHealth health = new WriteHealth(() -> nanos, () -> reachable);

  /** Each write is an object, the status of the response, and the milliseconds that it took. */
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a:200:5 a:409:5 b:404:5  | ''
          a:200:4000               | ''
          a:200:1200 b:200:1200    | writes to the API server are slow: b took 1.2 s
          a:504:6000 a:504:6000    | writes to the API server are slow: a took 6.0 s: 504 why
          a:200:1200 a:200:1200 a:200:5 | ''
          a:500:5                  | writes to the API server are refused: a: 500 why
          a:429:5                  | writes to the API server are refused: a: 429 why
          a:403:5 b:200:5          | writes to the API server are refused: a: 403 why
          a:400:5 b:422:5          | writes to the API server are refused: b: 422 why
          a:500:10000 a:500:10000  | writes to the API server are refused: a: 500 why
          a:500:5 a:503:5          | writes to the API server are refused: a: 500 why
          a:500:5 a:200:5          | ''
          a:500:5 b:200:30000      | ''
          """)
  void problem(String writes, String expected) {
    for (String write : writes.split(" ", -1)) {
      String[] parts = write.split(":", -1);
      write(parts[0], Integer.parseInt(parts[1]), Long.parseLong(parts[2]));
    }

    assertThat(health.problem().map(WriteProblem::message).orElse("")).isEqualTo(expected);
  }

  @Test
  void serverThatDoesNotAnswerAtAll_isNotAWriteProblem() {
    write("a", 504, 6000);
    write("a", 504, 6000);
    reachable = false;

    assertThat(health.problem()).isEmpty();
  }

  private void write(String object, int status, long millis) {
    Throwable thrown =
        catchThrowable(
            () ->
                health.track(
                    object,
                    () -> {
                      nanos += millis * 1_000_000;
                      if (status != 200) {
                        throw new ApiException(status, Map.of(), "{\"message\": \"why\"}");
                      }
                      return status;
                    }));
    assertThat(thrown instanceof ApiException).isEqualTo(status != 200);
  }
}
