package io.herald.speaker.logs;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.core.spi.ContextAwareBase;

/**
 * Stops Logback from looking for {@code logback.xml}, because {@link Logs} configures it in code.
 * Only the native build installs this class as a service, which keeps Logback's XML support out of
 * the executable.
 */
public final class NoConfigurationFiles extends ContextAwareBase implements Configurator {
  /** Logback creates the instance. */
  public NoConfigurationFiles() {}

  @Override
  public ExecutionStatus configure(LoggerContext loggerContext) {
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }
}
