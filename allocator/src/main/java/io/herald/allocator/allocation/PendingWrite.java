package io.herald.allocator.allocation;

import io.herald.model.api.StatusUpdate;
import io.herald.model.net.IpAddress;
import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import java.util.List;
import java.util.Optional;

/**
 * A write of a Service's status that the watch does not show yet.
 *
 * <p>While the watch still shows the resource version that the write is based on, allocation skips
 * the Service, since a second write from that version could only conflict with the first or
 * overtake it. The write stops being pending when the watch shows it, when the Service is deleted,
 * or when somebody else changes the addresses in the status. After any other change of the Service,
 * or if the write fails, the same addresses are written again.
 *
 * @param resourceVersion the version of the Service that the write is based on
 * @param previousIngress the addresses in the status of that version
 * @param ingress the new addresses
 * @param pool the pool of the new addresses; empty if the write clears the status
 */
public record PendingWrite(
    String uid,
    String resourceVersion,
    List<IpAddress> previousIngress,
    List<IpAddress> ingress,
    Optional<String> pool,
    State state) {

  public enum State {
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
        State.PENDING);
  }

  PendingWrite withState(State next) {
    return new PendingWrite(uid, resourceVersion, previousIngress, ingress, pool, next);
  }

  boolean isShownBy(Service service) {
    return service.ingress().equals(ingress)
        && Annotations.allocatedFrom(service).equals(pool)
        && !service.foreignIngress();
  }

  /**
   * Returns whether the write is under way or has succeeded, while {@code service} is still the
   * version from before the write.
   */
  boolean isInFlight(Service service) {
    return state != State.FAILED
        && uid.equals(service.uid())
        && resourceVersion.equals(service.resourceVersion())
        && !isShownBy(service);
  }

  /**
   * Returns whether these addresses still have to be written: the Service's status does not show
   * them, and nobody else has changed its addresses or recreated the Service.
   */
  boolean stillApplies(Service service) {
    return uid.equals(service.uid())
        && !isShownBy(service)
        && service.ingress().equals(previousIngress);
  }
}
