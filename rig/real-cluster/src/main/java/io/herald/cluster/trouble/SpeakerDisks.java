package io.herald.cluster.trouble;

/**
 * Shell commands for the small disks on which a node's speakers keep their state.
 *
 * @param kubelet the kubelet's folder
 */
record SpeakerDisks(String kubelet) {
  static final SpeakerDisks OF_A_NODE = new SpeakerDisks("/var/lib/kubelet");

  /** Fills the disks, except any that is far larger than a speaker's disk. */
  String fill() {
    return onEach("head -c 64M /dev/zero > $disk/full");
  }

  /** Undoes {@link #fill}. */
  String free() {
    return onEach("rm -f $disk/full");
  }

  /**
   * After a power failure such a folder may exist with nothing mounted on it. Writes to it then go
   * to the machine's own disk.
   */
  private String onEach(String command) {
    return "for disk in %s/pods/*/volumes/kubernetes.io~empty-dir/state; do".formatted(kubelet)
        + " mountpoint -q $disk || continue; %s; done".formatted(command);
  }
}
