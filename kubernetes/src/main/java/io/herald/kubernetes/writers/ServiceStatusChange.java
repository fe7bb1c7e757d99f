package io.herald.kubernetes.writers;

import io.herald.kubernetes.writers.ServiceStatus.Subject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * One write that brings the ServiceL2Status or ServiceBGPStatus objects in line with the current
 * announcements.
 */
sealed interface ServiceStatusChange {

  /** Creates the status object for an announcement that has none yet. */
  record Create(ServiceStatus status) implements ServiceStatusChange {}

  /** Writes the {@code status} of an existing object, in which it is outdated or missing. */
  record Patch(String name, ServiceStatus status) implements ServiceStatusChange {}

  /** Deletes a status object whose announcement has ended, or that duplicates another one. */
  record Delete(String name) implements ServiceStatusChange {}

  /**
   * Returns the writes that make the existing {@code objects}, given by name, match {@code wanted}.
   * An object for a wanted Service and node is reused, whoever created it. An object that names no
   * Service or node is ignored. Deletions come last, so that a Service that moves to another node
   * has a status object at all times.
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
