package io.herald.bgp;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses one {@code router bgp} block of FRR's running configuration, and finds Herald's neighbors
 * and {@code network} lines in it. The results are the same whether FRR shows the AS number as
 * {@code 65546} or as {@code 1.10}.
 */
final class InstanceParser {

  /**
   * Matches the first line of a BGP instance. Group 1 is the AS number and group 2 the VRF. FRR 9
   * and later can append {@code as-notation}.
   */
  private static final Pattern HEADER =
      Pattern.compile("router bgp (\\S+)(?: vrf (\\S+))?(?: as-notation \\S+)?");

  /**
   * Matches the first line of a BGP view. Herald ignores views: they belong to no VRF, so they
   * cannot conflict with Herald's peers.
   */
  private static final Pattern VIEW = Pattern.compile("router bgp \\S+ view .*");

  private static final Pattern VRF = Pattern.compile(".* vrf (\\S+).*");

  private static final Pattern NEIGHBOR = Pattern.compile("neighbor (\\S+) (.+)");
  private static final Pattern NETWORK =
      Pattern.compile("network (\\S+) route-map (" + FrrNames.HERALD + "-\\d+)");

  /**
   * Matches the lines that configure nothing: separators, and the lines that enter or leave an
   * address family.
   */
  private static final Pattern STRUCTURE =
      Pattern.compile("|!|exit|address-family ipv[46] unicast|exit-address-family");

  private static final String DESCRIPTION = "description " + FrrNames.HERALD + " ";
  private static final String BFD_PROFILE = "bfd profile ";
  private static final String ROUTER_ID = "bgp router-id ";

  private final String header;
  private final String vrf;
  private final long asn;
  private final Set<String> neighbors = new HashSet<>();

  /**
   * The lines of the {@code router bgp} block that neither configure a neighbor nor are among those
   * that Herald generates. They come from an administrator or from {@code bgpextras}.
   */
  private final Set<String> otherLines = new HashSet<>();

  private boolean marked;
  private boolean checksNetworks = true;

  /**
   * Herald's neighbors, their BFD settings and Herald's {@code network} lines in this {@code router
   * bgp} block.
   */
  final List<Part> parts = new ArrayList<>();

  /**
   * The lines that are checked for external changes, by {@link Part#key}: Herald's settings of the
   * BGP instance, and the session settings of each of Herald's neighbors.
   */
  final Map<String, Set<String>> lines = new HashMap<>();

  private InstanceParser(String header, String vrf, long asn) {
    this.header = header;
    this.vrf = vrf;
    this.asn = asn;
  }

  /**
   * Parses one top-level block of FRR's running configuration. Returns empty if the block is not a
   * BGP instance, or is a BGP view. Neighbors whose keys are in the given set count as Herald's
   * even without Herald's description.
   */
  static Optional<InstanceParser> read(String header, List<String> body, Set<String> appliedKeys) {
    if (!header.startsWith("router bgp ") || VIEW.matcher(header).matches()) {
      return Optional.empty();
    }
    Optional<InstanceParser> known = ofHeader(header);
    if (known.isPresent()) {
      known.get().read(body, appliedKeys);
      return known;
    }
    Matcher vrf = VRF.matcher(header);
    return Optional.of(new InstanceParser(header, vrf.matches() ? vrf.group(1) : "", 0));
  }

  /**
   * Parses only the AS number and the VRF of a {@code router bgp} line. Returns empty for any other
   * line, or if the AS number cannot be read.
   */
  static Optional<InstanceParser> ofHeader(String header) {
    Matcher known = HEADER.matcher(header);
    if (!known.matches()) {
      return Optional.empty();
    }
    String vrf = known.group(2) == null || known.group(2).equals("default") ? "" : known.group(2);
    return AsNumber.parse(known.group(1)).stream()
        .mapToObj(asn -> new InstanceParser(header, vrf, asn))
        .findFirst();
  }

  String vrf() {
    return vrf;
  }

  String key() {
    return FrrNames.instance(asn, vrf);
  }

