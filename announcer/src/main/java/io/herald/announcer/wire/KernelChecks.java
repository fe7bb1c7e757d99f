package io.herald.announcer.wire;

import io.herald.model.net.IpAddress;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.plan.LinkSelection;
import io.herald.packets.link.KernelRoutes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds kernel settings ({@code arp_ignore} and {@code rp_filter}) that keep traffic from reaching
 * the announced addresses. The settings are read on every call, because the kernel does not report
 * changes to them.
 */
final class KernelChecks {

  /** The dummy interface to which kube-proxy in IPVS mode assigns the address of every Service. */
  private static final String IPVS = "kube-ipvs0";

  private static final int STRICT = 1;

  private final Path devices;
  private final Path settings;
  private final Path routeTable;
  private final KernelRoutes.Lookup routes;

  /**
   * Creates checks that read these paths in place of {@code /sys/class/net}, {@code
   * /proc/sys/net/ipv4/conf} and {@code /proc/net/route}, so that tests can supply their own files.
   */
  KernelChecks(Path devices, Path settings, Path routeTable, KernelRoutes.Lookup routes) {
    this.routeTable = routeTable;
    this.devices = devices;
    this.settings = settings;
    this.routes = routes;
  }

  static KernelChecks ofNode() {
    return new KernelChecks(
        Path.of("/sys/class/net"),
        Path.of("/proc/sys/net/ipv4/conf"),
        Path.of("/proc/net/route"),
        KernelRoutes.Lookup.KERNEL);
  }

  /**
   * Returns the problems that the current kernel settings cause on these interfaces. The map {@code
   * announced} has each address that this node answers for, with the interfaces on which it does
   * so.
   */
  List<WireProblem> problems(List<Link> links, Map<IpAddress, LinkSelection> announced) {
    List<WireProblem> problems = new ArrayList<>();
    if (Files.exists(devices.resolve(IPVS))) {
      links.stream()
          .filter(link -> setting(link, "arp_ignore").equals(Optional.of(0)))
          .findFirst()
          .ifPresent(link -> problems.add(kernelAnswersProblem(link)));
    }
    List<Link> strict =
        links.stream()
            .filter(link -> setting(link, "rp_filter").equals(Optional.of(STRICT)))
            .filter(
                link ->
                    announced.entrySet().stream()
                        .anyMatch(
                            entry ->
                                entry.getKey().isIpv4()
                                    && link.isOnLink(entry.getKey())
                                    && entry.getValue().includes(link.name())))
            .toList();
    if (!strict.isEmpty()) {
      Optional<Link> defaultLink = defaultLink(links, IpFamily.IPV4);
      strict.stream()
          .filter(link -> defaultLink.isPresent() && !defaultLink.get().equals(link))
          .forEach(link -> problems.add(strictFilterProblem(link, defaultLink.get())));
    }
    links.stream()
        .filter(
            link ->
                link.carrier() && link.subnets().stream().noneMatch(own -> own.address().isIpv4()))
        .filter(link -> setting(link, "rp_filter").orElse(0) != 0)
        .filter(
            link ->
                announced.entrySet().stream()
                    .anyMatch(
                        entry -> entry.getKey().isIpv4() && entry.getValue().includes(link.name())))
        .filter(link -> !hasRoute(link))
        .forEach(link -> problems.add(noAddressFilterProblem(link)));
    return problems;
  }

  /**
   * Returns whether the main IPv4 routing table has a route through the interface. Also returns
   * true if the table cannot be read, so that no false problem is reported.
   */
  private boolean hasRoute(Link link) {
    try (Stream<String> lines = Files.lines(routeTable)) {
      return lines.anyMatch(line -> line.startsWith(link.name() + "\t"));
    } catch (IOException | UncheckedIOException e) {
      return true;
    }
  }

  /**
   * Returns the problem that the reverse path filter drops all packets on an interface that has
   * neither an IPv4 address nor a route. The fix does not suggest the loose mode ({@code
   * rp_filter=2}), because on an interface without an address it drops the same packets as the
   * strict mode.
   */
  private static WireProblem noAddressFilterProblem(Link link) {
    return new WireProblem(
        WireProblem.Kind.PACKETS_DROPPED,
        link.name(),
        "packets that arrive on %s are dropped: rp_filter is on, and the interface has neither an IPv4 address nor a route"
            .formatted(link.name()),
        "add a route to the clients through %s, or set the kernel's %s and %s to 0; if no clients are there, name other interfaces in the L2Advertisement"
            .formatted(link.name(), rpFilter("all"), rpFilter(link.name())));
  }

  /**
   * Returns the sysctl name of an interface's {@code rp_filter} setting. If the interface's name
   * has a dot, as in {@code eth0.100}, the parts are joined with slashes, because sysctl would
   * otherwise read that dot as a separator.
   */
  private static String rpFilter(String link) {
    return String.join(link.contains(".") ? "/" : ".", "net", "ipv4", "conf", link, "rp_filter");
  }

  private static WireProblem kernelAnswersProblem(Link link) {
    return new WireProblem(
        WireProblem.Kind.KERNEL_ANSWERS,
        link.name(),
        "this node's kernel answers ARP for every Service address, in addition to the node that announces it: kube-proxy uses IPVS, and arp_ignore is 0 on "
            + link.name(),
        "set ipvs.strictARP: true in kube-proxy's configuration and restart its pods");
  }

  private static WireProblem strictFilterProblem(Link link, Link defaultLink) {
    return new WireProblem(
        WireProblem.Kind.PACKETS_DROPPED,
        link.name(),
        "packets from behind a router that arrive on %s are dropped: rp_filter is strict there, and the default route leads through %s"
            .formatted(link.name(), defaultLink.name()),
        "set the kernel's %s to 2".formatted(rpFilter(link.name())));
  }

  /**
   * Returns the interface among {@code links} that the default route of this IP family leads
   * through, if there is one.
   */
  Optional<Link> defaultLink(List<Link> links, IpFamily family) {
    try {
      return routes
          .sourceTowards(KernelRoutes.remoteAddress(family))
          .flatMap(
              source ->
                  links.stream()
                      .filter(
                          link ->
                              link.subnets().stream().anyMatch(own -> own.address().equals(source)))
                      .findFirst());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the effective value of an interface's IPv4 sysctl, such as {@code rp_filter}: the
   * higher of the interface's own value and that of {@code all}. The result is empty if the setting
   * cannot be read.
   */
  private Optional<Integer> setting(Link link, String name) {
    try {
      return Optional.of(Math.max(read("all", name), read(link.name(), name)));
    } catch (IOException | NumberFormatException e) {
      // Treat the setting as unknown: its file is hidden from the container, or the interface has
      // just been removed.
      return Optional.empty();
    }
  }

  private int read(String link, String name) throws IOException {
    return Integer.parseInt(Files.readString(settings.resolve(link).resolve(name)).strip());
  }
}
