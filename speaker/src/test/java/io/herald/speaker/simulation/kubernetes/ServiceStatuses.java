package io.herald.speaker.simulation.kubernetes;

import static io.herald.model.snapshot.ServiceAnnotation.ALLOCATED_FROM;
import static io.herald.model.snapshot.ServiceAnnotation.ALLOW_SHARED_IP;
import static io.herald.model.snapshot.ServiceAnnotation.LAST_ADDRESSES;

import io.herald.model.api.StatusResult;
import io.herald.model.api.StatusUpdate;
import io.herald.model.net.IpAddress;
import io.herald.speaker.simulation.Violation;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Writes the statuses of Services, and checks that allocating is never wrong: only the Lease's
 * holder writes, and addresses are unique and stable.
 */
final class ServiceStatuses {
  private ServiceStatuses() {}

  static StatusResult write(Kubernetes cluster, ClusterNode writer, StatusUpdate update) {
    if (cluster.api.refusesWrites) {
      return new StatusResult.Failed("a webhook has failed", true);
    }
    if (!cluster.api.lease.holder().equals(writer.name)) {
      throw new Violation(writer + " writes a status under the Lease " + cluster.api.lease);
    }
    LoadBalancer service =
        cluster.services.stream()
            .filter(any -> any.key().equals(update.service().key()))
            .findFirst()
            .orElse(null);
    if (service == null) {
      return new StatusResult.Gone();
    } else if (!update.service().resourceVersion().equals("" + service.resourceVersion)) {
      return new StatusResult.Conflict();
    }
    if (update.ingress().size() > 1) {
      throw new Violation(service + " gets " + update.ingress() + " without its pool's permission");
    }
    IpAddress address = update.ingress().stream().findFirst().orElse(null);
    boolean moves = !Objects.equals(address, service.address);
    if (moves) {
      check(cluster, service, address);
      cluster.world.note(service.name, "gets the address " + address + " from " + writer);
    }
    service.address = address;
    service.conditions = new TreeMap<>(update.conditions());
    service.annotations.compute(ALLOCATED_FROM.key(), (key, old) -> update.pool().orElse(null));
    update.lastAddresses().ifPresent(text -> service.annotations.put(LAST_ADDRESSES.key(), text));
    service.store(moves);
    return new StatusResult.Written("" + service.resourceVersion);
  }

  private static void check(Kubernetes cluster, LoadBalancer service, @Nullable IpAddress next) {

    if (service.address != null
        && !service.asksForAnotherAddress()
        && cluster.servicesAt(service.address).stream()
            .allMatch(other -> mayShare(service, other))) {
      throw new Violation(
          service + " loses " + service.address + " for no reason, and gets " + next);
    }
    for (LoadBalancer other : next == null ? List.<LoadBalancer>of() : cluster.servicesAt(next)) {
      if (!mayShare(service, other)) {
        throw new Violation(service + " gets " + next + ", which " + other + " has");
      }
    }
  }

  private static boolean mayShare(LoadBalancer one, LoadBalancer other) {
    String key = one.annotations.get(ALLOW_SHARED_IP.key());
    return one == other
        || (key != null
            && key.equals(other.annotations.get(ALLOW_SHARED_IP.key()))
            && Collections.disjoint(one.ports, other.ports)
            && one.local == other.local
            && (!one.local || one.selected == other.selected));
  }
}
