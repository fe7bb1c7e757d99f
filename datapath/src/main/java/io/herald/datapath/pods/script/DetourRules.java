package io.herald.datapath.pods.script;

import static io.herald.datapath.kernel.script.Template.chain;
import static io.herald.datapath.kernel.script.Template.elements;
import static io.herald.datapath.kernel.script.Template.key;

import io.herald.datapath.kernel.script.Template;
import io.herald.datapath.pods.ledger.Detour;
import io.herald.model.net.IpAddress;
import io.herald.model.noderules.NodeRulesAddress;
import io.herald.model.snapshot.ServicePort;
import io.herald.model.spread.Ports;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates the nftables rules that skip dead pods, which are those on dead nodes and those that do
 * not answer. The rules translate a new connection to a live pod before kube-proxy can choose a
 * dead one, which the code calls a detour. Merely dropping kube-proxy's bad choices would be
 * simpler. But with three nodes it would delay a third of all connections, and with two nodes, one
 * connection in 16 would fail four times in a row.
 *
 * <p>On a port with source ranges, session affinity or topology hints, kube-proxy still chooses
 * first, because only it knows which clients to admit. If it chooses a dead pod, the rules drop
 * that packet and add the client to the set {@code stranded}. The next packet of that client is
 * then translated to a live pod.
 */
public final class DetourRules {
  public static final String TABLE = "inet herald-dead-pods";

  /**
   * kube-proxy's default masquerade mark. kube-proxy masquerades a packet that has this mark, and
   * lets it pass a forward chain whose policy is to drop.
   */
  private static final String MARK = "0x4000";

  private static final String SETS =
      """
      add set $table addresses$v { type $type; }
      add set $table dead$v { type $type . inet_proto . $type . inet_service; }
      add set $table stranded$v { type $type . $type . inet_proto . inet_service; flags dynamic, timeout; timeout 3h; size 65535; }
      add map $table always$v { type $type . inet_proto . inet_service : verdict; }
      add map $table selective$v { type $type . inet_proto . inet_service : verdict; }
      add map $table pods$v { type $type . inet_proto . inet_service . classid : $type . inet_service; }
      """;

  private static final String SELECT =
      """
      meta pkttype @lease $ip daddr . meta l4proto . th dport vmap @always$v
      meta pkttype @lease $ip saddr . $ip daddr . meta l4proto . th dport @stranded$v $ip daddr . meta l4proto . th dport vmap @selective$v
      """;

  private static final String TRANSLATE =
      "meta mark set meta mark | "
          + MARK
          + " meta l4proto { tcp, udp } dnat $ip to $ip daddr . meta l4proto . th dport . meta priority map @pods$v";

  /**
   * The rule that drops a new connection which kube-proxy has translated to a dead pod, and records
   * the client so that its next packet is sent to a live pod. The rule is in the postrouting hook,
   * because IPVS bypasses the forward hook. It ignores the node's own packets, which have no input
   * interface, because they never pass the prerouting hook in which the live pod is chosen.
   */
  private static final String STRAND =
      """
      ct state new meta iif != 0 meta pkttype @lease meta l4proto %s ct original $ip daddr . meta l4proto . $ip daddr . th dport @dead$v \
      update @stranded$v { $ip saddr . ct original $ip daddr . meta l4proto . ct original proto-dst } drop
      """;

  /**
   * The rule that masquerades the connections which Herald has translated to a live pod. Normally
   * kube-proxy has done that already and has cleared {@link #MARK}, so the rule matches only if
   * kube-proxy is configured with another mark.
   */
  private static final String MASQUERADE =
      "meta mark & "
          + MARK
          + " != 0 ct original $ip daddr @addresses$v meta mark set meta mark ^ "
          + MARK
          + " masquerade\n";

  private DetourRules() {}

  /**
   * Returns the sets and chains of the nftables table that skips dead pods, or an empty string if
   * the list is empty.
   */
  public static String script(List<Detour> detours) {
    StringBuilder script = new StringBuilder();
    detours.stream()
        .collect(
            Collectors.groupingBy(
                detour -> detour.address().family(), TreeMap::new, Collectors.toList()))
        .forEach(
            (family, ofFamily) ->
                script.append(
                    Template.of(TABLE, family)
                        .expand(SETS + chains(ofFamily) + contents(ofFamily))));
    return script.toString();
  }

  /**
   * Returns a script with every kind of rule that {@link #script} can generate for these addresses.
   */
  public static String sample(List<IpAddress> addresses) {
    List<Detour> detours = new ArrayList<>();
    for (IpAddress address : addresses) {
      var pods =
          List.of(
              new NodeRulesAddress.Pod(address, 1, ""), new NodeRulesAddress.Pod(address, 2, ""));
      detours.add(new Detour(address, new ServicePort(Ports.TCP, 1), false, false, pods, pods));
      detours.add(new Detour(address, new ServicePort(Ports.UDP, 1), true, true, pods, pods));
    }
    return script(detours);
  }

  private static String chains(List<Detour> detours) {
    Map<String, String> choices = new TreeMap<>();
    for (Detour detour : detours) {
      // Choose the live pod by a hash of the client's address if the Service has session affinity,
      // and at random otherwise.
      String number =
          detour.affinity() ? "jhash $ip saddr mod %d seed 0x1" : "numgen random mod %d";
      choices.computeIfAbsent(
          choice(detour),
          name ->
              chain(
                  "$table " + name,
                  "meta priority set "
                      + number.formatted(detour.live().size())
                      + " goto translate$v"));
    }
    return chain("$table translate$v", TRANSLATE)
        + String.join("", choices.values())
        + Template.natChain("$table select$v", "prerouting priority -110", SELECT)
        + chain(
            "$table strand$v",
            "postrouting priority -480",
            STRAND.formatted("tcp") + STRAND.formatted("udp"))
        + Template.natChain("$table source$v", "postrouting priority 110", MASQUERADE);
  }

  private static String contents(List<Detour> detours) {
    Function<Detour, String> jump = detour -> port(detour) + " : goto " + choice(detour);
    return elements("$table addresses$v", detours.stream().map(Detour::address))
        + elements(
            "$table always$v", detours.stream().filter(detour -> !detour.selective()).map(jump))
        + elements("$table selective$v", detours.stream().filter(Detour::selective).map(jump))
        + elements(
            "$table dead$v",
            detours.stream().filter(Detour::selective).flatMap(DetourRules::deadPods))
        + elements("$table pods$v", detours.stream().flatMap(DetourRules::livePods));
  }

  private static Stream<String> deadPods(Detour detour) {
    return detour.skipped().stream()
        .map(
            pod ->
                key(
                    detour.address(),
                    Ports.protocolNumber(detour.port()),
                    pod.address(),
                    pod.port()));
  }

  private static Stream<String> livePods(Detour detour) {
    List<NodeRulesAddress.Pod> pods = detour.live();
    return IntStream.range(0, pods.size())
        .mapToObj(
            i ->
                key(port(detour), "0:" + Integer.toHexString(i))
                    + " : "
                    + key(pods.get(i).address(), pods.get(i).port()));
  }

  private static String port(Detour detour) {
    return key(detour.address(), Ports.protocolNumber(detour.port()), detour.port().port());
  }

  private static String choice(Detour detour) {
    return (detour.affinity() ? "hash$v_" : "random$v_") + detour.live().size();
  }
}
