package io.herald.kubernetes.lease;

import static io.herald.model.json.Json.field;

import com.google.gson.JsonObject;
import io.herald.kubernetes.client.KubernetesSettings.LeaseSettings;
import io.herald.model.json.Json;
import io.herald.model.plan.PlanVersion;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.stream.Stream;

/**
 * A Kubernetes Lease object as JSON. Each change returns a modified copy of the whole JSON, so that
 * fields unknown to Herald are preserved.
 */
record LeaseRecord(JsonObject object) {

  /**
   * The format of the Lease's timestamps. The API server requires exactly six digits after the
   * decimal point.
   */
  private static final DateTimeFormatter MICRO_TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSS'Z'").withZone(ZoneOffset.UTC);

  private static final String CONFIGURATION_SOURCE = "herald.io/configuration-source";

  /** Returns a Lease without a holder, for use when none exists on the server yet. */
  static LeaseRecord fresh(String namespace, String name) {
    return new LeaseRecord(
        Json.object(
            field("apiVersion", "coordination.k8s.io/v1"),
            field("kind", "Lease"),
            field("metadata", Json.object(field("name", name), field("namespace", namespace)))));
  }

  /** Returns the holder's identity, or an empty string if there is none. */
  String holder() {
    return text("holderIdentity");
  }

  /**
   * Returns {@code spec.leaseTransitions}, which grows with each acquisition and serves as the
   * holder's term number. Returns 0 if the field is missing, malformed, or too large to be part of
   * a plan's version number.
   */
  long transitions() {
    long number = number("leaseTransitions");
    return number <= PlanVersion.LAST_TERM ? number : 0;
  }

  Duration duration() {
    return Duration.ofSeconds(number("leaseDurationSeconds"));
  }

  /**
   * Returns {@code spec.renewTime} as text. It is only compared with an earlier value to detect a
   * renewal, so the holder's clock need not be right.
   */
  String renewTime() {
    return text("renewTime");
  }

  /**
   * Returns the annotation {@code herald.io/configuration-source}, or an empty string. With it, an
   * allocator tells the next one whether its configuration came from custom resources or from the
   * ConfigMap.
   */
  String configurationSource() {
    return Json.text(annotations(object), CONFIGURATION_SOURCE);
  }

  LeaseRecord withConfigurationSource(String source) {
    JsonObject copy = object.deepCopy();
    JsonObject annotations = annotations(copy);
    annotations.addProperty(CONFIGURATION_SOURCE, source);
    copy.getAsJsonObject("metadata").add("annotations", annotations);
    return new LeaseRecord(copy);
  }

  private static JsonObject annotations(JsonObject object) {
    return Json.child(object.getAsJsonObject("metadata"), "annotations");
  }

  boolean isUnchangedSince(LeaseRecord earlier) {
    return holder().equals(earlier.holder())
        && transitions() == earlier.transitions()
        && renewTime().equals(earlier.renewTime());
  }

  LeaseRecord takenBy(LeaseSettings settings, long term, Instant now) {
    return with(
        field("holderIdentity", settings.identity()),
        field("leaseDurationSeconds", (settings.duration().toMillis() + 999) / 1000),
        field("acquireTime", MICRO_TIME.format(now)),
        field("renewTime", MICRO_TIME.format(now)),
        field("leaseTransitions", term));
  }

  LeaseRecord renewed(Instant now) {
    return with(field("renewTime", MICRO_TIME.format(now)));
  }

  LeaseRecord withTransitions(long transitions) {
    return with(field("leaseTransitions", transitions));
  }

  LeaseRecord released(Instant now) {
    return with(field("holderIdentity", ""), field("renewTime", MICRO_TIME.format(now)));
  }

  private LeaseRecord with(Json.Field... changes) {
    JsonObject copy = object.deepCopy();
    JsonObject spec = Json.child(copy, "spec");
    Stream.of(changes).forEach(change -> spec.add(change.name(), change.value()));
    copy.add("spec", spec);
    return new LeaseRecord(copy);
  }

  private String text(String field) {
    return Json.text(object, "spec", field);
  }

  private long number(String field) {
    String text = text(field);
    return text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
  }
}
