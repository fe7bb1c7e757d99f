package io.herald.datapath.kernel;

import io.herald.datapath.kernel.script.NftNames;
import io.herald.datapath.kernel.script.Template;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;

/**
 * Finds out whether the kernel was built without the module {@code nft_dup_ipv4}, as that of Talos
 * is. Passing packets between nodes needs that module, and the other node rules do not.
 */
public final class DupModule {
  private static final String TABLE = "ip " + NftNames.TABLE_PREFIX + 0;

  private DupModule() {}

  /** Returns whether the kernel accepts nftables rules, but does not know the statement dup. */
  public static boolean isMissing(Nft nft) throws InterruptedException {
    return Kernel.problem(nft, sample("dup to 192.0.2.1")).contains("No such file or directory")
        && Kernel.accepts(nft, sample("accept"));
  }

  private static String sample(String rule) {
    return "add table "
        + TABLE
        + "\n"
        + Template.chain(TABLE + " sample", "prerouting priority 0", rule);
  }

  /**
   * Returns whether the operator can probably load the module. The kernel's configuration tells, if
   * the kernel publishes it. Otherwise, SELinux may be what keeps the module from loading.
   */
  public static boolean mayBeLoadable() {
    return mayBeLoadable(Path.of("/proc"));
  }

  static boolean mayBeLoadable(Path proc) {
    try (InputStream file = Files.newInputStream(proc.resolve("config.gz"));
        InputStream config = new GZIPInputStream(file)) {
      return new String(config.readAllBytes(), StandardCharsets.UTF_8)
          .contains("CONFIG_NFT_DUP_IPV4=m");
    } catch (IOException e) {
      return mayHaveSelinux(proc);
    }
  }

  private static boolean mayHaveSelinux(Path proc) {
    try {
      return Files.readString(proc.resolve("filesystems")).contains("selinuxfs");
    } catch (IOException e) {
      return true;
    }
  }
}
