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
 * Finds kernel settings that interfere with announcing. They are read on request, because the
 * kernel does not report changes.
 */
final class KernelChecks {

  /** Where kube-proxy puts the address of every Service in IPVS mode. */
  private static final String IPVS = "kube-ipvs0";

  private static final int STRICT = 1;

  private final Path devices;
  private final Path settings;
  private final Path routeTable;
  private final KernelRoutes.Lookup routes;

  /** The paths are those of {@link #ofNode}, except in tests. */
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

  /** Returns the current problems with these interfaces and announced addresses. */
  List<WireProblem> problems(List<Link> links, Map<IpAddress, LinkSelection> announced) {
    List<WireProblem> problems = new ArrayList<>();
    if (Files.exists(devices.resolve(IPVS))) {
      links.stream()
          .filter(link -> setting(link, "arp_ignore").equals(Optional.of(0)))
          .findFirst()
          .ifPresent(link -> problems.add(answers(link)));
    }
    List<Link> strict =
        links.stream()
            .filter(link -> setting(link, "rp_filter").equals(Optional.of(STRICT)))
            .filter(
                link ->
                    announced.keySet().stream().anyMatch(at -> at.isIpv4() && link.isOnLink(at)))
            .toList();
    if (!strict.isEmpty()) {
      Optional<Link> defaultLink = defaultLink(links, IpFamily.IPV4);
      strict.stream()
          .filter(link -> defaultLink.isPresent() && !defaultLink.get().equals(link))
          .forEach(link -> problems.add(drops(link, defaultLink.get())));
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
        .forEach(link -> problems.add(dropsWithoutAddress(link)));
    return problems;
  }

  /** Whether the main routing table has a route through the interface, or cannot be read. */
  private boolean hasRoute(Link link) {
    try (Stream<String> lines = Files.lines(routeTable)) {
      return lines.anyMatch(line -> line.startsWith(link.name() + "\t"));
    } catch (IOException | UncheckedIOException e) {
      return true;
    }
  }

  /** On an interface without an address, the loose mode is as strict as the strict one. */
  private static WireProblem dropsWithoutAddress(Link link) {
    return new WireProblem(
        WireProblem.Kind.PACKETS_DROPPED,
        link.name(),
        "packets that arrive on %s are dropped: rp_filter is on, and the interface has neither an IPv4 address nor a route"
            .formatted(link.name()),
        "add a route to the clients through %s, or set the kernel's %s and %s to 0; if no clients are there, name other interfaces in the L2Advertisement"
            .formatted(link.name(), rpFilter("all"), rpFilter(link.name())));
  }

  /** sysctl takes a dot in an interface's name for a separator, unless slashes are used. */
  private static String rpFilter(String link) {
    return String.join(link.contains(".") ? "/" : ".", "net", "ipv4", "conf", link, "rp_filter");
  }

  private static WireProblem answers(Link link) {
    return new WireProblem(
        WireProblem.Kind.KERNEL_ANSWERS,
        link.name(),
        "this node's kernel answers ARP for every Service address, in addition to the node that announces it: kube-proxy uses IPVS, and arp_ignore is 0 on "
            + link.name(),
        "set ipvs.strictARP: true in kube-proxy's configuration and restart its pods");
  }

  private static WireProblem drops(Link link, Link defaultLink) {
    return new WireProblem(
        WireProblem.Kind.PACKETS_DROPPED,
        link.name(),
        "packets from behind a router that arrive on %s are dropped: rp_filter is strict there, and the default route leads through %s"
            .formatted(link.name(), defaultLink.name()),
        "set the kernel's %s to 2".formatted(rpFilter(link.name())));
  }

  /** The interface that the default route leads through. */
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

  /** Returns the effective value: the higher of the interface's own and that of {@code all}. */
  private Optional<Integer> setting(Link link, String name) {
    try {
      return Optional.of(Math.max(read("all", name), read(link.name(), name)));
    } catch (IOException | NumberFormatException e) {
      // The file is hidden from the container, or the interface has just been removed.
      return Optional.empty();
    }
  }

  private int read(String link, String name) throws IOException {
    return Integer.parseInt(Files.readString(settings.resolve(link).resolve(name)).strip());
  }
}
