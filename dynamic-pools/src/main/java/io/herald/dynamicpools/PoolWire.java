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

/** The node's interfaces, as the {@link PoolAgent} uses them. Only that actor calls it. */
public interface PoolWire {
  List<Link> links();

  /**
   * Starts to capture the frames that match a filter, unless that capture is open already.
   *
   * @throws IOException if the interface cannot be opened
   */
  void listen(Link link, String filter) throws IOException;

  /** Passes on the frames that have arrived for a filter, with the name of their interface. */
  void receive(String filter, BiConsumer<String, byte[]> onFrame);

  /** Closes the captures for a filter. */
  void stopListening(String filter);

  void send(Link link, DhcpRequest request);

  void solicitRouters(Link link);

  /** Probes for a host that has the address. */
  CompletionStage<Optional<MacAddress>> findHolder(Link link, IpAddress address);
}
