package io.herald.health.probe;

import io.herald.model.net.IpFamily;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;

/** Reads whether this node's kernel forwards packets. */
public final class KernelForwarding {
  private static final Path IPV4 = Path.of("/proc/sys/net/ipv4/ip_forward");
  private static final Path IPV6 = Path.of("/proc/sys/net/ipv6/conf/all/forwarding");

  private KernelForwarding() {}

  /** Returns the IP families whose forwarding is known to be turned off. */
  public static Set<IpFamily> disabledFamilies() {
    Set<IpFamily> families = EnumSet.allOf(IpFamily.class);
    families.removeIf(family -> !isZero(family == IpFamily.IPV4 ? IPV4 : IPV6));
    return families;
  }

  private static boolean isZero(Path setting) {
    try (var in = Files.newInputStream(setting)) {
      return in.read() == '0';
    } catch (IOException e) {
      return false;
    }
  }
}
