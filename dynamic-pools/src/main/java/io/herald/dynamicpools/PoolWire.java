package io.herald.dynamicpools;

import io.herald.dynamicpools.dhcp.DhcpRequest;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * The packet I/O that the {@link PoolAgent} needs for DHCP and IPv6 router discovery. Only that
 * actor calls it.
 */
public interface PoolWire {
  List<Link> links();

  /**
   * Starts to capture the frames that match a pcap filter on an interface, unless that capture is
   * open already.
   *
   * @throws IOException if the interface cannot be opened
   */
  void listen(Link link, String filter) throws IOException;

  /**
   * Passes each frame that was captured for this filter since the last call to {@code onFrame},
   * with the name of its interface.
   */
  void receive(String filter, BiConsumer<String, byte[]> onFrame);

  /** Closes the packet captures for this filter on all interfaces. */
  void stopListening(String filter);

  void send(Link link, DhcpRequest request);

  void solicitRouters(Link link);

  /**
   * Sends ARP probes for the address on an interface. The result is the MAC address of the host
   * that answers, or empty if none does.
   */
  CompletionStage<Optional<MacAddress>> findHolder(Link link, IpAddress address);
}
