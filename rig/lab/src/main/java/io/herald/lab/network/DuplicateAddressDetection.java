package io.herald.lab.network;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** The kernel's IPv6 duplicate address detection (DAD) on some interfaces of one namespace. */
record DuplicateAddressDetection(Namespace namespace, List<String> devices) {
  private static final int IFA_F_DADFAILED = 0x08;
  private static final int IFA_F_TENTATIVE = 0x40;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** Applies to addresses that are added afterwards. A check then takes one second. */
  void setEnabled(boolean enabled) {
    for (var device : devices) {
      var settings = "ipv6/conf/" + device;
      // The random delay before a check would only make tests slower.
      namespace.sysctl(
          settings + "/accept_dad",
          enabled ? "1" : "0",
          settings + "/router_solicitation_delay",
          "0");
    }
  }

  /** Waits until every check has passed or failed. */
  void awaitChecks() {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (!addresses(IFA_F_TENTATIVE).isEmpty()) {
      if (System.nanoTime() > deadline) {
        throw new LabException(addresses(IFA_F_TENTATIVE) + " stay tentative in " + namespace);
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  /** The addresses that {@code ip address} shows as {@code dadfailed}. */
  List<String> failed() {
    return addresses(IFA_F_TENTATIVE | IFA_F_DADFAILED);
  }

  private List<String> addresses(int state) {
    // The columns are address, interface index, prefix length, scope, flags and interface name.
    return namespace
        .call(() -> Files.readAllLines(Path.of("/proc/thread-self/net/if_inet6")))
        .stream()
        .map(line -> line.split(" +", -1))
        .filter(columns -> devices.contains(columns[5]))
        .filter(
            columns ->
                (Integer.parseInt(columns[4], 16) & (IFA_F_TENTATIVE | IFA_F_DADFAILED)) == state)
        .map(columns -> Addresses.text(HexFormat.of().parseHex(columns[0])))
        .toList();
  }
}
