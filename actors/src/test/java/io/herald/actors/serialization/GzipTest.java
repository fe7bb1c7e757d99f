package io.herald.actors.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class GzipTest {

  @Test
  void unpack_packedData_roundTrips() throws IOException {
    byte[] bytes = {1, 2, 3};
    assertThat(Gzip.unpack(Gzip.pack(bytes))).isEqualTo(bytes);
  }

  /** Without a limit, a few kilobytes could expand to fill all of a speaker's memory. */
  @Test
  void unpack_largerThanAnyPlan_isRejected() {
    byte[] small = Gzip.pack(new byte[40 << 20]);

    assertThat(small).hasSizeLessThan(64 << 10);
    assertThatIOException()
        .isThrownBy(() -> Gzip.unpack(small))
        .withMessageContaining("once unpacked");
  }
}
