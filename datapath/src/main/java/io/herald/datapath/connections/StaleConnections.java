package io.herald.datapath.connections;

import io.herald.datapath.connections.script.Ruleset;
import io.herald.datapath.kernel.Conntrack;
import io.herald.datapath.kernel.NfTables;
import io.herald.datapath.kernel.script.NftNames;
import io.herald.model.net.IpFamily;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the conntrack entry of a closed TCP connection if it blocks a newer connection.
 *
 * <p>Conntrack keeps a closed connection for two minutes, in the state TIME_WAIT. Meanwhile, the
 * client can use the same port for a connection through another node. If a packet of that
 * connection comes to this node, conntrack matches it with the old entry and calls it invalid, so
 * the packet is dropped instead of being passed to the other node. The nftables rules list the
 * connections of such packets. Once the old entry is deleted, the client's retransmission is passed
 * on.
 */
final class StaleConnections {
  private static final Logger log = LoggerFactory.getLogger(StaleConnections.class);

  private boolean failing;

  void delete(Ruleset ruleset) {
    try {
      for (IpFamily family : ruleset.layout().families()) {
        Conntrack.deleteIfClosed(
            NfTables.expiring(
                    NftNames.tableFamily(family) + " " + ruleset.table(),
                    "out_of_window",
                    key -> NfTables.connection(key, family))
                .keySet());
      }
      failing = false;
    } catch (IOException e) {
      if (!failing) {
        log.atWarn()
            .addKeyValue("reason", e.getMessage())
            .log("cannot delete the conntrack entries of closed connections");
      }
      failing = true;
    }
  }
}
