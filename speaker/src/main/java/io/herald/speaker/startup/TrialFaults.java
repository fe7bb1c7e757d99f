package io.herald.speaker.startup;

import io.herald.kubernetes.pods.PodList.Pod;
import io.herald.kubernetes.pods.PodUpdate;
import io.herald.speaker.startup.TrialRecord.Parts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Decides which faults of an updated speaker the update has caused. Each part is compared with the
 * same part of the node's previous speaker. Only if that is unknown, the part is compared with the
 * other speakers. A missing permission always counts, because all revisions share one role.
 *
 * @param ofRevision the faults that stop the update
 * @param awaited the parts that do not work yet, and for which the update waits for at most one
 *     trial period
 */
record TrialFaults(List<Fault> ofRevision, List<SpeakerPart> awaited) {
  static final TrialFaults NONE = new TrialFaults(List.of(), List.of());

  record Fault(SpeakerPart part, String reason) {
    @Override
    public String toString() {
      return part + " (" + reason + ")";
    }
  }

  private enum Verdict {
    PASS,
    WAIT,
    STOP
  }

  /** Judges this speaker's parts. A map lacks the parts whose state is unknown. */
  static TrialFaults of(
      PodUpdate update,
      Parts baseline,
      Map<SpeakerPart, PartState> own,
      Map<Pod, Map<SpeakerPart, PartState>> others) {
    List<Fault> ofRevision = new ArrayList<>();
    List<SpeakerPart> awaited = new ArrayList<>();
    for (SpeakerPart part : own.keySet().stream().sorted(SpeakerPart.ORDER).toList()) {
      if (own.get(part) instanceof PartState.Fails fails) {
        switch (judge(part, update, baseline, others)) {
          case STOP -> ofRevision.add(new Fault(part, fails.reason()));
          case WAIT -> awaited.add(part);
          case PASS -> {}
        }
      } else if (PartState.STARTS.equals(own.get(part))
          && baseline.working().contains(part.key())) {
        awaited.add(part);
      }
    }
    return new TrialFaults(ofRevision, awaited);
  }

  private static Verdict judge(
      SpeakerPart part,
      PodUpdate update,
      Parts baseline,
      Map<Pod, Map<SpeakerPart, PartState>> others) {
    if (part.isShared()) {
      return Verdict.STOP;
    } else if (baseline.failing().contains(part.key())) {
      return Verdict.PASS;
    }
    // Do not compare with updated speakers that are not ready yet. If the update broke a part on
    // two of them, each would otherwise conclude that the update is not the cause.
    List<Pod> users =
        others.keySet().stream()
            .filter(pod -> pod.ready() || !update.hasOwnRevision(pod))
            .filter(pod -> others.get(pod).containsKey(part))
            .toList();
    List<Pod> working =
        users.stream().filter(pod -> others.get(pod).get(part).equals(PartState.WORKS)).toList();
    if (baseline.working().contains(part.key())) {
      // A session that has never worked says nothing about the peer.
      boolean peerIsDown =
          part.needsPeer()
              && working.isEmpty()
              && users.stream()
                  .anyMatch(pod -> !others.get(pod).get(part).equals(PartState.NEVER_WORKED));
      return peerIsDown ? Verdict.PASS : Verdict.STOP;
    } else if (update.isLast() || working.isEmpty() || 2 * working.size() < users.size()) {
      return Verdict.PASS;
    }
    return working.stream().anyMatch(update::hasOwnRevision) ? Verdict.WAIT : Verdict.STOP;
  }
}
