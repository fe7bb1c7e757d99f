package io.herald.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.lab.network.LabException;
import org.junit.jupiter.api.Test;

class OpenedTest {
  @Test
  void closeAfter_resourceRethrowsTheCause_closesTheOthersAndKeepsTheCause() {
    var cause = new LabException("the client does not start");
    var other = new LabException("a namespace is left");
    var opened = new Opened();
    opened.add(
        () -> {
          throw other;
        });
    opened.add(
        () -> {
          throw cause;
        });

    opened.closeAfter(cause);

    assertThat(cause).hasSuppressedException(other);
    assertThat(cause.getSuppressed()).hasSize(1);
  }
}
