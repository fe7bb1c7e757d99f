package io.herald.model.problem;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Advice that depends on how Herald was installed, as a sequence of text and actions. Speakers do
 * not know how they were installed, so {@link #toString} words an action for all ways at once. The
 * commands word it for the way that they find.
 */
public record Fix(List<Part> parts) {

  /** What a part stands for. The names of the constants are part of the speakers' JSON. */
  public enum Kind {
    /** A kind of a later release. It comes first, because an unknown name is read as the first. */
    UNKNOWN(0),
    TEXT(1),
    EDIT(1),
    FEATURE(2),
    TOLERATE(1),
    SETTING(2),
    MEMORY_LIMIT(0),
    DEAD_ENDPOINTS(1),
    REINSTALL(0),
    RESTART(2);

    private final int arguments;

    Kind(int arguments) {
      this.arguments = arguments;
    }
  }

  /** One part of the advice. The factory methods of {@link Fix} explain its arguments. */
  public record Part(Kind kind, List<String> arguments) {
    public Part {
      arguments = List.copyOf(arguments);
    }

    /** Returns whether this release can word the part, which may come from another release. */
    public boolean isKnown() {
      return kind != Kind.UNKNOWN && arguments.size() >= kind.arguments;
    }

    /** Fills the arguments into a format string. */
    public String format(String template) {
      return template.formatted(arguments.toArray());
    }

    @Override
    public String toString() {
      return switch (kind) {
        case UNKNOWN, TEXT, EDIT -> String.join("", arguments);
        case FEATURE ->
            format(
                "run bin/install --%1$s, set the Helm value %2$s=true, or use an overlay whose name includes %1$s");
        case TOLERATE ->
            "run bin/install --tolerate %s, or add it to the Helm value speaker.tolerations"
                .formatted(String.join(" --tolerate ", arguments));
        case SETTING -> format("set %s=%s in the ConfigMap herald-settings");
        case MEMORY_LIMIT ->
            "raise resources.limits.memory in the speakers' DaemonSet, or the Helm value speaker.resources.limits.memory";
        case DEAD_ENDPOINTS ->
            "kubectl apply -k manifests/dead-endpoints/policy && kubectl apply -k manifests/dead-endpoints/right"
                + (arguments.contains("metallb-system") ? "-in-metallb-system" : "");
        case REINSTALL -> "install Herald again";
        case RESTART -> format("run kubectl -n %s rollout restart daemonset/%s");
      };
    }
  }

  public static final Fix ENABLE_BGP = of(Kind.FEATURE, "bgp", "speaker.frr.enabled");
  public static final Fix ENABLE_SPREAD = of(Kind.FEATURE, "spread", "speaker.spread.enabled");
  public static final Fix ENABLE_NODE_RULES =
      of(Kind.FEATURE, "node-rules", "speaker.nodeRules.enabled");

  public static final Fix RAISE_MEMORY_LIMIT =
      of(Kind.MEMORY_LIMIT).then("; a speaker needs at least 320Mi");

  /** Restores those of Herald's own objects that are missing or were changed. */
  public static final Fix REINSTALL = of(Kind.REINSTALL);

  public Fix {
    parts = List.copyOf(parts);
  }

  private static Fix of(Kind kind, String... arguments) {
    return new Fix(List.of(new Part(kind, List.of(arguments))));
  }

  /** Returns advice that is the same for every installation. */
  public static Fix text(String text) {
    return of(Kind.TEXT, text);
  }

  /** Returns advice to change Herald's settings or objects, which Helm or Git may manage. */
  public static Fix edit(String text) {
    return of(Kind.EDIT, text);
  }

  public static Fix tolerate(List<String> taints) {
    return of(Kind.TOLERATE, taints.toArray(String[]::new));
  }

  public static Fix setting(String variable, String value) {
    return of(Kind.SETTING, variable, value);
  }

  /** Returns advice to let the speakers in a namespace mark the pods of dead nodes as not ready. */
  public static Fix permitDeadEndpoints(String namespace) {
    return of(Kind.DEAD_ENDPOINTS, namespace);
  }

  public static Fix restart(String namespace, String daemonSet) {
    return of(Kind.RESTART, namespace, daemonSet);
  }

  /** Restores a fix from JSON. It is only the text if this release cannot word all its parts. */
  public static Fix read(String text, List<Part> parts) {
    return !parts.isEmpty() && parts.stream().allMatch(Part::isKnown) ? new Fix(parts) : text(text);
  }

  /** Returns the parts to send beside the text, which are none if the advice is only text. */
  public List<Part> partsForJson() {
    return isText() ? List.of() : parts;
  }

  /** Returns whether the advice is the same for every installation. */
  public boolean isText() {
    return parts.stream().allMatch(part -> part.kind() == Kind.TEXT);
  }

  public Fix then(Fix next) {
    return new Fix(Stream.concat(parts.stream(), next.parts.stream()).toList());
  }

  public Fix then(String text) {
    return then(text(text));
  }

  @Override
  public String toString() {
    return parts.stream().map(Part::toString).collect(Collectors.joining());
  }
}
