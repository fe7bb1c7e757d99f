package io.herald.cluster.week;

import java.util.Optional;
import java.util.Random;

/**
 * How the pods of one version of an application behave.
 *
 * @param preStopSeconds how long a terminating pod keeps serving
 * @param startupSeconds how long a new pod runs before its first readiness probe
 * @param node the pods' node, or empty if the scheduler chooses
 */
public record Revision(int preStopSeconds, int startupSeconds, Optional<String> node) {
  static Revision any(Random chance) {
    return new Revision(chance.nextInt(16), chance.nextInt(4), Optional.empty());
  }

  /** Returns a revision whose pods need 15 to 60 s, which outlasts most of Herald's delays. */
  static Revision slow(Random chance) {
    return new Revision(chance.nextInt(16), 15 + chance.nextInt(46), Optional.empty());
  }
}
