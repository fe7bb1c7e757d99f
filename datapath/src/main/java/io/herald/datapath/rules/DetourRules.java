package io.herald.datapath.rules;

import static io.herald.datapath.rules.Template.chain;
import static io.herald.datapath.rules.Template.elements;
import static io.herald.datapath.rules.Template.key;

import io.herald.datapath.rules.Detours.Detour;
import io.herald.model.noderules.ServedAddress;
import io.herald.model.spread.Ports;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The rules that send new connections to live pods before kube-proxy can choose a dead one.
 *
 * <p>For a selective port, kube-proxy still decides. If it admits a client and chooses a dead pod,
 * that packet is dropped and the client is recorded as stranded, so that its next one takes the
 * detour.
 */
public final class DetourRules {
  public static final String TABLE = "inet herald-dead-pods";

  /**
   * With this mark, kube-proxy masquerades a packet and lets it pass a restrictive forward chain.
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
   * This is in the postrouting hook, because IPVS bypasses the forward hook. The node's own packets
   * have no input interface, and are left alone because they cannot take the detour.
   */
  private static final String STRAND =
      """
      ct state new meta iif != 0 meta pkttype @lease meta l4proto %s ct original $ip daddr . meta l4proto . $ip daddr . th dport @dead$v \
      update @stranded$v { $ip saddr . ct original $ip daddr . meta l4proto . ct original proto-dst } drop
      """;

  /** This applies only if kube-proxy is configured with another mark. */
  private static final String MASQUERADE =
      "meta mark & "
          + MARK
          + " != 0 ct original $ip daddr @addresses$v meta mark set meta mark ^ "
          + MARK
          + " masquerade\n";

  private DetourRules() {}

  /** The table's content; empty if there is no detour. */
  public static String script(List<Detour> detours) {
    StringBuilder script = new StringBuilder();
    detours.stream()
        .collect(
            Collectors.groupingBy(
                detour -> detour.address().family(), TreeMap::new, Collectors.toList()))
        .forEach(
            (family, those) ->
                script.append(
                    Template.of(TABLE, family).expand(SETS + chains(those) + contents(those))));
    return script.toString();
  }

  private static String chains(List<Detour> detours) {
    Map<String, String> choices = new TreeMap<>();
    for (Detour detour : detours) {
      // A hash keeps a client with one pod, as session affinity requires.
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
    return detour.dead().stream()
        .map(
            pod ->
                key(
                    detour.address(),
                    Ports.protocolNumber(detour.port()),
                    pod.address(),
                    pod.port()));
  }

  private static Stream<String> livePods(Detour detour) {
    List<ServedAddress.Pod> pods = detour.live();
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
