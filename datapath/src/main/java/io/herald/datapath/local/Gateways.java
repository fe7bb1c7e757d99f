package io.herald.datapath.local;

import io.herald.datapath.local.script.GatewayRules;
import io.herald.datapath.local.script.GatewayRules.EgressDevice;
import io.herald.datapath.local.script.GatewayRules.Redirection;
import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.noderules.GatewayStatus;
import io.herald.model.noderules.NodeRulesAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Decides to which gateways this node redirects replies. A pool can name a gateway, which is the
 * router for the replies from the pool's addresses. The node uses a gateway only after it has
 * answered ARP or NDP. Not thread-safe.
 *
 * <p>A speaker keeps using such a gateway even if it stops answering. After a restart, the speaker
 * probes it again, and stops using it if {@link #ATTEMPTS} probes get no answer. It then probes
 * once per {@link #RETRY_INTERVAL} until the gateway is back.
 */
public final class Gateways {

  /**
   * The number of unanswered ARP or NDP probes after which a router is reported as silent. One is
   * not enough, because a busy node can miss a reply.
   */
  static final int ATTEMPTS = 3;

  static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

  /** Provides the node's default routes, and sends ARP and NDP probes to routers. */
  public interface Network {
    /** Returns the names of the interfaces that have a default route. */
    Set<String> defaultLinks();

    List<IpAddress> defaultRouters(String link);

    /**
     * Sends an ARP or NDP request to a router without blocking. The result is true if the router
     * has answered.
     */
    CompletionStage<Boolean> answers(IpAddress gateway, Link link);
  }

  /**
   * The result of {@link #update}.
   *
   * @param script the content of the nftables table that redirects replies, or an empty string if
   *     none is needed
   * @param pending whether some gateway has not answered yet, but has not missed enough probes to
   *     count as silent
   */
  record Outcome(String script, List<GatewayStatus> statuses, boolean pending) {}

  /**
   * A gateway and the name of the interface through which it is reached. The name is empty if no
   * interface has both the gateway and the Service's address in its subnets.
   */
  private record Key(IpAddress gateway, String link) {}

  private static final class ProbeState {
    CompletableFuture<Boolean> probe = CompletableFuture.completedFuture(false);
    int attempts;
    long sentAt;

    boolean hasAnswered() {
      return probe.getNow(false);
    }

    boolean isSilent() {
      return !hasAnswered() && (attempts > ATTEMPTS || (attempts == ATTEMPTS && probe.isDone()));
    }
  }

  private final Network network;
  private final DefaultRouters defaultRouters;
  private final Runnable onAnswer;
  private final Map<Key, ProbeState> contacts = new HashMap<>();

  /**
   * Creates an instance that calls {@code onAnswer}, on any thread, when a gateway has answered an
   * ARP or NDP probe.
   */
  public Gateways(Network network, Runnable onAnswer) {
    this.network = network;
    defaultRouters = new DefaultRouters(network);
    this.onAnswer = onAnswer;
  }

  /**
   * Sends the ARP and NDP probes that are due, and returns the nftables rules for the gateways that
   * have answered, with the status of each gateway.
   *
   * @param table the announced addresses whose pool has a gateway
   * @param ports the interfaces among {@code links} to which nftables rules can be attached, by
   *     name
   * @param announced the addresses that this node announces
   */
  Outcome update(
      List<NodeRulesAddress> table,
      List<Link> links,
      Map<String, EgressDevice> ports,
      Set<IpAddress> announced,
      long now) {
    List<Link> usable = links.stream().filter(link -> ports.containsKey(link.name())).toList();
    Map<Key, List<IpAddress>> groups = new LinkedHashMap<>();
    for (NodeRulesAddress entry : table) {
      IpAddress address = entry.address();
      IpAddress gateway = entry.gateway().orElseThrow();
      List<Link> near = usable.stream().filter(link -> link.isOnLink(address)).toList();
      // Ignore an address if this node neither announces it nor has an interface in its subnet.
      // That is no problem, since often only a few nodes are connected to the pool's network.
      if (!near.isEmpty() || announced.contains(address)) {
        String link =
            near.stream()
                .filter(candidate -> candidate.isOnLink(gateway))
                .map(Link::name)
                .findFirst()
                .orElse("");
        groups.computeIfAbsent(new Key(gateway, link), unused -> new ArrayList<>()).add(address);
      }
    }
    contacts.keySet().retainAll(groups.keySet());
    List<EgressDevice> exits = groups.isEmpty() ? List.of() : exits(ports);
    List<Redirection> redirections = new ArrayList<>();
    List<GatewayStatus> statuses = new ArrayList<>();
    groups.forEach(
        (key, addresses) -> {
          Optional<Link> link =
              usable.stream().filter(candidate -> candidate.name().equals(key.link())).findFirst();
          if (link.isEmpty()) {
            statuses.add(
                status(
                    key,
                    false,
                    "no interface has both it and " + addresses.get(0) + " in its subnets",
                    "correct the annotation "
                        + AddressPool.GATEWAY
                        + ", or give the node an address on the pool's network"));
          } else if (contact(key, link.get(), now).hasAnswered()) {
            redirections.add(new Redirection(key.gateway(), ports.get(key.link()), addresses));
            statuses.add(
                defaultRouters
                    .problem(key.gateway(), key.link(), usable, now)
                    .orElseGet(() -> active(key, ports.get(key.link()), exits)));
          } else {
            statuses.add(contacts.get(key).isSilent() ? silent(key) : status(key, false, "", ""));
          }
        });
    boolean pending =
        contacts.values().stream()
            .anyMatch(contact -> !contact.hasAnswered() && !contact.isSilent());
    return new Outcome(GatewayRules.script(redirections, exits), statuses, pending);
  }

  /**
   * Returns the state of probing a gateway, after sending another ARP or NDP probe if one is due. A
   * gateway that has answered once is not probed again, because the kernel keeps track of its MAC
   * address.
   */
  private ProbeState contact(Key key, Link link, long now) {
    ProbeState contact = contacts.computeIfAbsent(key, unused -> new ProbeState());
    boolean due = contact.attempts < ATTEMPTS || now - contact.sentAt >= RETRY_INTERVAL.toNanos();
    if (contact.probe.isDone() && !contact.hasAnswered() && due) {
      contact.attempts++;
      contact.sentAt = now;
      contact.probe =
          network
              .answers(key.gateway(), link)
              .exceptionally(failure -> false)
              .toCompletableFuture();
      var unused =
          contact.probe.thenAccept(
              answered -> {
                if (answered) {
                  onAnswer.run();
                }
              });
    }
    return contact;
  }

  private static GatewayStatus silent(Key key) {
    return status(
        key,
        false,
        "it does not answer %s on %s".formatted(key.gateway().isIpv4() ? "ARP" : "NDP", key.link()),
        "correct the annotation " + AddressPool.GATEWAY + ", or check the router and its VLAN");
  }

  /**
   * Returns the interfaces whose outgoing replies are redirected to a gateway. Bridges and tunnels
   * are left out unless they have a default route, so that local containers and VPN clients still
   * get their replies.
   */
  private List<EgressDevice> exits(Map<String, EgressDevice> ports) {
    Set<String> defaults = network.defaultLinks();
    return ports.values().stream()
        .filter(
            port ->
                !(port.device().isBridge() || port.tunnel())
                    || defaults.contains(port.device().name()))
        .toList();
  }

  private static GatewayStatus active(Key key, EgressDevice port, List<EgressDevice> exits) {
    int mtu = port.mtu();
    return exits.stream()
        .filter(other -> other.mtu() > mtu)
        .findFirst()
        .map(
            other ->
                status(
                    key,
                    true,
                    "UDP replies of more than %d bytes can be lost, because %s has a smaller MTU than %s"
                        .formatted(mtu, key.link(), other.device().name()),
                    "if a Service sends such replies, set the MTU of the node's default route to "
                        + mtu
                        + "; TCP is not affected"))
        .orElse(status(key, true, "", ""));
  }

  private static GatewayStatus status(Key key, boolean active, String problem, String fix) {
    return new GatewayStatus(key.gateway().toString(), key.link(), active, problem, fix);
  }
}
