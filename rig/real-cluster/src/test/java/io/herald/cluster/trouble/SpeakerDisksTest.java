package io.herald.cluster.trouble;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.TestProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The full-disk fault affects a speaker, and never the machine that the cluster runs on. */
@NeedsRoot
@Tag("io")
@Tag("tools")
class SpeakerDisksTest {
  private static final String STATE = "pods/%s/volumes/kubernetes.io~empty-dir/state";
  private static final String LIVING = STATE.formatted("living");
  private static final String LEFT_OVER = STATE.formatted("left-over");

  private final SpeakerDisks disks = new SpeakerDisks(".");

  @TempDir Path kubelet;

  @Test
  void aSpeakersDisk_isFull_untilItIsFreed() throws Exception {
    var room = "df --block-size=1 --output=avail " + LIVING + " | tail -1";

    assertThat(onNode("4m", disks.fill(), room, disks.free(), room))
        .containsExactly("0", String.valueOf(4 << 20));
  }

  @Test
  void aFolderWithNothingMountedOnIt_isLeftAlone() throws Exception {
    assertThat(onNode("4m", disks.fill(), "find . -type f"))
        .containsExactly("./" + LIVING + "/full");
  }

  @Test
  void aLargeDisk_gets64MibAtMost() throws Exception {
    assertThat(onNode("80m", disks.fill(), "stat --format=%s " + LIVING + "/full"))
        .containsExactly(String.valueOf(64 << 20));
  }

  /**
   * Returns the output of the commands. They have their own mounts, and the kubelet's folder is a
   * small disk too, so that a failing test fills nothing else.
   */
  private List<String> onNode(String diskSize, String... commands) throws Exception {
    var script =
        """
        set -e
        mount -t tmpfs -o size=1m tmpfs "$0"
        cd "$0"
        mkdir -p %1$s %2$s
        mount -t tmpfs -o size=%3$s tmpfs %1$s
        set +e
        exec 2>/dev/null
        %4$s
        """
            .formatted(LIVING, LEFT_OVER, diskSize, String.join("\n", commands));
    var output =
        TestProcess.of("unshare", "--mount", "sh", "-c", script, kubelet.toString())
            .run()
            .orThrow();
    return output.lines().map(String::strip).toList();
  }
}
