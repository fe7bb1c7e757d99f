package io.herald.kubernetes.writers;

import io.herald.model.api.BgpAnnouncement;
import io.herald.model.api.L2Announcement;
import io.herald.model.snapshot.ServiceKey;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The content of a ServiceL2Status or ServiceBGPStatus object, which states that a node announces a
 * Service.
 *
 * @param names for layer 2, the node's interfaces that announce the Service (empty for all); for
 *     BGP, the BGPPeers to which it is advertised
 */
record ServiceStatus(Subject subject, SortedSet<String> names) {

  record Subject(ServiceKey service, String node) {}

  ServiceStatus {
    names = Collections.unmodifiableSortedSet(new TreeSet<>(names));
  }

  static ServiceStatus of(L2Announcement announcement) {
    return new ServiceStatus(
        new Subject(announcement.service(), announcement.node()), announcement.links().names());
  }

  static ServiceStatus of(BgpAnnouncement announcement) {
    return new ServiceStatus(
        new Subject(announcement.service(), announcement.node()), announcement.peers());
  }
}
