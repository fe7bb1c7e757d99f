package io.herald.datapath.pods.script;

import static io.herald.datapath.kernel.script.Template.elements;

import io.herald.datapath.kernel.script.NftNames;
import io.herald.datapath.kernel.script.TableContent;
import io.herald.datapath.kernel.script.Template;
import io.herald.model.net.IpFamily;
import io.herald.model.net.Link;
import io.herald.model.net.TcpConnection;
import io.herald.model.plan.AddressSet;
import io.herald.model.plan.ProbeTarget;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Generates the nftables rules that record a sample of the SYNs which external clients send to each
 * pod, and to each Service port. The speaker then asks conntrack whether those SYNs were answered.
 * The rules are in NAT chains, which only the first packet of a connection passes, so they cost the
 * other packets nothing.
 */
public final class SampleRules {

  public static final String TABLE = "inet herald-samples";

  /** How long the kernel keeps the nftables set element that records a client's SYN. */
  public static final Duration LIFETIME = Duration.ofSeconds(3);

  /**
   * The declarations of the nftables sets that record a sample of the clients' SYNs, for one IP
   * family. {@code syns} holds the SYNs, and none is added while it is full. {@code sampled}
   * briefly lists a pod and a Service port after each recorded SYN, which limits the rate. {@code
   * arrivals} and {@code arrived} do the same for the SYNs that have not been routed yet.
   */
  private static final String SETS =
      """
      add set $table addresses$v { type $type; }
      add set $table sampled$v { type $type . inet_service . $type; flags dynamic, timeout; timeout 400ms; size 4096; }
      add set $table syns$v { type iface_index . $type . inet_service . $type . inet_service; flags dynamic, timeout; timeout %1$ds; size 1024; }
      add set $table arrived$v { type $type . inet_service; flags dynamic, timeout; timeout 1s; size 4096; }
      add set $table arrivals$v { type $type . inet_service . $type . inet_service; flags dynamic, timeout; timeout %1$ds; size 1024; }
      """
          .formatted(LIFETIME.toSeconds());

  /**
   * The rule that records a client's SYN, so that the speaker can check whether the pod answers it.
   * It runs after a pod has been chosen, and before the packet is masqueraded. It ignores Herald's
   * own probes, which it recognizes by their source.
   */
  private static final String SAMPLE =
      """
      meta iif { %1$s } tcp flags & (syn | ack) == syn ct original $ip daddr @addresses$v meta pkttype @lease \
      $ip saddr != $prober tcp sport != %2$d-%3$d \
      ct original $ip daddr . ct original proto-dst . $ip daddr != @sampled$v \
      add @syns$v { meta iif . $ip saddr . tcp sport . ct original $ip daddr . ct original proto-dst } \
      add @sampled$v { ct original $ip daddr . ct original proto-dst . $ip daddr }
      """;

  /**
   * The rule that records a client's SYN as it arrives. Unlike {@link #SAMPLE}, it also sees a SYN
   * that the node then drops, as when a Service's rules are missing or a NetworkPolicy rejects it.
   */
  private static final String ARRIVAL =
      """
      meta iif { %1$s } tcp flags & (syn | ack) == syn $ip daddr @addresses$v meta pkttype @lease \
      $ip saddr != $prober tcp sport != %2$d-%3$d \
      $ip daddr . tcp dport != @arrived$v \
      add @arrivals$v { $ip saddr . tcp sport . $ip daddr . tcp dport } \
      add @arrived$v { $ip daddr . tcp dport }
      """;

  /**
   * A client's SYN that nftables has recorded, so that the speaker can check whether it is
   * answered.
   *
   * @param link the index of the interface on which it arrived
   */
  public record Sample(int link, TcpConnection connection) {}

  private SampleRules() {}

  /**
   * Returns the content of the nftables table that records clients' SYNs, which is empty if none is
   * needed.
   *
   * @param links the interfaces on which external clients reach this node
   */
  public static TableContent content(AddressSet addresses, List<Link> links) {
    if (addresses.isEmpty() || links.isEmpty()) {
      return TableContent.NONE;
    }
    String indexes =
        links.stream()
            .map(link -> Integer.toString(link.index()))
            .collect(Collectors.joining(", "));
    String rule =
        SAMPLE.formatted(indexes, ProbeTarget.FIRST_SOURCE_PORT, ProbeTarget.LAST_SOURCE_PORT);
    String arrival =
        ARRIVAL.formatted(indexes, ProbeTarget.FIRST_SOURCE_PORT, ProbeTarget.LAST_SOURCE_PORT);
    Map<String, AddressSet> elements = new HashMap<>();
    StringBuilder arrivals = new StringBuilder();
    StringBuilder sets = new StringBuilder();
    StringBuilder rules = new StringBuilder();
    for (IpFamily family : IpFamily.values()) {
      AddressSet ofFamily = addresses.of(family);
      if (!ofFamily.isEmpty()) {
        elements.put(NftNames.set("addresses", family), ofFamily);
        Template template = Template.of(TABLE, family);
        sets.append(template.expand(SETS));
        rules.append(template.expand(rule));
        arrivals.append(template.expand(arrival));
      }
    }
    // Record arrivals before the chains that translate a packet, because those end the NAT hook.
    return new TableContent(
        sets
            + Template.natChain(TABLE + " arrival", "prerouting priority -120", arrivals.toString())
            + Template.natChain(TABLE + " sample", "postrouting priority 90", rules.toString()),
        elements);
  }

  /**
   * Returns the name of the nftables set that holds the recorded client SYNs of an IP family. Its
   * fields are in the order of those of {@link Sample}.
   */
  public static String set(IpFamily family) {
    return NftNames.set("syns", family);
  }

  /**
   * Returns the name of the nftables set that holds the arriving SYNs of an IP family. Its fields
   * are in the order of those of {@link TcpConnection}.
   */
  public static String arrivals(IpFamily family) {
    return NftNames.set("arrivals", family);
  }
}
