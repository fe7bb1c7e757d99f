package io.herald.model.api;

import io.herald.model.net.IpAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The addresses that a Service has lost, and gets back if it can. Other Services get them only on
 * request, or if nothing else is free.
 *
 * @param since the time of the loss
 */
public record AddressClaim(List<IpAddress> addresses, Instant since, Kind kind) {

  /** How the Service has lost its addresses. */
  public enum Kind {
    /** The Service was deleted. A new one of the same name gets the addresses. */
    DELETED(Duration.ofDays(1)),
    /**
     * The pools no longer allow the addresses. The claim is short, because clients learn the new
     * ones.
     */
    DISPLACED(Duration.ofMinutes(10));

    private final Duration lifetime;

    Kind(Duration lifetime) {
      this.lifetime = lifetime;
    }
  }

  public AddressClaim {
    addresses = List.copyOf(addresses);
  }

  public Instant expires() {
    return since.plus(kind.lifetime);
  }
}
