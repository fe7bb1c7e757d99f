package io.herald.kubernetes.writers;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonArray;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import io.herald.model.api.StatusUpdate;
import io.herald.model.json.Json;
import io.herald.model.snapshot.Service;
import io.herald.model.snapshot.ServiceAnnotation;
import io.herald.model.snapshot.ServiceCondition;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Builds the patch that writes a Service's addresses, its conditions, and the annotations that
 * record its pool and its addresses. It is a strategic merge patch, so conditions of other types
 * are left alone. It carries the resource version on which the allocator based its decision, so it
 * fails if the Service has changed since. The fields {@code ipMode} and {@code ports} of an ingress
 * entry are never sent: servers before 1.29 lack {@code ipMode}, and newer ones fill in its
 * default.
 */
final class StatusPatch {

  static final String POOL = ServiceAnnotation.ALLOCATED_FROM.key();

  /**
   * MetalLB's deprecated name for the annotation that records a Service's pool. Every patch removes
   * it, but no patch is sent only for that purpose.
   */
  static final String DEPRECATED_POOL = ServiceAnnotation.ALLOCATED_FROM.deprecatedKey();

  private StatusPatch() {}

  static boolean changesNothing(StatusUpdate update) {
    Service service = update.service();
    return hasIngress(update)
        && service.conditions().equals(update.conditions())
        && update.pool().equals(Optional.ofNullable(service.annotations().get(POOL)));
  }

  private static boolean hasIngress(StatusUpdate update) {
    Service service = update.service();
    return !service.foreignIngress() && service.ingress().equals(update.ingress());
  }

  static JsonObject of(StatusUpdate update, Instant now) {
    JsonObject patch = object(field("metadata", metadata(update)));
    JsonObject status = new JsonObject();
    if (!hasIngress(update)) {
      JsonArray ingress =
          update.ingress().isEmpty()
              ? null
              : Json.array(update.ingress(), address -> object(field("ip", address)));
      status.add("loadBalancer", object(field("ingress", ingress)));
    }
    JsonArray conditions = conditions(update, now);
    if (!conditions.isEmpty()) {
      status.add("conditions", conditions);
    }
    if (!status.isEmpty()) {
      patch.add("status", status);
    }
    return patch;
  }

  private static JsonArray conditions(StatusUpdate update, Instant now) {
    Map<String, ServiceCondition> before = update.service().conditions();
    JsonArray conditions = new JsonArray();
    new TreeMap<>(update.conditions())
        .values().stream()
            .filter(condition -> !condition.equals(before.get(condition.type())))
            .map(condition -> condition(condition, before.get(condition.type()), now))
            .forEach(conditions::add);
    new TreeSet<>(before.keySet())
        .stream()
            .filter(type -> !update.conditions().containsKey(type))
            .map(type -> object(field("type", type), field("$patch", "delete")))
            .forEach(conditions::add);
    return conditions;
  }

  private static JsonObject condition(
      ServiceCondition condition, @Nullable ServiceCondition before, Instant now) {
    JsonObject written =
        object(
            field("type", condition.type()),
            field("status", condition.holds() ? "True" : "False"),
            field("reason", condition.reason()),
            field("message", condition.message()));
    if (before == null || before.holds() != condition.holds()) {
      written.addProperty("lastTransitionTime", EventObject.time(now));
    }
    return written;
  }

  private static JsonObject metadata(StatusUpdate update) {
    JsonObject metadata = object(field("resourceVersion", update.service().resourceVersion()));
    JsonObject annotations = new JsonObject();
    Map<String, String> existing = update.service().annotations();
    if (update.pool().isPresent()) {
      annotations.addProperty(POOL, update.pool().get());
    } else if (existing.containsKey(POOL)) {
      annotations.add(POOL, JsonNull.INSTANCE);
    }
    update
        .lastAddresses()
        .ifPresent(text -> annotations.addProperty(ServiceAnnotation.LAST_ADDRESSES.key(), text));
    if (existing.containsKey(DEPRECATED_POOL)) {
      annotations.add(DEPRECATED_POOL, JsonNull.INSTANCE);
    }
    if (!annotations.isEmpty()) {
      metadata.add("annotations", annotations);
    }
    return metadata;
  }
}
