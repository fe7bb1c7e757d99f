package io.herald.datapath.pods.script;

import static io.herald.datapath.kernel.script.Template.chain;
import static io.herald.datapath.kernel.script.Template.elements;
import static io.herald.datapath.kernel.script.Template.key;

import io.herald.datapath.kernel.script.Template;
import io.herald.datapath.pods.ledger.PodDecisions.HeldPort;
import io.herald.model.net.IpFamily;
import java.util.Collection;
import java.util.List;

/**
 * Generates the nftables rules that drop the packets of unknown TCP connections to the {@link
 * HeldPort}s. The rules run after those of {@code SearchRules}, so they see only the packets whose
 * connection no other node knows, and before kube-proxy translates them.
 */
public final class HoldRules {
  public static final String TABLE = "inet herald-held";

  private static final String SET = "add set $table ports$v { type $type . inet_service; }\n";

  private static final String DROP =
      Template.UNKNOWN_TCP + " meta pkttype @lease $ip daddr . tcp dport @ports$v drop";

  private HoldRules() {}

  /** Returns the sets and chains of the nftables table, or an empty string if no port is held. */
  public static String script(Collection<HeldPort> ports) {
    StringBuilder script = new StringBuilder();
    for (IpFamily family : IpFamily.values()) {
      List<String> keys =
          ports.stream()
              .filter(port -> port.address().family() == family)
              .map(port -> key(port.address(), port.port()))
              .toList();
      if (!keys.isEmpty()) {
        script.append(
            Template.of(TABLE, family)
                .expand(
                    SET
                        + elements("$table ports$v", keys.stream())
                        + chain("$table hold$v", "prerouting priority -155", DROP)));
      }
    }
    return script.toString();
  }
}
