package io.herald.allocator.allocation;

import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceKey;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The properties that two Services must have in common to share an address: the user's key and,
 * with {@code externalTrafficPolicy: Local}, the pods.
 *
 * @param key the value of the sharing annotation; empty if the address is not shared
 * @param backend empty for policy Cluster, where every node serves every Service; else the selector
 *     as a sorted string, or the Service's name if it has no selector, since its pods are unknown
 */
public record SharingKey(String key, String backend) {

  /** No selector has this prefix, since labels contain no spaces. */
  private static final String UNKNOWN_PODS = "service ";

  public static final SharingKey NONE = new SharingKey("", "");

  public static SharingKey of(Service service) {
    String key = Annotations.sharingKey(service);
    if (!service.localTrafficOnly()) {
      return key.isEmpty() ? NONE : new SharingKey(key, "");
    }
    String backend =
        service.selector().isEmpty()
            ? UNKNOWN_PODS + service.key()
            : new TreeMap<>(service.selector())
                .entrySet().stream()
                    .map(label -> label.getKey() + "=" + label.getValue())
                    .collect(Collectors.joining(","));
    return new SharingKey(key, backend);
  }

  public boolean isShareable() {
    return !key.isEmpty();
  }

  /** Explains why a Service with this key cannot share the address of {@code holder}. */
  Choice.None obstacle(ServiceKey holder, SharingKey terms) {
    String annotation = Annotations.PREFIX + Annotations.ALLOW_SHARED_IP;
    if (!isShareable() || !terms.isShareable()) {
      return new Choice.None(
          Unassigned.Cause.NOT_SHARED,
          (isShareable() ? holder.toString() : "this Service") + " has no annotation " + annotation,
          "give both the same one");
    }
    if (!key.equals(terms.key)) {
      return new Choice.None(
          Unassigned.Cause.NOT_SHARED,
          "their annotations %s differ: %s here, %s at %s"
              .formatted(annotation, Texts.quoted(key), Texts.quoted(terms.key), holder),
          "give both the same one");
    }
    if (backend.isEmpty() || terms.backend.isEmpty()) {
      return new Choice.None(
          Unassigned.Cause.NOT_SHARED,
          "their externalTrafficPolicy differs: %s here, %s at %s"
              .formatted(policy(), terms.policy(), holder),
          "give both the same one");
    }
    return new Choice.None(
        Unassigned.Cause.NOT_SHARED,
        "with externalTrafficPolicy Local their selectors must be the same, and are not: %s here, %s at %s"
            .formatted(pods(), terms.pods(), holder),
        "give both the same spec.selector, or externalTrafficPolicy Cluster");
  }

  private String policy() {
    return backend.isEmpty() ? "Cluster" : "Local";
  }

  private String pods() {
    return backend.startsWith(UNKNOWN_PODS) ? "none" : Texts.quoted(backend);
  }

  public boolean allows(SharingKey other) {
    return isShareable() && equals(other);
  }
}
