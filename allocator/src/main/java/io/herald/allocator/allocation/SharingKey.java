package io.herald.allocator.allocation;

import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceKey;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The properties that two Services must have in common to share an address: the key that the user
 * has chosen and, with {@code externalTrafficPolicy: Local}, the pods.
 *
 * @param key the value of {@code metallb.io/allow-shared-ip}; empty if the Service does not share
 * @param backend identifies the pods. It is empty for policy Cluster, where every node serves every
 *     Service. For policy Local, it is the selector as a sorted string. A Service without a
 *     selector has its own name here, and so shares with no other, since its pods are unknown
 */
public record SharingKey(String key, String backend) {

  /**
   * The prefix of {@link #backend} for a Service without a selector. It cannot be confused with a
   * selector, since labels contain no spaces.
   */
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

  /**
   * Explains why a Service with this key cannot share an address with the Service {@code holder},
   * which uses the address with the given key.
   */
  Choice.None explainMismatch(ServiceKey holder, SharingKey holderKey) {
    String annotation = ServiceAnnotation.ALLOW_SHARED_IP.key();
    if (!isShareable() || !holderKey.isShareable()) {
      return new Choice.None(
          Unassigned.Cause.NOT_SHARED,
          (isShareable() ? holder.toString() : "this Service") + " has no annotation " + annotation,
          "give both Services the same value");
    }
    if (!key.equals(holderKey.key)) {
      return new Choice.None(
          Unassigned.Cause.NOT_SHARED,
          "their annotations %s differ: %s here, %s at %s"
              .formatted(
                  annotation,
                  MetalLbFormat.quoted(key),
                  MetalLbFormat.quoted(holderKey.key),
                  holder),
          "give both Services the same value");
    }
    if (backend.isEmpty() || holderKey.backend.isEmpty()) {
      return new Choice.None(
          Unassigned.Cause.NOT_SHARED,
          "their externalTrafficPolicy differs: %s here, %s at %s"
              .formatted(policy(), holderKey.policy(), holder),
          "give both Services the same value");
    }
    return new Choice.None(
        Unassigned.Cause.NOT_SHARED,
        "with externalTrafficPolicy Local their selectors must be the same, and are not: %s here, %s at %s"
            .formatted(pods(), holderKey.pods(), holder),
        "give both the same spec.selector, or externalTrafficPolicy Cluster");
  }

  private String policy() {
    return backend.isEmpty() ? "Cluster" : "Local";
  }

  private String pods() {
    return backend.startsWith(UNKNOWN_PODS) ? "none" : MetalLbFormat.quoted(backend);
  }

  public boolean allows(SharingKey other) {
    return isShareable() && equals(other);
  }
}
