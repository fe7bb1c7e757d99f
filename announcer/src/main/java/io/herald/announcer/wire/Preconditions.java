package io.herald.announcer.wire;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pcap4j.core.Pcaps;

/**
 * Checks that the process has what it needs to capture on any interface: the capability CAP_NET_RAW
 * and libpcap.
 */
final class Preconditions {

  private static final Path STATUS = Path.of("/proc/self/status");
  private static final int CAP_NET_RAW = 13;

  private Preconditions() {}

  /** Throws a {@link WireException} if CAP_NET_RAW or libpcap is missing. */
  static void check() {
    if (!hasNetRaw(STATUS)) {
      throw new WireException(
          new WireProblem(
              WireProblem.Kind.MISSING_CAPABILITY,
              "CAP_NET_RAW",
              "the process lacks the capability CAP_NET_RAW, without which no address can be"
                  + " announced",
              "add NET_RAW to securityContext.capabilities.add of the container, or run as root"));
    }
    try {
      Pcaps.libVersion();
    } catch (LinkageError e) {
      throw new WireException(
          new WireProblem(
              WireProblem.Kind.MISSING_LIBRARY,
              "libpcap",
              "libpcap cannot be loaded (" + e.getMessage() + ")",
              "install libpcap0.8 (libpcap), and set the Java system property jna.tmpdir to a"
                  + " writable directory"),
          e);
    }
  }

  /**
   * Returns whether the effective capabilities in {@code status}, a file like {@code
   * /proc/self/status}, include CAP_NET_RAW.
   */
  static boolean hasNetRaw(Path status) {
    try {
      return Files.readAllLines(status).stream()
          .filter(line -> line.startsWith("CapEff:"))
          .map(line -> Long.parseUnsignedLong(line.substring(line.indexOf(':') + 1).strip(), 16))
          .allMatch(effective -> (effective >>> CAP_NET_RAW & 1) == 1);
    } catch (IOException e) {
      return true; // Assume so. If the capability is missing, opening an interface fails later.
    }
  }
}
