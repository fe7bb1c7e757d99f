package io.herald.bgp;

import io.herald.bgp.Part.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What one connection knows about Herald's parts in FRR. Not thread-safe. */
final class AppliedParts {
  private final boolean exclusive;
  private final Map<String, Part> parts = new HashMap<>();

  /** The lines that FRR first showed for each applied part. FRR may reword what it is sent. */
  private final Map<String, Set<String>> firstShown = new HashMap<>();

  /**
   * The extras that FRR has accepted but has not shown since: defaults, and lines that it rewords.
   */
  private final Set<Part> unshown = new HashSet<>();

  private List<Part> wantedExtras = List.of();
  private ConfigLines shown = ConfigLines.parse("");
  private Map<String, ForeignInstance> foreignInstances = Map.of();

  AppliedParts(boolean exclusive) {
    this.exclusive = exclusive;
  }

  /** Takes the output of {@code show running-config}. */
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
    unshown.removeIf(shown::has);
    foreignInstances = Map.copyOf(running.others);
  }

  /** Lines added externally to a neighbor or an instance are tolerated; missing lines are not. */
  private boolean isUnchanged(Part applied, Part now, Set<String> lines) {
    Set<String> first = firstShown.computeIfAbsent(applied.key(), key -> Set.copyOf(lines));
    return switch (applied.kind()) {
      case POLICY -> now.identity().equals(applied.identity()) || lines.equals(first);
      case NEIGHBOR -> now.checksum().equals(applied.checksum()) && lines.containsAll(first);
      case INSTANCE, BFD_PROFILE -> lines.containsAll(first);
      default -> now.identity().equals(applied.identity());
    };
  }

  /** Compares with the desired parts. A receipt does not prove that FRR still has its line. */
  ConfigDiff diff(List<Part> desired) {
    List<Part> extras = desired.stream().filter(part -> part.kind().isExtra()).toList();
    if (!extras.equals(wantedExtras)) {
      wantedExtras = extras;
      unshown.clear();
    }
    Map<String, Part> present = new HashMap<>(parts);
    List<Part> own = new ArrayList<>();
    for (Part part : desired) {
      if (part.kind() == Kind.SETTING && shown.has(part)) {
        present.put(part.key(), part);
      } else if (part.kind().isExtra() && !shown.has(part) && !unshown.contains(part)) {
        present.computeIfPresent(part.key(), (key, known) -> known.altered());
      }
      if (!isForeign(part)) {
        own.add(part);
      }
    }
    return ConfigDiff.between(present.values(), own);
  }

  /** An extra line that the node's FRR has anyway gets no receipt, so that it is never removed. */
  private boolean isForeign(Part part) {
    return !exclusive
        && part.kind() == Kind.EXTRA
        && !parts.containsKey(part.key())
        && shown.has(part)
        && parts.values().stream().noneMatch(part::isWithin);
  }

  /** Whether FRR has exactly this neighbor, but without a receipt. */
  boolean lacksOnlyReceipt(Part part) {
    Part known = part.kind() == Kind.NEIGHBOR ? parts.get(part.key()) : null;
    return known != null && known.identity().equals(PeerRendering.withoutReceipt(part).identity());
  }

  void added(Part part) {
    parts.put(part.key(), part);
    firstShown.remove(part.key());
    if (part.kind().isExtra()) {
      unshown.add(part);
    } else if (part.kind() != Kind.NETWORK) {
      unshown.removeIf(extra -> extra.isWithin(part));
    }
  }

  void removed(Part part) {
    parts.remove(part.key());
    firstShown.remove(part.key());
  }

  /** A negation can take other lines along, so those that cannot be checked are sent again. */
  void distrustUnshown() {
    unshown.clear();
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
