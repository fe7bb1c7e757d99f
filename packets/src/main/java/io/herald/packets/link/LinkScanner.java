package io.herald.packets.link;

import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of the node's interfaces from {@code /sys/class/net}, their addresses from the
 * JDK, and their missing routes from {@link KernelRoutes}.
 *
 * <p>An interface is usable unless it is excluded by name, down, a loopback interface, NOARP or not
 * Ethernet. A member of a bridge or bond is not usable either, because Herald answers ARP and NDP
 * on the bridge or bond itself.
 */
public final class LinkScanner {

  /** The source of an interface's IP addresses, which tests can replace. */
  interface Addresses {

    /**
     * Returns the IP addresses of the named interface with their prefix lengths, or an empty list
     * if the interface no longer exists.
     */
    List<Cidr> of(String name) throws IOException;

    /**
     * The order in which an interface's addresses are sorted, so that two scans are equal even if
     * the kernel lists the addresses in a different order.
     */
    Comparator<Cidr> ORDER = Comparator.comparing(Cidr::address).thenComparing(Cidr::prefixLength);

    /** The real source of an interface's IP addresses, which reads them through the JDK. */
    Addresses PLATFORM =
        name -> {
          NetworkInterface device = NetworkInterface.getByName(name);
          return device == null
              ? List.of()
              : device.getInterfaceAddresses().stream().map(Addresses::cidr).sorted(ORDER).toList();
        };

    private static Cidr cidr(InterfaceAddress address) {
      return new Cidr(IpAddress.of(address.getAddress()), address.getNetworkPrefixLength());
    }
  }

  /**
   * The state of all network interfaces of the node at one time.
   *
   * @param links the usable interfaces, sorted by name
   * @param activeMembers for the name of each usable interface, the active member of every bond
   *     that carries its traffic; a change shows that a bond has failed over
   * @param unusable for the name of each interface that Herald cannot use, the reason
   * @param unreadable for each interface that could not be read, or for {@code /sys/class/net} as a
   *     whole, the error; such interfaces keep their previous state in {@code links}
   */
  public record Scan(
      List<Link> links,
      Map<String, List<String>> activeMembers,
      SortedMap<String, String> unusable,
      SortedMap<String, String> unreadable) {

    static final Scan NONE = new Scan(List.of(), Map.of(), new TreeMap<>(), new TreeMap<>());

    private Optional<Link> link(String name) {
      return links.stream().filter(link -> link.name().equals(name)).findFirst();
    }
  }

  private static final int IFF_UP = 0x1;
  private static final int IFF_BROADCAST = 0x2;
  private static final int IFF_LOOPBACK = 0x8;
  private static final int IFF_NOARP = 0x80;
  private static final String ETHERNET = "1";
  private static final String MASTER = "master";

  private final Path root;
  private final Addresses addresses;
  private final KernelRoutes routes;
  private final List<Pattern> exclusions;

  LinkScanner(Path root, Addresses addresses, KernelRoutes routes, List<Pattern> exclusions) {
    this.root = root;
    this.addresses = addresses;
    this.routes = routes;
    this.exclusions = exclusions;
  }

  public static LinkScanner ofNode(List<Pattern> exclusions) {
    return new LinkScanner(
        Path.of("/sys/class/net"),
        Addresses.PLATFORM,
        new KernelRoutes(KernelRoutes.Lookup.KERNEL),
        exclusions);
  }

  /**
   * Reads the state of every interface. An interface that is deleted during the scan counts as
   * unusable. One that cannot be read, for example because the process has run out of file
   * descriptors, keeps its state from {@code before}.
   */
  Scan scan(Scan before) {
    List<Link> links = new ArrayList<>();
    SortedMap<String, String> unusable = new TreeMap<>();
    SortedMap<String, String> unreadable = new TreeMap<>();
    try {
      for (String name : names()) {
        scan(name, links, unusable, unreadable);
      }
    } catch (IOException e) {
      return new Scan(
          before.links(),
          before.activeMembers(),
          before.unusable(),
          singletonMap(root.toString(), reason(e)));
    }
    unreadable.keySet().forEach(name -> before.link(name).ifPresent(links::add));
    links.sort(Comparator.comparing(Link::name));
    Map<String, List<String>> active = new TreeMap<>();
    links.forEach(link -> active.put(link.name(), activeMembers(link.name(), before)));
    return new Scan(List.copyOf(links), active, unusable, unreadable);
  }

  private List<String> activeMembers(String name, Scan before) {
    try {
      List<String> active = new ArrayList<>();
      for (String bond : bonds(name)) {
        active.add(read(bond, "bonding/active_slave"));
      }
      return active;
    } catch (IOException e) {
      return before.activeMembers().getOrDefault(name, List.of());
    }
  }

  /**
   * Returns the sysfs directories of the bonds that carry an interface's traffic: the interface's
   * own if it is a bond, or those of the bonds below it if it is a VLAN or a bridge.
   */
  private List<String> bonds(String name) throws IOException {
    if (Files.isDirectory(root.resolve(name).resolve("bonding"))) {
      return List.of(name);
    }
    List<String> bonds = new ArrayList<>();
    try (DirectoryStream<Path> lowers = Files.newDirectoryStream(root.resolve(name), "lower_*")) {
      for (Path lower : lowers) {
        bonds.addAll(bonds(name + "/" + lower.getFileName()));
      }
    } catch (NoSuchFileException | DirectoryIteratorException e) {
      // Return the bonds found so far. An interface below this one, such as a bridge port, has just
      // been removed, and that change triggers another scan.
    }
    return bonds.stream().sorted().toList();
  }

