package io.herald.actors.testing;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Raises the default timeouts of Awaitility and of Akka's test kit for every test class. Their own
 * defaults of 3 to 10 seconds are too short on a busy machine, and unit tests are not rerun.
 */
public final class DefaultTimeouts implements BeforeAllCallback {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  static {
    for (var key : List.of("single-expect-default", "default-timeout", "system-shutdown-default")) {
      System.setProperty("akka.actor.testkit.typed." + key, TIMEOUT.toSeconds() + "s");
    }
    ConfigFactory.invalidateCaches();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    // Classes share a JVM, so an earlier one may have changed the defaults.
    Awaitility.reset();
    Awaitility.setDefaultTimeout(TIMEOUT);
  }
}
