package io.herald.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.herald.lab.network.Daemon;
import java.util.Set;

/** Decides whether a test has deliberately caused the exit of a speaker's container. */
final class SpeakerExits {
  /** The exit code after a SIGTERM that arrives before the speaker has installed its handler. */
  private static final int TERMINATED = 143;

  /** The exit code that containerd reports if it has lost the real one. Herald never uses it. */
  private static final int STATUS_UNKNOWN = 255;

  private SpeakerExits() {}

  /**
   * @param end the container's state {@code terminated}
   * @param terminating whether the pod is being deleted
   * @param killed the IDs of the containers that the rig has killed on the pod's node
   */
  static boolean isAskedFor(JsonNode end, boolean terminating, Set<String> killed) {
    String reason = end.path("reason").asText();
    int code = end.path("exitCode").asInt();
    if (reason.equals("ContainerStatusUnknown")) {
      // The kubelet reports this state, without a container ID, for a container that never started
      // or whose record is gone.
      return terminating || !killed.isEmpty();
    }
    if (code == Daemon.KILLED || code == STATUS_UNKNOWN || reason.equals("Unknown")) {
      return !reason.equals("OOMKilled")
          && killed.contains(end.path("containerID").asText().replaceFirst(".*://", ""));
    }
    // The deletion of a pod cancels the start of its container, which causes a StartError.
    return terminating && (code == 0 || code == TERMINATED || reason.equals("StartError"));
  }
}