  private void scan(
      String name,
      List<Link> links,
      SortedMap<String, String> unusable,
      SortedMap<String, String> unreadable) {
    try {
      if ((flags(name) & IFF_LOOPBACK) != 0) {
        return;
      }
      String reason = unusableBecause(name);
      if (reason == null) {
        links.add(link(name));
      } else {
        unusable.put(name, reason);
      }
    } catch (IllegalArgumentException e) {
      unusable.put(name, "not understood: " + e.getMessage());
    } catch (IOException e) {
      boolean vanished = hasVanished(name, e);
      (vanished ? unusable : unreadable).put(name, vanished ? "vanished" : reason(e));
    }
  }

  /**
   * Returns whether {@code e} was thrown because the interface was deleted while it was being read.
   * During the deletion, reading a sysfs attribute may fail with ENODEV or EINVAL instead of
   * ENOENT.
   */
  private boolean hasVanished(String name, IOException e) {
    return e instanceof NoSuchFileException
        || hasErrno(e, "No such device")
        || isBeingDeleted(name)
        || !Files.isDirectory(root.resolve(name));
  }

  /**
   * Returns whether the interface is being deleted, in which case reading its {@code flags}
   * attribute fails with EINVAL. Only that attribute is tested, because EINVAL from others can have
   * other causes, such as the removal of a bond's member.
   */
  private boolean isBeingDeleted(String name) {
    try {
      flags(name);
      return false;
    } catch (IOException e) {
      return hasErrno(e, "Invalid argument");
    }
  }

  /**
   * Returns whether the exception's message contains {@code text}, the description of an errno
   * value. The JDK has no exception type for most errno values, and reports only their description.
   */
  private static boolean hasErrno(IOException e, String text) {
    return String.valueOf(e.getMessage()).contains(text);
  }

  private static SortedMap<String, String> singletonMap(String key, String value) {
    return new TreeMap<>(Map.of(key, value));
  }

  /** Returns the exception's message without the file path that the JDK puts in front of it. */
  private static String reason(IOException e) {
    String reason = e instanceof FileSystemException file ? file.getReason() : e.getMessage();
    return reason == null ? e.getClass().getSimpleName() : reason;
  }

  private List<String> names() throws IOException {
    try (Stream<Path> entries = Files.list(root)) {
      return entries
          .filter(Files::isDirectory)
          .map(entry -> entry.getFileName().toString())
          .sorted()
          .toList();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private @Nullable String unusableBecause(String name) throws IOException {
    for (Pattern exclusion : exclusions) {
      if (exclusion.matcher(name).find()) {
        return "excluded by " + exclusion.pattern();
      }
    }
    int flags = flags(name);
    if (!read(name, "type").equals(ETHERNET)) {
      return "not Ethernet";
    } else if ((flags & IFF_NOARP) != 0) {
      return "NOARP";
    } else if ((flags & IFF_UP) == 0) {
      return "down";
    } else if (hasMaster(name) && !isInVrf(name)) {
      return "member of another interface";
    }
    return null;
  }

  private boolean hasMaster(String name) {
    return Files.exists(root.resolve(name).resolve(MASTER));
  }

  /**
   * Returns whether the interface is a member of a VRF, which is recognized by the NOARP flag of
   * its master. Unlike a bridge or bond, a VRF does not answer ARP itself (see the kernel's vrf.c),
   * so Herald has to use its members.
   */
  private boolean isInVrf(String name) throws IOException {
    return hasMaster(name) && (flags(name + "/" + MASTER) & IFF_NOARP) != 0;
  }

  /**
   * Returns the MAC addresses of the members of the bonds that carry an interface's traffic. In the
   * modes balance-tlb and balance-alb, the driver puts one of these addresses into the frames that
   * the bond sends, including ARP replies (see the kernel's bonding.rst).
   */
  private List<MacAddress> memberMacs(String name) throws IOException {
    List<MacAddress> macs = new ArrayList<>();
    for (String bond : bonds(name)) {
      for (String member : read(bond, "bonding/slaves").split("\\s+")) {
        if (!member.isEmpty()) {
          macs.add(MacAddress.parse(read(bond + "/lower_" + member, "address")));
        }
      }
    }
    return macs.stream().distinct().toList();
  }

  private Link link(String name) throws IOException {
    List<Cidr> subnets = addresses.of(name);
    return new Link(
        name,
        Integer.parseInt(read(name, "ifindex")),
        MacAddress.parse(read(name, "address")),
        hasCarrier(name),
        (flags(name) & IFF_BROADCAST) != 0,
        subnets,
        // Report no missing routes for a member of a VRF. This process's route lookups use the
        // tables outside of any VRF, so they say nothing about that interface.
        isInVrf(name) ? List.of() : routes.missing(subnets),
        memberMacs(name),
        isInVrf(name) ? Set.of() : routes.bypassed(subnets));
  }

  /**
   * Returns whether the interface has a carrier. The error EINVAL counts as no carrier, because the
   * kernel returns it for an interface that is down.
   */
  private boolean hasCarrier(String name) throws IOException {
    try {
      return read(name, "carrier").equals("1");
    } catch (IOException e) {
      if (hasErrno(e, "Invalid argument")) {
        return false;
      }
      throw e;
    }
  }

  private int flags(String name) throws IOException {
    return Integer.decode(read(name, "flags"));
  }

  private String read(String name, String attribute) throws IOException {
    return Files.readString(root.resolve(name).resolve(attribute)).strip();
  }
}
