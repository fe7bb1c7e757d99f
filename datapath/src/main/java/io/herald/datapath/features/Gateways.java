package io.herald.datapath.features;

import io.herald.datapath.rules.GatewayRules;
import io.herald.datapath.rules.GatewayRules.Port;
import io.herald.datapath.rules.GatewayRules.Way;
import io.herald.model.config.AddressPool;
import io.herald.model.net.IpAddress;
import io.herald.model.net.Link;
import io.herald.model.noderules.GatewayStatus;
import io.herald.model.noderules.ServedAddress;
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
 * Decides for which gateways this node has rules. A gateway must first have answered. Not
 * thread-safe.
 */
public final class Gateways {

  /** A busy node may miss a reply, so a gateway counts as silent only after this many probes. */
  static final int ATTEMPTS = 3;

  static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

  /** What this class needs to know about the node's networks. */
  public interface Network {
    /** Returns the names of the interfaces that have a default route. */
    Set<String> defaultLinks();

    /** Returns the next hops of the default routes through an interface. */
    List<IpAddress> defaultRouters(String link);

    /** Asks a gateway by ARP or NDP, without blocking. */
    CompletionStage<Boolean> answers(IpAddress gateway, Link link);
  }

  /**
   * The outcome of one round.
   *
   * @param pending whether a gateway has neither answered nor proved silent yet
   */
  record Outcome(String script, List<GatewayStatus> statuses, boolean pending) {}

  /** The link's name is empty if no interface has the gateway and the address in its subnets. */
  private record Key(IpAddress gateway, String link) {}

  private static final class Contact {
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
  private final Map<Key, Contact> contacts = new HashMap<>();

  /** {@code onAnswer} runs on any thread when a gateway has answered. */
  Gateways(Network network, Runnable onAnswer) {
    this.network = network;
    defaultRouters = new DefaultRouters(network);
    this.onAnswer = onAnswer;
  }

  /**
   * Sends the probes that are due, and returns the rules.
   *
   * @param table the entries that have a gateway
   * @param ports those of {@code links} that can have rules, by name
   * @param announced the addresses that this node announces
   */
  Outcome update(
      List<ServedAddress> table,
      List<Link> links,
      Map<String, Port> ports,
      Set<IpAddress> announced,
      long now) {
    List<Link> usable = links.stream().filter(link -> ports.containsKey(link.name())).toList();
    Map<Key, List<IpAddress>> groups = new LinkedHashMap<>();
    for (ServedAddress entry : table) {
      IpAddress address = entry.address();
      IpAddress gateway = entry.gateway().orElseThrow();
      List<Link> near = usable.stream().filter(link -> link.isOnLink(address)).toList();
      // Most nodes of a cluster may have no interface on that network, and need none.
      if (!near.isEmpty() || announced.contains(address)) {
        String link =
            near.stream()
                .filter(one -> one.isOnLink(gateway))
                .map(Link::name)
                .findFirst()
                .orElse("");
        groups.computeIfAbsent(new Key(gateway, link), unused -> new ArrayList<>()).add(address);
      }
    }
    contacts.keySet().retainAll(groups.keySet());
    List<Port> exits = groups.isEmpty() ? List.of() : exits(ports);
    List<Way> ways = new ArrayList<>();
    List<GatewayStatus> statuses = new ArrayList<>();
    groups.forEach(
        (key, addresses) -> {
          Optional<Link> link =
              usable.stream().filter(one -> one.name().equals(key.link())).findFirst();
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
            ways.add(new Way(key.gateway(), ports.get(key.link()), addresses));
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
    return new Outcome(GatewayRules.script(ways, exits), statuses, pending);
  }

  /** A gateway that has answered once is not asked again: the kernel follows its MAC address. */
  private Contact contact(Key key, Link link, long now) {
    Contact contact = contacts.computeIfAbsent(key, unused -> new Contact());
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

  /** Clients behind a private bridge or a tunnel get their replies directly. */
  private List<Port> exits(Map<String, Port> ports) {
    Set<String> defaults = network.defaultLinks();
    return ports.values().stream()
        .filter(
            port ->
                !(port.device().isBridge() || port.tunnel())
                    || defaults.contains(port.device().name()))
        .toList();
  }

  private static GatewayStatus active(Key key, Port port, List<Port> exits) {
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
