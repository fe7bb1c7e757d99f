package io.herald.kubernetes.objects;

import io.herald.kubernetes.objects.ServiceStatus.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** One change that brings the status objects of one kind closer to a report. */
sealed interface ServiceStatusChange {

  /** No object exists yet. */
  record Create(ServiceStatus status) implements ServiceStatusChange {}

  /** The object's status is outdated or missing. */
  record Patch(String name, ServiceStatus status) implements ServiceStatusChange {}

  /** The announcement has ended, or the object is a duplicate. */
  record Delete(String name) implements ServiceStatusChange {}

  /**
   * Returns the required changes. A matching object is kept, whoever created it, and one that names
   * no Service or node is ignored. Deletions come last, so that a Service that moves always has an
   * object.
   */
  static List<ServiceStatusChange> between(
      Set<ServiceStatus> wanted, Map<String, ServiceStatusObject> objects) {
    Map<Subject, ServiceStatus> missing = new HashMap<>();
    wanted.forEach(status -> missing.put(status.subject(), status));
    List<ServiceStatusChange> changes = new ArrayList<>();
    List<ServiceStatusChange> deletions = new ArrayList<>();
    // Sort by name, so that the same one of two duplicates is kept each time.
    new TreeMap<>(objects)
        .forEach(
            (name, object) -> {
              Optional<Subject> subject = object.subject();
              if (subject.isEmpty()) {
                return;
              }
              ServiceStatus status = missing.remove(subject.get());
              if (status == null) {
                deletions.add(new Delete(name));
              } else if (!object.status().equals(Optional.of(status))) {
                changes.add(new Patch(name, status));
              }
            });
    missing.values().forEach(status -> changes.add(new Create(status)));
    changes.addAll(deletions);
    return changes;
  }
}
