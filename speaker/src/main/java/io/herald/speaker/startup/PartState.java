package io.herald.speaker.startup;

import java.util.Optional;

/** Whether a {@link SpeakerPart} works on one speaker. */
sealed interface PartState {
  PartState WORKS = new Works();

  /** The state of a part that is turned on, but has neither worked nor failed yet. */
  PartState STARTS = new Starts();

  /** The state of another speaker's part that fails, and is known never to have worked. */
  PartState NEVER_WORKED = new Fails("it has never worked");

  record Works() implements PartState {}

  record Starts() implements PartState {}

  record Fails(String reason) implements PartState {}

  static PartState of(Optional<String> fault) {
    return fault.<PartState>map(Fails::new).orElse(WORKS);
  }

  /** Converts a field of a speaker's report, which is empty if there is no problem. */
  static PartState ofReported(String problem) {
    return problem.isEmpty() ? WORKS : new Fails(problem);
  }
}
