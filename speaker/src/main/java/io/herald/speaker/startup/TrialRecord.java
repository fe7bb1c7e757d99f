package io.herald.speaker.startup;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a speaker tells the next speaker on its node, which is compared with it during an update.
 * The record is replicated as JSON, so its component names must not change.
 *
 * @param process the process that wrote the record, as in its speaker's report
 * @param revision the DaemonSet revision of the speaker's pod
 * @param previous the last other revision that passed its trial on this node, or an empty string
 * @param passed whether the speaker's trial has ended
 * @param baseline the parts with which the speaker is compared in its trial
 * @param parts the speaker's own parts
 * @param worked the keys of the parts that have ever worked on this node. The list is empty if that
 *     is unknown, as with speakers up to release 0.8.0
 */
public record TrialRecord(
    String process,
    String revision,
    String previous,
    boolean passed,
    Parts baseline,
    Parts parts,
    List<String> worked) {

  /** The {@linkplain SpeakerPart#key keys} of the parts that are known to work or to fail. */
  public record Parts(List<String> working, List<String> failing) {
    static final Parts UNKNOWN = new Parts(List.of(), List.of());

    static Parts of(Map<SpeakerPart, PartState> states) {
      return new Parts(keys(states, PartState.Works.class), keys(states, PartState.Fails.class));
    }

    private static List<String> keys(Map<SpeakerPart, PartState> states, Class<?> state) {
      return states.keySet().stream()
          .filter(part -> state.isInstance(states.get(part)))
          .map(SpeakerPart::key)
          .sorted()
          .toList();
    }
  }

  /**
   * What the previous speaker process on this node has left in the replicated data.
   *
   * @param trial its record, if it has written one
   * @param reported the few parts that its reports show
   */
  record Predecessor(Optional<TrialRecord> trial, Parts reported) {
    static final Predecessor UNKNOWN = new Predecessor(Optional.empty(), Parts.UNKNOWN);
  }

  /**
   * Returns the record with which a speaker begins, and thus chooses the baseline of its trial.
   *
   * @param restarted whether a container of the pod has restarted, so that the reports may be those
   *     of this pod's own failed run
   */
  static TrialRecord first(String process, String revision, boolean restarted, Predecessor before) {
    String previous = "";
    Parts baseline = restarted ? Parts.UNKNOWN : before.reported();
    if (before.trial().isPresent()) {
      TrialRecord last = before.trial().get();
      if (revision.equals(last.previous)) {
        // A rollback must pass, so it has to match nothing that its predecessor achieved.
        baseline = last.faults();
      } else if (!last.passed) {
        // A speaker that has not passed sets no standard, whether it crashed or was replaced.
        previous = last.previous;
        baseline = last.baseline;
      } else if (revision.equals(last.revision)) {
        previous = last.previous;
        baseline = last.faults();
      } else {
        previous = last.revision;
        baseline = last.parts;
      }
    }
    List<String> worked =
        before
            .trial()
            .map(last -> union(last.worked, last.parts.working))
            .orElse(before.reported().working);
    return new TrialRecord(process, revision, previous, false, baseline, Parts.UNKNOWN, worked);
  }

  private Parts faults() {
    return new Parts(List.of(), union(baseline.failing, parts.failing));
  }

  private static List<String> union(List<String> some, List<String> others) {
    return Stream.concat(some.stream(), others.stream()).distinct().toList();
  }

  /** Returns whether the part is known never to have worked on this node. */
  boolean hasNeverWorked(SpeakerPart part) {
    return !worked.isEmpty() && !worked.contains(part.key());
  }

  TrialRecord with(Parts own) {
    return new TrialRecord(
        process, revision, previous, passed, baseline, own, union(worked, own.working));
  }

  TrialRecord thatPassed() {
    return new TrialRecord(process, revision, previous, true, Parts.UNKNOWN, parts, worked);
  }
}
