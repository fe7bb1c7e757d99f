package io.herald.bootstrap.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class KeytoolGeneratorTest {

  @Test
  void awaitSuccess_keytoolHangs_killsItWithoutReadingItsOutput() {
    var keytool = new HungProcess();

    assertThatIOException()
        .isThrownBy(() -> KeytoolGenerator.awaitSuccess(keytool))
        .withMessageStartingWith("keytool did not generate a key within");
    assertThat(keytool.destroyed).isTrue();
  }

  /** A process that never exits. Each call that would block forever fails instead. */
  private static final class HungProcess extends Process {
    boolean destroyed;

    @Override
    public boolean waitFor(long timeout, TimeUnit unit) {
      return false;
    }

    @Override
    public int waitFor() {
      throw new AssertionError("a wait without a timeout never ends");
    }

    @Override
    public InputStream getInputStream() {
      throw new AssertionError("the output never ends");
    }

    @Override
    public InputStream getErrorStream() {
      return getInputStream();
    }

    @Override
    public OutputStream getOutputStream() {
      return OutputStream.nullOutputStream();
    }

    @Override
    public int exitValue() {
      throw new IllegalThreadStateException();
    }

    @Override
    public void destroy() {
      destroyed = true;
    }
  }
}
