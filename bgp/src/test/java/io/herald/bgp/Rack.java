package io.herald.bgp;

import static org.awaitility.Awaitility.await;

import io.herald.model.routing.NodeRouting;
import io.herald.model.routing.Route;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/** A node with FRR and a speaker, and a router that runs BIRD, for tests that edit the routing. */
final class Rack implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(90);

  private static final String PROTOCOLS =
      """
      protocol static { ipv4; route 172.16.1.0/24 blackhole; route 172.16.2.0/24 blackhole; route 172.16.3.0/24 blackhole; }
      protocol bfd { interface "*" { interval 1 s; multiplier 20; }; }
      template bgp node {
        passive; direct; bfd on; error wait time 1, 1;
        ipv4 { import all; export where source = RTS_STATIC; };
        ipv6 { import all; export none; };
      }
      protocol bgp p_four from node { local 10.7.0.2 as 65001; neighbor 10.7.0.1 external; }
      protocol bgp p_six from node { local fd07::2 as 64512; neighbor fd07::1 internal; }
      """;

  private static final AtomicInteger COUNT = new AtomicInteger();

  final Namespace node;
  final Namespace lan;
  final RealFrr frr;
  final Bird bird;
  Recorder recorder = new Recorder();
  private final boolean exclusive;
  private Router speaker;
  private int edits;

  Rack(Path folder, boolean exclusive) {
    this.exclusive = exclusive;
    int number = COUNT.incrementAndGet();
    node = new Namespace("rack" + number);
    lan = new Namespace("tor" + number);
    node.ip("link add e0 address 02:00:00:00:00:01 type veth peer name e0 netns " + lan.name);
    plug(node, 1);
    plug(lan, 2);
    bird = new Bird(lan, folder.resolve(lan.name), PROTOCOLS);
    frr = new RealFrr(node, folder.resolve(node.name));
    startSpeaker();
  }

  private static void plug(Namespace host, int number) {
    host.ip("link set e0 up");
    host.ip("addr add 10.7.0." + number + "/24 dev e0");
    host.ip("addr add fd07::" + number + "/64 dev e0 nodad");
  }

  private void startSpeaker() {
    recorder = new Recorder();
    speaker = FrrRouter.start(FrrSettings.of(frr.sockets, "node", exclusive), recorder);
  }

  void restartSpeaker() {
    speaker.close();
    startSpeaker();
  }

  void submit(NodeRouting routing) {
    speaker.apply(routing);
  }

  /** Applies the routing and waits for it, by a further route that comes and goes. */
  void apply(NodeRouting routing) {
    String marker = "198.18.%d.%d/32".formatted(++edits / 256, edits % 256);
    List<Route> routes = new ArrayList<>(routing.routes());
    routing.peers().forEach(peer -> routes.add(RoutingCases.route(marker, 0, "", peer.name())));
    speaker.apply(
        new NodeRouting(
            routing.peers(), routing.bfdProfiles(), routes, routing.extraConfiguration()));
    await()
        .atMost(TIMEOUT)
        .until(
            frr::configuration,
            text ->
                routing.peers().isEmpty()
                    ? !text.contains("description herald")
                    : text.contains(marker));
    speaker.apply(routing);
    await().atMost(TIMEOUT).until(frr::configuration, text -> !text.contains(marker));
  }

  /** Returns each line of bgpd and bfdd after the lines of its context. */
  Set<String> configuration() {
    Set<String> lines =
        withContext(frr.configuration() + "\n" + frr.ask("bfdd", "show running-config"));
    lines.removeIf(line -> line.matches("bfd|.*(!|exit|exit-address-family)"));
    return lines;
  }

  /** Returns each attribute of each route that the router has from the node. */
  Set<String> advertised() {
    Set<String> lines = new TreeSet<>();
    for (String session : List.of("p_four", "p_six")) {
      String text = bird.ask("show route all protocol " + session);
      lines.addAll(withContext(text.replaceAll(" +unicast \\[.*", " " + session)));
    }
    lines.removeIf(line -> !line.contains("BGP."));
    return lines;
  }

  /** Returns the router's prefixes that the node has put into its kernel. */
  List<String> accepted() {
    return node.ip("route show proto bgp")
        .lines()
        .map(line -> line.replaceFirst(" .*", ""))
        .toList();
  }

  private static Set<String> withContext(String text) {
    Set<String> lines = new TreeSet<>();
    TreeMap<Integer, String> path = new TreeMap<>();
    for (String line : text.lines().filter(one -> one.strip().length() > 1).toList()) {
      int depth = line.indexOf(line.strip());
      path.tailMap(depth).clear();
      path.put(depth, line.strip());
      lines.add(String.join(" > ", path.values()));
    }
    return lines;
  }

  @Override
  public void close() {
    speaker.close();
    node.close();
    lan.close();
  }
}
