package io.herald.bgp;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Parses FRR's running configuration. It finds the configuration that belongs to Herald, and the
 * BGP instances that Herald does not own.
 */
final class RunningConfiguration {

  private static final Pattern POLICY =
      Pattern.compile("route-map " + FrrNames.HERALD + "-\\S+ (?:permit|deny) \\d+");
  private static final Pattern PROFILE = Pattern.compile("profile " + FrrNames.HERALD + "-\\S+");

  final List<Part> parts = new ArrayList<>();

  /** The BGP instances that Herald does not own, by VRF. */
  final Map<String, ForeignInstance> foreignInstances = new HashMap<>();

  /**
   * The lines that FRR shows for Herald's route maps, BGP instances and neighbors, by {@link
   * Part#key}. They are used to detect external changes.
   */
  final Map<String, Set<String>> lines = new HashMap<>();

  final ConfigLines shown;

  private final List<InstanceParser> instances = new ArrayList<>();

  private final Set<String> appliedKeys;

  /**
   * Parses the output of {@code show running-config} from bgpd and bfdd.
   *
   * <p>Herald normally recognizes its neighbors by their descriptions. The given set has the keys
   * of what Herald is known to have applied, and those neighbors count as Herald's even without a
   * description. This is needed because a reload of FRR removes lines one by one, and can remove
   * the description of a neighbor that Herald is recreating at that moment.
   */
  RunningConfiguration(String text, Set<String> appliedKeys, boolean exclusive) {
    shown = ConfigLines.parse(text);
    this.appliedKeys = Set.copyOf(appliedKeys);
    List<String> block = new ArrayList<>();
    for (String line : text.lines().toList()) {
      // An indented line continues the current block. So does "!", because FRR does not indent some
      // of the separators within a block.
      boolean continues = line.startsWith(" ") || line.equals("!");
      if (!continues && !block.isEmpty()) {
        read(block);
        block.clear();
      }
      block.add(line);
    }
    if (!block.isEmpty()) {
      read(block);
    }
    instances.forEach(instance -> assign(instance, exclusive));
  }

  private void assign(InstanceParser instance, boolean exclusive) {
    String key = instance.key();
    Set<String> extras =
        parts.stream()
            .filter(part -> part.kind() == Part.Kind.EXTRA && part.path().contains(key))
            .map(Part::firstLine)
            .collect(Collectors.toSet());
    Optional<ForeignInstance> other = instance.asForeign(extras, exclusive);
    instance.parts.forEach(part -> parts.add(takeMarker(part)));
    lines.putAll(instance.lines);
    if (other.isPresent()) {
      foreignInstances.put(other.get().vrf(), other.get());
    } else {
      parts.add(Part.unknown(Part.Kind.INSTANCE, key, List.of()));
    }
  }

  /**
   * Returns a neighbor with the checksum of its settings, read from the route map that serves as
   * its {@linkplain OwnershipMarkers ownership marker}. That route map is taken out of {@link
   * #parts}, so that it is not deleted as unused. A neighbor that Herald has not finished creating,
   * and anything but a neighbor, is returned unchanged.
   */
  private Part takeMarker(Part part) {
    Optional<String> header = OwnershipMarkers.header(part);
    if (header.isEmpty() || part.checksum().equals(PeerRendering.UNFINISHED)) {
      return part;
    }
    parts.removeIf(other -> other.key().equals(header.get()));
    return OwnershipMarkers.text(shown.in(List.of(header.get())))
        .map(part::withChecksum)
        .orElse(part);
  }

  private void read(List<String> block) {
    String header = block.get(0);
    List<String> body = block.subList(1, block.size()).stream().map(String::strip).toList();
    InstanceParser.read(header, body, appliedKeys).ifPresent(instances::add);
    Optional<String> marker = OwnershipMarkers.text(body);
    if (OwnershipMarkers.isForExtra(header) && marker.isPresent()) {
      Part extra = ExtraConfiguration.fromDescription(marker.get());
      parts.add(
          extra.withLines(
              Stream.concat(extra.lines().stream(), shown.body(extra).stream()).toList()));
    } else if (POLICY.matcher(header).matches()) {
      parts.add(Part.policy(header, body));
      lines.put(header, Set.copyOf(body));
    } else if (header.equals("bfd")) {
      body.stream()
          .filter(line -> PROFILE.matcher(line).matches())
          .map(line -> Part.unknown(Part.Kind.BFD_PROFILE, line, List.of("bfd")))
          .forEach(parts::add);
    }
  }
}
