package io.herald.model.snapshot;

import java.util.List;

/**
 * A port of a Service. Two Services that share an address cannot have the same port.
 *
 * @param protocol {@code TCP}, {@code UDP} or {@code SCTP}
 */
public record ServicePort(String protocol, int port) {

  public static final int MAX_PORTS = 1000;

  /**
   * The placeholder that replaces the whole list of ports if a Service has more than {@link
   * #MAX_PORTS}.
   */
  public static final ServicePort UNREAD = new ServicePort("", 0);

  /**
   * Returns the ports unchanged, or only the placeholder {@link #UNREAD} if there are more than
   * {@link #MAX_PORTS}. This limits the memory that one Service can take.
   */
  public static List<ServicePort> bounded(List<ServicePort> ports) {
    return ports.size() <= MAX_PORTS ? ports : List.of(UNREAD);
  }

  @Override
  public String toString() {
    return protocol + "/" + port;
  }
}
