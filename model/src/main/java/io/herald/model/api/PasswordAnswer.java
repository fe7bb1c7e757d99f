package io.herald.model.api;

import java.util.Optional;

/**
 * The result of reading a password from a Secret.
 *
 * @param problem the reason why there is no password; also empty if the server did not answer
 */
public record PasswordAnswer(Optional<String> password, String problem) {

  public static final PasswordAnswer SILENCE = new PasswordAnswer(Optional.empty(), "");

  public static PasswordAnswer found(String password) {
    return new PasswordAnswer(Optional.of(password), "");
  }

  public static PasswordAnswer refused(String problem) {
    return new PasswordAnswer(Optional.empty(), problem);
  }

  /** Omits the password, since the result is logged. */
  @Override
  public String toString() {
    return password.isPresent() ? "PasswordAnswer[***]" : "PasswordAnswer[" + problem + "]";
  }
}
