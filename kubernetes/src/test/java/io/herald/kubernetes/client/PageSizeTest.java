package io.herald.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PageSizeTest {

  /** Each row has the number of objects in the last page, and the length of each in characters. */
  @ParameterizedTest
  @CsvSource({
    "100, 1500, 500",
    "100, 10000, 209",
    "100, 240000, 10",
    "10, 1500000, 10",
    "0, 0, 500"
  })
  void next_afterAPage_isWhatFitsTwoMillionCharacters(int objects, long each, int next) {
    PageSize size = new PageSize();
    assertThat(size.next()).isEqualTo(20);
    size.update(objects, objects * each);
    assertThat(size.next()).isEqualTo(next);
  }
}
