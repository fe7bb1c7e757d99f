package io.herald.allocator.allocation;

import io.herald.model.snapshot.Annotations;
import io.herald.model.snapshot.Service;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The reason why a Service that Herald manages has no address.
 *
 * @param field the path of the field that cannot be satisfied, such as {@code spec.loadBalancerIP}
 * @param error the error, in MetalLB's words if it has the same one, since users' alerts match on
 *     them
 * @param detail further explanation; may be empty
 */
public record Unassigned(Cause cause, String field, String error, String detail, String fix) {

  public enum Cause {
    NO_POOL,
    POOL_NOT_FOR_SERVICE,
    POOL_FULL,
    UNKNOWN_POOL,
    WRONG_FAMILY,
    /** The requested address is in no pool, or not in the requested one. */
    OUTSIDE_POOLS,
    /** The requested address belongs to a Service that does not share it with this one. */
    NOT_SHARED,
    /** A Service that shares the address has the same port. */
    PORT_IN_USE,
    /** Another host has the requested address. */
    OCCUPIED,
    /** The requested address is reserved for another Service. */
    RESERVED,
    /**
     * The requested pool or address is only in a configuration that Herald has rejected as invalid.
     */
    CONFIGURATION_REFUSED,
    /** The pool waits for a DHCP lease or an IPv6 prefix. */
    WAITING_FOR_NETWORK,
    IMPOSSIBLE_REQUEST
  }

  public Unassigned(Cause cause, String field, String error, String fix) {
    this(cause, field, error, "", fix);
  }

  static Unassigned of(Service service, Choice.None none) {
    return new Unassigned(
        none.cause(),
        Request.field(service),
        Annotations.asSpelled(service, none.error()),
        Annotations.asSpelled(service, none.detail()),
        Annotations.asSpelled(service, none.fix()));
  }

  /** Returns the error and its detail as one message, without the advice on how to fix it. */
  public String reason() {
    return joined(error, detail);
  }

  @Override
  public String toString() {
    return joined(error, detail, fix);
  }

  private static String joined(String... parts) {
    return Stream.of(parts).filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
  }
}
