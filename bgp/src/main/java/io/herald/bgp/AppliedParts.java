package io.herald.bgp;

import io.herald.bgp.Part.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The configuration that Herald has in FRR, as far as one connection to FRR knows it. This class
 * combines what Herald has sent with what FRR shows in its running configuration, and computes the
 * diff to the desired configuration. Not thread-safe.
 */
final class AppliedParts {
  private final boolean exclusive;
  private final Map<String, Part> parts = new HashMap<>();

  /**
   * The lines that FRR showed when each {@link Part} was first read back, by the part's key. Later
   * reads are compared with these lines, because FRR may display a line in other words than Herald
   * sent.
   */
  private final Map<String, Set<String>> firstShown = new HashMap<>();

  /**
   * The {@code bgpextras} lines that FRR has accepted, but that have not appeared in its running
   * configuration since. FRR hides lines that state a default, and rewords some others. These lines
   * count as present, so that Herald does not send them again and again.
   */
  private final Set<Part> acceptedButHidden = new HashSet<>();

  private List<Part> wantedExtras = List.of();
  private ConfigLines shown = ConfigLines.parse("");
  private Map<String, ForeignInstance> foreignInstances = Map.of();

  AppliedParts(boolean exclusive) {
    this.exclusive = exclusive;
  }

  /**
   * Replaces the recorded state with the output of {@code show running-config}. A {@link Part} that
   * somebody else has changed is marked, so that the next diff sends it again.
   */
  void update(String text) {
    Map<String, Part> applied = Map.copyOf(parts);
    RunningConfiguration running = new RunningConfiguration(text, applied.keySet(), exclusive);
    parts.clear();
    for (Part part : running.parts) {
      Part known = applied.get(part.key());
      Set<String> lines = running.lines.getOrDefault(part.key(), Set.of());
      if (known == null) {
        parts.put(part.key(), part);
      } else {
        parts.put(part.key(), isUnchanged(known, part, lines) ? known : part.altered());
      }
    }
    shown = running.shown;
    acceptedButHidden.removeIf(shown::has);
    foreignInstances = Map.copyOf(running.foreignInstances);
  }

  /**
   * Returns whether FRR still has a {@link Part} as Herald applied it. Somebody else may add lines
   * to a neighbor or a BGP instance, but a missing line counts as a change.
   */
  private boolean isUnchanged(Part applied, Part current, Set<String> lines) {
    Set<String> first = firstShown.computeIfAbsent(applied.key(), key -> Set.copyOf(lines));
    return switch (applied.kind()) {
      case POLICY -> current.identity().equals(applied.identity()) || lines.equals(first);
      case NEIGHBOR -> current.checksum().equals(applied.checksum()) && lines.containsAll(first);
      case INSTANCE, BFD_PROFILE -> lines.containsAll(first);
      default -> current.identity().equals(applied.identity());
    };
  }

  /**
   * Returns the changes that turn FRR's configuration into the desired one. A {@code bgpextras}
   * line that Herald has {@linkplain OwnershipMarkers marked as applied}, but that FRR no longer
   * shows, is sent again, because somebody may have removed it.
   */
  ConfigDiff diff(List<Part> desired) {
    List<Part> extras = desired.stream().filter(part -> part.kind().isExtra()).toList();
    if (!extras.equals(wantedExtras)) {
      wantedExtras = extras;
      acceptedButHidden.clear();
    }
    Map<String, Part> present = new HashMap<>(parts);
    List<Part> own = new ArrayList<>();
    for (Part part : desired) {
      if (part.kind() == Kind.SETTING && shown.has(part)) {
        present.put(part.key(), part);
      } else if (part.kind().isExtra() && !shown.has(part) && !acceptedButHidden.contains(part)) {
        present.computeIfPresent(part.key(), (key, known) -> known.altered());
      }
      if (!isForeign(part)) {
        own.add(part);
      }
    }
    return ConfigDiff.between(present.values(), own);
  }

  /**
   * Returns whether this is a {@code bgpextras} line that a shared FRR already has in its own
   * configuration. Herald neither sends such a line nor marks it as its own, so it never removes
   * the line.
   */
  private boolean isForeign(Part part) {
    return !exclusive
        && part.kind() == Kind.EXTRA
        && !parts.containsKey(part.key())
        && shown.has(part)
        && parts.values().stream().noneMatch(part::isWithin);
  }

  /**
   * Returns whether FRR already has this neighbor with the desired settings, and only its
   * {@linkplain OwnershipMarkers ownership marker} is missing. FRR's stored configuration may have
   * such neighbors, as after an interrupted update. Adding the marker then avoids a reset of the
   * session.
   */
  boolean lacksOnlyMarker(Part part) {
    Part known = part.kind() == Kind.NEIGHBOR ? parts.get(part.key()) : null;
    return known != null && known.identity().equals(PeerRendering.withoutMarker(part).identity());
  }

  void added(Part part) {
    parts.put(part.key(), part);
    firstShown.remove(part.key());
    if (part.kind().isExtra()) {
      acceptedButHidden.add(part);
    } else if (part.kind() != Kind.NETWORK) {
      acceptedButHidden.removeIf(extra -> extra.isWithin(part));
    }
  }

  void removed(Part part) {
    parts.remove(part.key());
    firstShown.remove(part.key());
  }

  /**
   * Makes the next diff resend the {@code bgpextras} lines that FRR accepts but does not display.
   * Call it after a {@code no} command, which may have removed such lines as a side effect that
   * Herald cannot see.
   */
  void resendHiddenExtras() {
    acceptedButHidden.clear();
  }

  Collection<Part> all() {
    return List.copyOf(parts.values());
  }

  ConfigLines shown() {
    return shown;
  }

  Map<String, ForeignInstance> foreignInstances() {
    return foreignInstances;
  }
}
