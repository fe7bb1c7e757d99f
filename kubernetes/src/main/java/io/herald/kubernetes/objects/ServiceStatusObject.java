package io.herald.kubernetes.objects;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.herald.kubernetes.objects.ServiceStatus.Subject;
import io.herald.model.json.Json;
import io.herald.model.snapshot.ServiceKey;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A status object that says who announces a Service.
 *
 * @param labelSubject the Service and node in its labels; empty if one is missing
 * @param status empty while it is missing or incomplete
 */
record ServiceStatusObject(Optional<Subject> labelSubject, Optional<ServiceStatus> status) {

  static final String NODE = "metallb.io/node";
  static final String SERVICE_NAME = "metallb.io/service-name";
  static final String SERVICE_NAMESPACE = "metallb.io/service-namespace";

  private static final int MAX_LABEL_LENGTH = 63;

  static ServiceStatusObject read(ServiceStatusKind kind, JsonObject object) {
    JsonObject labels = Json.child(Json.child(object, "metadata"), "labels");
    JsonObject status = Json.child(object, "status");
    return new ServiceStatusObject(
        subject(labels, SERVICE_NAMESPACE, SERVICE_NAME, NODE),
        subject(status, "serviceNamespace", "serviceName", "node")
            .map(subject -> new ServiceStatus(subject, names(status, kind.list()))));
  }

  private static Optional<Subject> subject(
      JsonObject fields, String namespace, String name, String node) {
    return Stream.of(namespace, name, node).anyMatch(field -> Json.text(fields, field).isEmpty())
        ? Optional.empty()
        : Optional.of(
            new Subject(
                new ServiceKey(Json.text(fields, namespace), Json.text(fields, name)),
                Json.text(fields, node)));
  }

  private static SortedSet<String> names(JsonObject status, String list) {
    SortedSet<String> names = new TreeSet<>(Json.texts(status, list));
    Json.objects(status, list).forEach(item -> names.add(Json.text(item, "name")));
    return names;
  }

  /** Returns the Service and node from the status, or else from the labels. */
  Optional<Subject> subject() {
    return status.map(ServiceStatus::subject).or(() -> labelSubject);
  }

  /** The server drops the status of a new object, so it is written separately. */
  static JsonObject create(ServiceStatusKind kind, Subject subject, String namespace) {
    JsonObject labels = new JsonObject();
    label(labels, NODE, subject.node());
    label(labels, SERVICE_NAME, subject.service().name());
    label(labels, SERVICE_NAMESPACE, subject.service().namespace());
    return object(
        field("apiVersion", "metallb.io/v1beta1"),
        field("kind", kind.kind()),
        field(
            "metadata",
            object(
                field("generateName", kind.prefix()),
                field("namespace", namespace),
                field("labels", labels))));
  }

  /** A node name may be too long for a label value. The status always has the full name. */
  private static void label(JsonObject labels, String name, String value) {
    if (value.length() <= MAX_LABEL_LENGTH) {
      labels.addProperty(name, value);
    }
  }

  static JsonObject patch(ServiceStatusKind kind, ServiceStatus wanted) {
    // An empty list is sent as null, which removes the field in a merge patch.
    JsonArray items = wanted.names().isEmpty() ? null : Json.array(wanted.names(), kind::item);
    return object(
        field(
            "status",
            object(
                field("node", wanted.subject().node()),
                field("serviceName", wanted.subject().service().name()),
                field("serviceNamespace", wanted.subject().service().namespace()),
                field(kind.list(), items))));
  }
}
