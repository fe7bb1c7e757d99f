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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the state of the node's interfaces from {@code /sys/class/net} and, for their addresses and
 * routes, from the platform.
 *
 * <p>It skips interfaces that are excluded by name, down, loopback, NOARP or not Ethernet, and
 * members of a bridge or bond, whose master answers for them.
 */
public final class LinkScanner {

  /** Where an interface's addresses come from. */
  interface Addresses {

    /** The addresses of an interface, with their prefix lengths; empty when it is gone. */
    List<Cidr> of(String name) throws IOException;

    /** Addresses are sorted so that a different order does not count as a change. */
    Comparator<Cidr> ORDER = Comparator.comparing(Cidr::address).thenComparing(Cidr::prefixLength);

    /** Reads the addresses through the JDK. */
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
   * The state of all interfaces.
   *
   * @param links the usable interfaces, by name
   * @param activeMembers the active members of the bonds below each usable interface
   * @param unusable the others, by name, with the reason
   * @param unreadable the interfaces, or their directory, that could not be read, with the reason;
   *     they keep their previous state in {@code links}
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
   * Reads every interface. One that vanishes meanwhile is left out; one that cannot be read,
   * because the process is out of file descriptors for example, stays as it was.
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
          one(root.toString(), reason(e)));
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
   * The directories of the bonds that carry an interface: itself, or those below a VLAN or bridge.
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
      // A port of a bridge has just been removed, which causes another scan.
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

  /** Reading an attribute at that moment may fail with ENODEV or EINVAL. */
  private boolean hasVanished(String name, IOException e) {
    return e instanceof NoSuchFileException
        || hasErrno(e, "No such device")
        || isBeingDeleted(name)
        || !Files.isDirectory(root.resolve(name));
  }

  /** EINVAL from another attribute has other causes, such as the removal of a bond's member. */
  private boolean isBeingDeleted(String name) {
    try {
      flags(name);
      return false;
    } catch (IOException e) {
      return hasErrno(e, "Invalid argument");
    }
  }

  /** The JDK has no exception type for most error numbers, and passes on only their text. */
  private static boolean hasErrno(IOException e, String text) {
    return String.valueOf(e.getMessage()).contains(text);
  }

  private static SortedMap<String, String> one(String key, String value) {
    return new TreeMap<>(Map.of(key, value));
  }

  /** Returns the error message without the path that the JDK puts in front. */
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

  /** A VRF does not answer ARP itself (the kernel's vrf.c), but each of its members does. */
  private boolean isInVrf(String name) throws IOException {
    return hasMaster(name) && (flags(name + "/" + MASTER) & IFF_NOARP) != 0;
  }

  /**
   * The hardware addresses of a bond's members. In the modes balance-tlb and balance-alb the driver
   * puts one of them into what the bond sends, ARP replies included (the kernel's bonding.rst).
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
        // This process's own packets take the routes outside of any VRF.
        isInVrf(name) ? List.of() : routes.missing(subnets),
        memberMacs(name));
  }

  /** Reading the carrier of an interface that is down fails with EINVAL. */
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