  private void read(List<String> body, Set<String> appliedKeys) {
    if (asn == 0) {
      return;
    }
    Map<String, String> descriptions = new HashMap<>();
    Map<String, String> passwords = new HashMap<>();
    Map<String, String> profiles = new HashMap<>();
    Set<String> unnumbered = new HashSet<>();
    String family = "";
    for (String line : body) {
      Matcher neighbor = NEIGHBOR.matcher(line);
      Matcher network = NETWORK.matcher(line);
      if (line.equals(FrrNames.INSTANCE_MARKER)) {
        marked = true;
      } else if (neighbor.matches()) {
        String name = neighbor.group(1);
        String setting = neighbor.group(2);
        neighbors.add(name);
        if (PeerRendering.isSessionSetting(line)) {
          lines.computeIfAbsent(name, key -> new HashSet<>()).add(family + " " + setting);
        }
        if (setting.startsWith(DESCRIPTION)) {
          descriptions.put(name, setting.substring(DESCRIPTION.length()));
        } else if (setting.startsWith("password ")) {
          passwords.put(name, setting.substring("password ".length()));
        } else if (setting.startsWith("interface")) {
          unnumbered.add(name);
        } else if (setting.startsWith(BFD_PROFILE + FrrNames.HERALD + "-")) {
          profiles.put(name, setting.substring(BFD_PROFILE.length()));
        }
      } else if (network.matches()) {
        parts.add(Part.network(key(), family, network.group(1), network.group(2)));
      } else {
        family = line.startsWith("address-family ") ? line : family;
        addOther(line);
      }
    }
    neighbors.stream()
        .filter(name -> appliedKeys.contains(PeerRendering.key(key(), name)))
        .forEach(name -> descriptions.putIfAbsent(name, PeerRendering.UNFINISHED));
    Map<String, Set<String>> settings = Map.copyOf(lines);
    lines.clear();
    descriptions.forEach(
        (name, description) -> {
          Part part =
              PeerRendering.part(
                  key(),
                  name,
                  unnumbered.contains(name),
                  List.of(),
                  description,
                  passwords.getOrDefault(name, ""));
          parts.add(part);
          lines.put(part.key(), settings.getOrDefault(name, Set.of()));
          if (profiles.containsKey(name)) {
            parts.add(PeerRendering.bfd(key(), name, profiles.get(name)));
          }
        });
    Set<String> own = new HashSet<>(body);
    own.retainAll(Rendering.INSTANCE_SETTINGS);
    lines.put(key(), own);
    neighbors.removeAll(descriptions.keySet());
    neighbors.remove(FrrNames.HERALD);
    checksNetworks = !body.contains(Rendering.NO_IMPORT_CHECK);
  }

  private void addOther(String line) {
    if (!STRUCTURE.matcher(line).matches()
        && !Rendering.INSTANCE_SETTINGS.contains(line)
        && !line.startsWith(ROUTER_ID)) {
      otherLines.add(line);
    }
  }

  /**
   * Returns the BGP instance as one that Herald does not own, or empty if Herald owns it and may
   * remove it with its last neighbor. Herald owns an instance that it created, unless somebody else
   * has added lines to it in a shared FRR.
   *
   * @param extras the {@code bgpextras} lines that Herald has applied to the instance
   * @param exclusive whether only Herald uses this FRR. Unknown lines are then {@code bgpextras}
   *     lines that FRR has reworded.
   */
  Optional<ForeignInstance> asForeign(Set<String> extras, boolean exclusive) {
    Set<String> foreign = new HashSet<>(neighbors);
    foreign.removeIf(
        name -> extras.stream().anyMatch(line -> line.startsWith("neighbor " + name + " ")));
    boolean hasOnlyOwnLines =
        foreign.isEmpty()
            && otherLines.stream()
                .map(ExtraConfiguration::withoutPassword)
                .allMatch(extras::contains);
    return marked && (exclusive || hasOnlyOwnLines)
        ? Optional.empty()
        : Optional.of(new ForeignInstance(header, asn, vrf, foreign, checksNetworks));
  }
}
