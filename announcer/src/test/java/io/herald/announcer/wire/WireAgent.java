package io.herald.announcer.wire;

import io.herald.announcer.arpndp.Conflict;
import io.herald.announcer.arpndp.ProbePlan;
import io.herald.announcer.arpndp.WireEntry;
import io.herald.announcer.standin.ProbeTurn;
import io.herald.announcer.standin.StandInTarget;
import io.herald.announcer.takeover.AnnouncedAddress;
import io.herald.health.forwarding.ClientWatch;
import io.herald.health.forwarding.ProbeWire;
import io.herald.health.neighbor.NodeIdentity;
import io.herald.model.net.Cidr;
import io.herald.model.net.IpAddress;
import io.herald.model.net.IpRange;
import io.herald.model.net.Link;
import io.herald.model.net.MacAddress;
import io.herald.model.plan.Assignment;
import io.herald.model.plan.Candidate;
import io.herald.model.plan.LinkSelection;
import io.herald.model.plan.Plan;
import io.herald.model.plan.PlanVersion;
import io.herald.model.snapshot.Exposure;
import io.herald.model.snapshot.ServiceKey;
import io.herald.model.snapshot.ServicePort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A {@link Wire} in its own JVM, controlled by line commands; see {@link Agent}. */
public final class WireAgent implements WireListener {

  private static final Set<IpAddress> STANDBYS = new HashSet<>();
  private static ClientWatch clients;
  private static ProbeTurn turn = turn(0, 1);

  private WireAgent() {}

  private static ProbeTurn turn(int rank, int count) {
    SortedSet<String> speakers = new TreeSet<>();
    IntStream.range(0, count).forEach(i -> speakers.add("n" + i));
    return ProbeTurn.of("n" + rank, speakers, ProbeTurn.standbys(speakers, List.of()), false);
  }

