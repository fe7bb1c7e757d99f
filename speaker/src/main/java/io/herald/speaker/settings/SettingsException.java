package io.herald.speaker.settings;

import java.util.List;

/**
 * Thrown when settings are invalid. {@link #problems()} names each invalid key, its error and the
 * fix.
 */
public final class SettingsException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient List<String> problems;

  public SettingsException(List<String> problems) {
    super(String.join("; ", problems));
    this.problems = List.copyOf(problems);
  }

  public List<String> problems() {
    return problems;
  }
}
