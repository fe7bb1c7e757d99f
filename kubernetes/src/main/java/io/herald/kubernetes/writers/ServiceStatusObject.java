package io.herald.kubernetes.writers;

import static io.herald.model.json.Json.field;
import static io.herald.model.json.Json.object;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.herald.kubernetes.writers.ServiceStatus.Subject;
import io.herald.model.json.Json;
import io.herald.model.snapshot.ServiceKey;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A ServiceL2Status or ServiceBGPStatus object as it exists on the API server.
 *
 * @param labelSubject the Service and node that the object's labels name; empty if a label is
 *     missing
 * @param status the object's status; empty while it is missing or incomplete
 */
record ServiceStatusObject(Optional<Subject> labelSubject, Optional<ServiceStatus> status) {

  static final String NODE = "metallb.io/node";
  static final String SERVICE_NAME = "metallb.io/service-name";
  static final String SERVICE_NAMESPACE = "metallb.io/service-namespace";

  private static final int MAX_LABEL_LENGTH = 63;

  static ServiceStatusObject read(ServiceStatusKind kind, JsonObject object) {
    JsonObject labels = Json.child(object, "metadata", "labels");
    JsonObject status = Json.child(object, "status");
    return new ServiceStatusObject(
        subject(labels, SERVICE_NAMESPACE, SERVICE_NAME, NODE),
        subject(status, "serviceNamespace", "serviceName", "node")
            .map(subject -> new ServiceStatus(subject, names(status, kind.listField()))));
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

  /**
   * Returns the Service and node that this object describes, taken from its status or else from its
   * labels.
   */
  Optional<Subject> subject() {
    return status.map(ServiceStatus::subject).or(() -> labelSubject);
  }

  /**
   * Returns the JSON for creating a ServiceL2Status or ServiceBGPStatus. It has labels but no
   * status, because the server ignores the status in a create request. {@link #patch} supplies the
   * status afterwards.
   */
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

  /**
   * Adds a label, unless the value exceeds the 63 characters that Kubernetes allows, as a node name
   * can. The object's status always has the full name.
   */
  private static void label(JsonObject labels, String name, String value) {
    if (value.length() <= MAX_LABEL_LENGTH) {
      labels.addProperty(name, value);
    }
  }

  static JsonObject patch(ServiceStatusKind kind, ServiceStatus wanted) {
    // Send an empty list as null, which removes the field in a merge patch.
    JsonArray items = wanted.names().isEmpty() ? null : Json.array(wanted.names(), kind::item);
    return object(
        field(
            "status",
            object(
                field("node", wanted.subject().node()),
                field("serviceName", wanted.subject().service().name()),
                field("serviceNamespace", wanted.subject().service().namespace()),
                field(kind.listField(), items))));
  }
}
