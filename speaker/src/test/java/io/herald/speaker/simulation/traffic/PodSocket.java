package io.herald.speaker.simulation.traffic;

import io.herald.speaker.simulation.kubernetes.Pod;

/**
 * A pod's end of a connection or a flow.
 *
 * @param process the start of the pod's process that has the socket
 * @param source the address and port from which the pod sees the packets come. It is 0 for the
 *     client's own, and each masqueraded conntrack entry has another number
 */
record PodSocket(Pod pod, int process, int source) {
  boolean isOpen() {
    return pod.running && pod.process == process;
  }
}
