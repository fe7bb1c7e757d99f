package io.herald.allocator.allocation;

import io.herald.model.api.StatusUpdate;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Optional;

/**
 * A pending status write. While the watch still shows the version that it is based on, the Service
 * is skipped, since a second write from that version could only conflict with the first or overtake
 * it. The decision ends when the watch shows it, when the Service is deleted, or when the addresses
 * in the status are changed externally. After any other change or a failed write, the same decision
 * is written again, based on the newer version.
 *
 * @param resourceVersion the version that it is based on
 * @param previousIngress the addresses in the status of that version
 * @param ingress the new addresses
 * @param pool the new pool; empty if the status is cleared
 */
public record PendingWrite(
    String uid,
    String resourceVersion,
    List<IpAddress> previousIngress,
    List<IpAddress> ingress,
    Optional<String> pool,
    Write write) {

  public enum Write {
    PENDING,
    DONE,
    FAILED
  }

  public PendingWrite {
    previousIngress = List.copyOf(previousIngress);
    ingress = List.copyOf(ingress);
  }

  static PendingWrite of(StatusUpdate update) {
    return new PendingWrite(
        update.service().uid(),
        update.service().resourceVersion(),
        update.service().ingress(),
        update.ingress(),
        update.pool(),
        Write.PENDING);
  }

  PendingWrite as(Write now) {
    return new PendingWrite(uid, resourceVersion, previousIngress, ingress, pool, now);
  }

  boolean isShownBy(Service service) {
    return service.ingress().equals(ingress)
        && Annotations.allocatedFrom(service).equals(pool)
        && !service.foreignIngress();
  }

  /** Whether the write is pending, or has succeeded and the watch does not show it yet. */
  boolean isInFlight(Service service) {
    return write != Write.FAILED
        && uid.equals(service.uid())
        && resourceVersion.equals(service.resourceVersion())
        && !isShownBy(service);
  }

  /** Whether the decision still applies although the status does not show it yet. */
  boolean stillApplies(Service service) {
    return uid.equals(service.uid())
        && !isShownBy(service)
        && service.ingress().equals(previousIngress);
  }
}
