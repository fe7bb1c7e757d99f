package io.herald.model.snapshot;

import java.util.List;

/**
 * A port of a Service. Two Services that share an address cannot have the same port.
 *
 * @param protocol {@code TCP}, {@code UDP} or {@code SCTP}
 */
public record ServicePort(String protocol, int port) {

  public static final int MAX_PORTS = 1000;

  /** The placeholder for the ports of a Service that has too many. */
  public static final ServicePort UNREAD = new ServicePort("", 0);

  /** Returns the ports, or a placeholder if there are too many. */
  public static List<ServicePort> bounded(List<ServicePort> ports) {
    return ports.size() <= MAX_PORTS ? ports : List.of(UNREAD);
  }

  @Override
  public String toString() {
    return protocol + "/" + port;
  }
}