  /** Opens the packet I/O, optionally with the excluded interfaces given. */
  public static void main(String[] arguments) throws IOException {
    WireSettings settings =
        new WireSettings(
            Stream.of(arguments).map(Pattern::compile).toList(),
            false,
            Duration.ofMinutes(1),
            0,
            true,
            Optional.empty());
    try (Wire wire = Wire.open(settings, new WireAgent());
        BufferedReader in =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
      say("ok");
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        say("ok " + run(wire, line.split(" ")));
      }
    } catch (WireException e) {
      say("ok " + e.getMessage());
    }
  }

  private static String run(Wire wire, String[] words) {
    switch (words[0]) {
      case "announce" ->
          wire.addresses().announce(new WireEntry(address(words), selection(words)).announced());
      case "announce-many" -> announceMany(wire, IpRange.parse(words[1]));
      case "withdraw-many" -> withdrawMany(wire, IpRange.parse(words[1]));
      case "withdraw" -> wire.addresses().withdraw(address(words));
      case "release" -> wire.addresses().release(address(words));
      case "stop-announcing" -> wire.addresses().stopAnnouncing(address(words));
      case "retire" -> retire(wire, address(words), true);
      case "unretire" -> retire(wire, address(words), false);
      case "answer-new-clients" ->
          wire.addresses()
              .answerNewClients(
                  Arrays.stream(words)
                      .skip(1)
                      .collect(Collectors.toMap(IpAddress::parse, any -> LinkSelection.ALL)));
      case "burst" -> wire.addresses().reannounce(address(words));
      case "join" -> {
        STANDBYS.add(address(words));
        wire.addresses().standBy(STANDBYS);
      }
      case "leave" -> {
        STANDBYS.remove(address(words));
        wire.addresses().standBy(STANDBYS);
      }
      // The arguments are the node's MAC address, its own addresses separated by commas, and the
      // addresses to answer for.
      case "stand-in-for" -> standIn(wire, words);
      // The arguments are this speaker's rank and the number of stand-ins, for the next
      // "stand-in-for".
      case "turn" -> turn = turn(Integer.parseInt(words[1]), Integer.parseInt(words[2]));
      // The arguments are a node's MAC address, and its own addresses separated by commas.
      case "check" -> {
        return wire.check(identity(words).paths(wire.links()), Duration.ofMillis(250))
            .toCompletableFuture()
            .join()
            .toString();
      }
      case "pools" ->
          wire.addresses().updatePools(Arrays.stream(words).skip(1).map(IpRange::parse).toList());
      case "speakers" ->
          wire.addresses()
              .updateSpeakers(
                  Arrays.stream(words).skip(1).map(MacAddress::parse).collect(Collectors.toSet()));
      case "probe" -> {
        return wire.addresses()
            .probe(address(words), selection(words), ProbePlan.FIRST_CLAIM)
            .toCompletableFuture()
            .join()
            .toString();
      }
      // The arguments are the probe's ID, the source address, the destination MAC address, the
      // address and the port.
      case "syn" -> {
        return String.valueOf(syn(wire.probeWire(), words));
      }
      // The argument is the address of a Service that has port 80 for TCP and UDP.
      case "clients" -> {
        return sampleClients(wire, address(words)).toString();
      }
      case "stats" -> {
        return String.valueOf(wire.stats().get(address(words)));
      }
      case "link-stats" -> {
        return wire.linkStats().toString();
      }
      case "links" -> {
        return wire.links().toString();
      }
      case "problems" -> {
        return wire.problems().toString();
      }
      default -> throw new IllegalArgumentException(words[0]);
    }
    return "";
  }

  private static boolean syn(ProbeWire wire, String[] words) {
    wire.onReply(
        reply -> say("event reply " + reply.id() + " " + reply.from() + " " + reply.forwarded()));
    return wire.send(
        new ProbeWire.Syn(
            Integer.parseInt(words[1]),
            "eth0",
            IpAddress.parse(words[2]),
            MacAddress.parse(words[3]),
            IpAddress.parse(words[4]),
            Integer.parseInt(words[5])));
  }

  private static ClientWatch.Sample sampleClients(Wire wire, IpAddress address) {
    if (clients == null) {
      var ports = Map.of(1L, new ServicePort("TCP", 80), 2L, new ServicePort("UDP", 80));
      clients =
          new ClientCapture(
              "self", wire::links, key -> Optional.of(new Exposure(ports, false, List.of())));
    }
    var assignment =
        new Assignment(
            address,
            new TreeSet<>(Set.of(new ServiceKey("default", "web"))),
            List.of(new Candidate("self", LinkSelection.ALL)),
            1);
    return clients.sample(
        Plan.of(PlanVersion.NONE, List.of(assignment), List.of(new IpRange(address, address))));
  }

  private static void retire(Wire wire, IpAddress address, boolean retiring) {
    AnnouncedAddress current = Objects.requireNonNull(wire.addresses().announced().get(address));
    wire.addresses()
        .announce(
            new AnnouncedAddress(
                current.claim(), current.assignment().retiring(retiring), current.since()));
  }

  private static void announceMany(Wire wire, IpRange range) {
    for (IpAddress next = range.first(); range.contains(next); next = next.next()) {
      wire.addresses().announce(new WireEntry(next, LinkSelection.ALL).announced());
    }
  }

  private static void withdrawMany(Wire wire, IpRange range) {
    for (IpAddress next = range.first(); range.contains(next); next = next.next()) {
      wire.addresses().withdraw(next);
    }
  }

  private static NodeIdentity identity(String[] words) {
    List<Cidr> own = Arrays.stream(words[2].split(",")).map(Cidr::parse).toList();
    Link link = new Link("eth0", 2, MacAddress.parse(words[1]), true, true, own);
    return new NodeIdentity(own.get(0).address(), List.of(link), Set.of());
  }

  private static void standIn(Wire wire, String[] words) {
    Map<IpAddress, LinkSelection> addresses =
        Arrays.stream(words)
            .skip(3)
            .collect(Collectors.toMap(IpAddress::parse, any -> LinkSelection.ALL));
    wire.addresses()
        .standIn(
            List.of(
                new StandInTarget(
                    "absent", identity(words), addresses, Map.of(), List.of(), 7946, turn, false)));
  }

  private static IpAddress address(String[] words) {
    return IpAddress.parse(words[1]);
  }

  private static LinkSelection selection(String[] words) {
    return words.length < 3
        ? LinkSelection.ALL
        : LinkSelection.of(Arrays.asList(words).subList(2, words.length));
  }

  private static void say(String line) {
    System.out.println(line);
    System.out.flush();
  }

  @Override
  public void linksChanged(List<Link> links) {
    say("event links " + links);
  }

  @Override
  public void conflict(Conflict conflict) {
    say("event " + conflict);
  }

  @Override
  public void nodeAnswers(String node, boolean answers) {
    say("event " + node + (answers ? " answers" : " is silent"));
  }

  @Override
  public void firstAnswer(IpAddress address, String link, Duration sinceAnnounced) {
    say("event first-answer " + address + " " + link);
  }
}
