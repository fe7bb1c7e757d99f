package io.herald.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.herald.model.testing.NeedsRoot;
import io.herald.model.testing.Prerequisites;
import io.herald.model.testing.TestProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Assembles the image for the other CPU architecture, and runs it under QEMU. */
@NeedsRoot
class OtherArchitectureIT {

  private static final long TIMEOUT_MINUTES = 10;

  /**
   * The script changes the root directory, because QEMU's own prefix would fall back on this
   * machine's libraries.
   */
  private static final String SCRIPT =
      """
      work=$1 architecture=$2 emulator=$3 root=$1/root
      PRELOAD=no ./assemble ../commands/target "$work" "$architecture" test
      mkdir -p "$root/proc"
      for layer in system libraries program; do cp -al "$work/jvm/$layer/." "$root/"; done
      cp -r "$emulator" target/test-classes "$root/"
      run() {
        unshare --mount --net --root="$root" --wd=/app --mount-proc "/${emulator##*/}" "$@"
      }
      run /opt/java/bin/java @flags -cp herald.jar:/test-classes "$4"
      # QEMU has no netfilter sockets, which even --version opens, so nft is only linked.
      run -E LD_TRACE_LOADED_OBJECTS=1,LD_BIND_NOW=1,LD_WARN=1 /usr/sbin/nft
      """;

  @Test
  void itsRuntime_loadsEveryNativeLibrary(@TempDir Path work) throws Exception {
    boolean onArm = System.getProperty("os.arch").equals("aarch64");
    Path emulator = Path.of("/usr/bin", onArm ? "qemu-x86_64-static" : "qemu-aarch64-static");
    Prerequisites.require(Files.exists(Path.of("target/jvm")), "run bin/image first");
    Prerequisites.require(Files.exists(emulator), "install qemu-user-static first");

    String output = run(work, onArm ? "amd64" : "arm64", emulator);

    assertThat(output)
        .contains(onArm ? "amd64\n" : "aarch64\n")
        .contains("libpcap version", "loaded libnet.so", "loaded libnio.so")
        .contains("libnftables.so.1 => /")
        .doesNotContain("not found", "undefined symbol");
  }

  private static String run(Path work, String architecture, Path emulator)
      throws IOException, InterruptedException {
    String main = NativeLibrariesMain.class.getName();
    return TestProcess.of(
            "sh", "-euc", SCRIPT, "sh", work.toString(), architecture, emulator.toString(), main)
        .timeout(Duration.ofMinutes(TIMEOUT_MINUTES))
        .run()
        .orThrow();
  }
}
