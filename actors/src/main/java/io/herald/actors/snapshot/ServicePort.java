package io.herald.actors.snapshot;

import java.util.List;

/**
 * A port of a Service. Two Services that share an address cannot have the same port.
 *
 * @param protocol {@code TCP}, {@code UDP} or {@code SCTP}
 */
public record ServicePort(String protocol, int port) {

  /** The most ports of a Service that are kept. */
  public static final int MAX_PORTS = 1000;

  /** Stands for the ports of a Service with too many. */
  public static final ServicePort UNREAD = new ServicePort("", 0);

  /** These ports, or a stand-in if there are too many. */
  public static List<ServicePort> kept(List<ServicePort> ports) {
    return ports.size() <= MAX_PORTS ? ports : List.of(UNREAD);
  }

  /** {@code TCP/80}. */
  @Override
  public String toString() {
    return protocol + "/" + port;
  }
}
