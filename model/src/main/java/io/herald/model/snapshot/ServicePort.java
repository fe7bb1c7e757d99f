package io.herald.model.snapshot;

/**
 * A port of a Service. Two Services that share an address cannot have the same port.
 *
 * @param protocol {@code TCP}, {@code UDP} or {@code SCTP}
 */
public record ServicePort(String protocol, int port) {

  /** The most ports of one Service that Herald keeps. It keeps none of a Service that has more. */
  public static final int MAX_PORTS = 1000;

  @Override
  public String toString() {
    return protocol + "/" + port;
  }
}
