package io.herald.model.api;

import java.util.Optional;

/**
 * The result of reading the password of a BGP session from a Secret.
 *
 * @param problem why the Secret yields no password. The string is empty if there is a password, and
 *     also if the API server did not respond
 */
public record PasswordAnswer(Optional<String> password, String problem) {

  public static final PasswordAnswer NO_RESPONSE = new PasswordAnswer(Optional.empty(), "");

  public static PasswordAnswer found(String password) {
    return new PasswordAnswer(Optional.of(password), "");
  }

  public static PasswordAnswer refused(String problem) {
    return new PasswordAnswer(Optional.empty(), problem);
  }

  /** Returns a description without the password, because the description appears in logs. */
  @Override
  public String toString() {
    return password.isPresent() ? "PasswordAnswer[***]" : "PasswordAnswer[" + problem + "]";
  }
}
